package io.pontoon.node.command.collection;

import static io.pontoon.node.store.encoding.Integrity.require;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/** Different elements of a collection, each choice as likely: HRANDFIELD, SRANDMEMBER, SPOP. */
public final class RandomElements {
  /** What elements are chosen from. */
  public interface Collection {
    /** Makes an element the present one, each as likely. */
    void pick(long random);

    /** The name of the present element: no other has the same. */
    byte[] name();

    /** Makes one after another the present one, always in the same order; false ends it. */
    void visit(BooleanSupplier visitor);
  }

  /** Two picks of three are new, so only a damaged value repeats its elements so often in a row. */
  private static final int REPEATS_MAX = 4096;

  private static final int KEPT_NAME_MAX = 256;

  private RandomElements() {}

  /**
   * Has {@code writing} look at {@code wanted} of {@code size} elements, one after another, until
   * it returns false.
   */
  public static void choose(
      Collection from, long size, long wanted, long seed, BooleanSupplier writing) {
    SplittableRandom random = new SplittableRandom(seed);
    if (wanted < size / 3) {
      few(from, wanted, random, writing);
      return;
    }
    BitSet chosen = new BitSet();
    boolean most = wanted > size / 2;
    long toChoose = most ? size - wanted : wanted;
    while (toChoose > 0) {
      int index = Math.toIntExact(random.nextLong(size));
      toChoose -= chosen.get(index) ? 0 : 1;
      chosen.set(index);
    }
    int[] at = {0};
    from.visit(() -> chosen.get(at[0]++) == most || writing.getAsBoolean());
  }

  /** A long name is represented by its hash, so that the heap holds it only once, in the reply. */
  private static ByteBuffer identity(byte[] name) {
    if (name.length <= KEPT_NAME_MAX) {
      return ByteBuffer.wrap(name);
    }
    // The length tells a hash from every kept name.
    return ByteBuffer.wrap(Arrays.copyOf(sha256().digest(name), KEPT_NAME_MAX + 1));
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException missing) {
      throw new IllegalStateException("every Java platform has SHA-256", missing);
    }
  }

  /** Without a look at all others. */
  private static void few(
      Collection from, long wanted, SplittableRandom random, BooleanSupplier writing) {
    LinkedHashSet<ByteBuffer> names = new LinkedHashSet<>();
    boolean more = true;
    for (int repeats = 0; names.size() < wanted && more; ) {
      from.pick(random.nextLong());
      repeats = names.add(identity(from.name())) ? 0 : repeats + 1;
      require(repeats < REPEATS_MAX, "its count of elements is wrong");
      more = repeats > 0 || writing.getAsBoolean();
    }
  }
}
