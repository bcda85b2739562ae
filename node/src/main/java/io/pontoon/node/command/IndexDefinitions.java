package io.pontoon.node.command;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.SearchKey;
import io.pontoon.common.command.wire.SearchPatch;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.index.ValueType;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * A group's copy of the search catalog, the value of the {@link SearchKey}, from which its replicas
 * build their indexes. It is replicated, but no command's result depends on it. Owned by the
 * group's lane.
 */
@NullMarked
public final class IndexDefinitions {
  /**
   * Notified of each change of the index definitions, at the same point in the log on every
   * replica.
   */
  public interface Listener {
    /**
     * {@code isFresh} is true if the client that made the change is still waiting for its reply.
     */
    void changed(boolean isFresh);
  }

  /**
   * The memory that the indexes of one private keyspace use on this replica. It is not replicated.
   *
   * @param pending the additional bytes that the indexes are expected to use once all keys are
   *     indexed
   */
  public record Usage(int count, long bytes, long pending) {
    public static final Usage NONE = new Usage(0, 0, 0);

    public Usage plus(Usage other) {
      return new Usage(count + other.count, bytes + other.bytes, pending + other.pending);
    }
  }

  private Supplier<Map<String, Usage>> usage = Map::of;
  private byte[] catalog = {};
  private Listener listener = isFresh -> {};

  /** No snapshot needs it, because none begins while a transaction is open. */
  private boolean dropsAtCommit;

  public static void bind(Binder binder, CommandTable table) {
    binder.bind(
        table.internal("search_define"),
        x -> {
          x.settings().indexes().offer(x.args.bytes(0), x.args.count() > 1);
          x.reply.ok();
        });
    binder.bind(table.internal("search_step"), x -> x.reply.ok());
    binder.bind(table.internal("search_patch"), IndexDefinitions::patchKey);
    binder.bind(table.internal("search_patch_copy"), x -> x.settings().indexes().patchCopy(x));
    binder.bind(table.internal("search_append_copy"), x -> x.settings().indexes().appendCopy(x));
  }

  private static void patchKey(Execution x) {
    long entry = x.find(0, ValueType.STRING);
    if (entry == Execution.WRONG_TYPE) {
      return;
    }
    byte[] old = new byte[entry == Keyspace.ABSENT ? 0 : x.keyspace.valueLength(entry)];
    if (entry != Keyspace.ABSENT) {
      x.keyspace.readValue(entry, 0, old, 0, old.length);
    }
    x.spend(Work.of(old.length, 0));
    byte[] next = SearchPatch.apply(x.args.bytes(1), old);
    if (next == null) {
      x.reply.error("TRYAGAIN the search catalog has changed meanwhile; not executed");
    } else {
      x.changes.put(0, next, 0, next.length, Keyspace.NO_EXPIRY);
      x.reply.ok();
    }
  }

  private void patchCopy(Execution x) {
    byte[] patch = x.args.bytes(0);
    x.spend(Work.of(catalog.length, 0));
    byte[] next = SearchPatch.apply(patch, catalog);
    if (next != null) {
      offer(next, x.args.count() > 1);
    }
    x.reply.integer(
        next != null || SearchKey.revision(catalog) > SearchKey.revision(patch) ? 1 : 0);
  }

  private void appendCopy(Execution x) {
    byte[] record = x.args.bytes(0);
    boolean continues = SearchKey.continues(record, catalog);
    if (continues) {
      x.spend(Work.of(catalog.length, 0));
      offer(SearchKey.appended(catalog, record), x.args.count() > 1);
    }
    x.reply.integer(continues ? 1 : 0);
  }

  public void onChange(Listener changed) {
    listener = changed;
  }

  /** Sets the source of {@link #usageByKeyspace}. */
  public void measureWith(Supplier<Map<String, Usage>> indexes) {
    usage = indexes;
  }

  public Map<String, Usage> usageByKeyspace() {
    return usage.get();
  }

  private void offer(byte[] value, boolean isFresh) {
    if (SearchKey.revision(value) >= SearchKey.revision(catalog)) {
      catalog = value;
      listener.changed(isFresh);
    }
  }

  /**
   * Drops all index definitions after a flush of database 0. The flush removes the definitions from
   * the value of the {@link SearchKey}, and this method does the same to the group's copy.
   */
  public void dropAll() {
    if (SearchKey.indexesAt(catalog) < catalog.length) {
      read(SearchKey.flushed(catalog));
    }
  }

  /** As {@link #dropAll}, for a flush that the group's open transaction may still undo. */
  public void dropAtCommit() {
    dropsAtCommit = true;
  }

  /** Called when the group's open transaction ends. */
  public void transactionEnded(boolean isCommitted) {
    if (dropsAtCommit && isCommitted) {
      dropAll();
    }
    dropsAtCommit = false;
  }

  /**
   * Encodes the definitions for snapshots and checksums; empty if none have arrived. The caller
   * must not modify the result.
   */
  public byte[] write() {
    return catalog;
  }

  public void read(byte[] value) {
    catalog = value;
    dropsAtCommit = false;
    listener.changed(false);
  }
}
