package io.pontoon.ops.transfer.key;

import io.pontoon.common.rdb.RdbException;
import io.pontoon.common.rdb.RdbInput;
import io.pontoon.common.rdb.RdbReader;
import io.pontoon.common.rdb.ValueVisitor;
import io.pontoon.common.ring.Database;
import io.pontoon.common.ring.Slots;
import java.util.BitSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads a dump key by key, and reports separately the keys that Pontoon cannot hold. */
@NullMarked
public final class Snapshots {

  public static final String HIGH_DATABASE = "keys of databases above " + (Database.COUNT - 1);

  /** Receives what a dump holds. */
  public interface Keys {
    /** Returns the visitor for the key's value. {@link #end} or {@link #unsupported} follows. */
    default ValueVisitor begin(Key key, long expireAt) {
      return IgnoredValue.INSTANCE;
    }

    default void end(Key key) {}

    /**
     * Receives a key that Pontoon cannot hold. {@code what} describes such keys; the report prints
     * it after their number.
     */
    default void unsupported(Key key, String what) {}

    default void function(byte[] code) {}

    default void about(String name, String value) {}
  }

  private Snapshots() {}

  public static String keysHolding(String what) {
    return "keys that hold " + what;
  }

  /**
   * Reads one dump.
   *
   * @param keepsImporting whether the keys of slots that the node is importing are passed on
   */
  public static void read(RdbInput in, boolean keepsImporting, Keys to) {
    RdbReader.read(in, new Content(in, keepsImporting, to));
  }

  private static final class Content implements RdbReader.Content {
    private final RdbInput in;
    private final boolean keepsImporting;
    private final Keys to;
    private final BitSet importing = new BitSet();
    private @Nullable Key key;
    private @Nullable String unsupported;
    private long tooLongBefore;

    Content(RdbInput in, boolean keepsImporting, Keys to) {
      this.in = in;
      this.keepsImporting = keepsImporting;
      this.to = to;
    }

    @Override
    public ValueVisitor keyBegins(long database, byte[] name, long expireAt) {
      boolean isForeign = !importing.isEmpty() && importing.get(Slots.plain(name));
      key = isForeign ? null : new Key(database, name);
      unsupported = database >= Database.COUNT ? HIGH_DATABASE : null;
      return key == null || unsupported != null ? IgnoredValue.INSTANCE : to.begin(key, expireAt);
    }

    @Override
    public void untold(String what) {
      unsupported = keysHolding(what);
    }

    @Override
    public void keyEnds() {
      if (in.tooLong() > tooLongBefore) {
        tooLongBefore = in.tooLong();
        untold("a string longer than 512 MiB");
      }
      if (key != null && unsupported != null) {
        to.unsupported(key, unsupported);
      } else if (key != null) {
        to.end(key);
      }
    }

    @Override
    public void importingSlots(int first, int last) {
      if (first < 0 || last < first || last >= Slots.COUNT) {
        throw new RdbException("a range of slots is damaged");
      } else if (!keepsImporting) {
        importing.set(first, last + 1);
      }
    }

    @Override
    public void about(String name, String value) {
      to.about(name, value);
    }

    @Override
    public void function(byte[] code) {
      to.function(code);
    }
  }
}
