package io.pontoon.node.store.check;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.node.store.FieldExpiry;
import io.pontoon.node.store.Hashes;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.Pages;
import io.pontoon.node.store.ScoreTree;
import io.pontoon.node.store.Sets;
import io.pontoon.node.store.encoding.PackedBuffer;
import io.pontoon.node.store.encoding.Scores;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.KeyHash;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Checks the values that {@link Hashes} stores: hashes, sets and sorted sets. Some values also have
 * a tree that orders their fields by score or by expiry time. The tree and the fields must hold the
 * same data. The check compares a sum of hashes over each, which needs no memory and no lookups.
 */
@NullMarked
public final class HashCheck {
  private final StoredValue value;
  private final ValueType layout;
  private final ByteBuffer cell;
  private long count;
  private long load;
  private long expiring;
  private long firstExpiry = Long.MAX_VALUE;

  /**
   * Compares the value's fields with its tree. The hash of each field that has a score or an expiry
   * time is added, and the hash of each tree member is subtracted. The result is 0 if both agree.
   */
  private long difference;

  private HashCheck(StoredValue value, ValueType layout) {
    this.value = value;
    this.layout = layout;
    cell = value.cell();
  }

  public static void hash(StoredValue value) {
    new HashCheck(value, ValueType.HASH).hash();
  }

  public static void set(StoredValue value) {
    HashCheck check = new HashCheck(value, ValueType.SET);
    if (check.cell.get(0) == Sets.INTSET) {
      intset(check.cell);
    } else {
      check.fields(0);
      require(!value.isPaged() || check.cell.limit() == Hashes.PAGED_HEAD, "its head is too long");
    }
  }

  public static void sortedSet(StoredValue value, TreeCheck.Visitor visitor) {
    new HashCheck(value, ValueType.SORTED_SET).sortedSet(visitor);
  }

  private void sortedSet(TreeCheck.Visitor visitor) {
    boolean isPaged = value.isPaged();
    Set<ByteBuffer> names = new LinkedHashSet<>();
    if (isPaged) {
      fieldsInPages();
    } else {
      count = countInCell(0);
    }
    long members =
        TreeCheck.run(
            value,
            cell.position(isPaged ? Hashes.PAGED_HEAD : Hashes.HEAD),
            (score, bytes, from, length) -> {
              subtract(score, bytes, from, length);
              require(
                  isPaged || names.add(ByteBuffer.wrap(bytes, from, length)), "a member repeats");
              visitor.visit(score, bytes, from, length);
            });
    require(members > 0 && members == count, "its count of members is wrong");
    require(!isPaged || difference == 0, "its two indexes disagree");
  }

  private void hash() {
    boolean hasTimes = value.isPaged() && cell.limit() > Hashes.PAGED_HEAD;
    StoredValue times = hasTimes ? value.claimTimes(cell.getLong(FieldExpiry.TIMES)) : null;
    fields(FieldExpiry.FIELDS_EXPIRE);
    if (times != null) {
      times(times);
    } else if ((cell.get(0) & FieldExpiry.FIELDS_EXPIRE) == 0) {
      require(expiring == 0, "a field has an expiry that the hash does not track");
      return;
    }
    long own = cell.getLong(hasTimes ? Hashes.PAGED_HEAD : Hashes.HEAD);
    boolean isFieldFirst = expiring > 0 && (own == Keyspace.NO_EXPIRY || firstExpiry < own);
    require(value.dueAt() == (isFieldFirst ? firstExpiry : own), "it is due at the wrong time");
  }

  private void times(StoredValue times) {
    ByteBuffer root = times.page(0);
    require(
        root.get(0) == Pages.PAGED && root.getLong(Pages.ID) == times.id(),
        "the expiry times of its fields are another value's");
    long members = TreeCheck.run(times, root.position(Hashes.PAGED_HEAD), this::subtract);
    require(
        members == expiring && members == root.getLong(FieldExpiry.COUNT) && difference == 0,
        "the expiry times disagree with its fields");
    times.requireBelow(2 * root.getInt(Hashes.PAGED_HEAD + ScoreTree.BOUND));
  }

  private static void intset(ByteBuffer cell) {
    int width = cell.position(Sets.WIDTH).get();
    require((width == 2 || width == 4 || width == 8) && cell.hasRemaining(), "it is no intset");
    for (long count = 0, previous = 0; cell.hasRemaining(); count++) {
      long number = width == 2 ? cell.getShort() : width == 4 ? cell.getInt() : cell.getLong();
      require(count == 0 || number > previous, "its members are out of order");
      previous = number;
    }
  }

  /**
   * Checks the encoding of a value that is stored in its cell, and returns its number of fields.
   * {@code flags} are the bits that the first byte may have in addition to the encoding.
   */
  private int countInCell(int flags) {
    int encoding = cell.get(0) & ~flags;
    require(encoding == Hashes.LISTPACK || encoding == Hashes.HASHTABLE, "its encoding is unknown");
    return cell.getChar(Hashes.FIELDS);
  }

  private void fields(int flags) {
    if (value.isPaged()) {
      fieldsInPages();
    } else {
      int expected = countInCell(flags);
      fields(cell.position(FieldExpiry.head(cell.get(0))), 0, 1, 0);
      require(count > 0 && count == expected, "its count of fields is wrong");
    }
  }

  private void fieldsInPages() {
    int pages = cell.getInt(Hashes.PAGES);
    int stride = layout == ValueType.SORTED_SET ? 2 : 1;
    for (int page = 0; page < pages; page++) {
      fields(value.page(stride * page), page, pages, cell.getLong(Hashes.SEED));
    }
    require(count > 0 && count == cell.getLong(Hashes.PAGED_FIELDS), "its count is wrong");
    require(load == cell.getLong(Hashes.LOAD), "the size in its head is wrong");
  }

  private void fields(ByteBuffer in, int page, int pages, long seed) {
    byte[] bytes = StoredValue.bytes(in);
    Set<ByteBuffer> names = new LinkedHashSet<>();
    for (; in.hasRemaining(); count++) {
      int start = in.position();
      int length = PackedBuffer.skipString(in);
      int name = in.position() - length;
      require(
          Hashes.pageOf(KeyHash.of(bytes, name, length, seed), pages) == page,
          "a field lies in the wrong page");
      require(names.add(ByteBuffer.wrap(bytes, name, length)), "a field repeats");
      if (layout == ValueType.SORTED_SET) {
        difference += hash(Scores.read(in), bytes, name, length);
      } else if (layout == ValueType.HASH) {
        fieldValue(in, name, length);
      }
      load += Hashes.load(in.position() - start);
    }
  }

  private void fieldValue(ByteBuffer in, int name, int nameLength) {
    byte[] bytes = StoredValue.bytes(in);
    if (PackedBuffer.lengthAt(bytes, in.position()) >= 0) {
      PackedBuffer.skipString(in);
      return;
    }
    long time = PackedBuffer.time(bytes, in.position());
    in.position(PackedBuffer.end(bytes, in.position()));
    expiring++;
    firstExpiry = Math.min(firstExpiry, time);
    difference += hash((double) time, bytes, name, nameLength);
  }

  private void subtract(double score, byte[] bytes, int from, int length) {
    difference -= hash(score, bytes, from, length);
  }

  private static long hash(double score, byte[] bytes, int from, int length) {
    return KeyHash.of(bytes, from, length, KeyHash.mix(Double.doubleToLongBits(score)));
  }
}
