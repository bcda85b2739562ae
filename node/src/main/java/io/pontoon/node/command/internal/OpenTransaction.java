package io.pontoon.node.command.internal;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.wire.PartHeader;
import io.pontoon.common.message.Notice;
import io.pontoon.node.command.DiskCheck;
import io.pontoon.node.command.DiskEffect;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.GrowthLimit;
import io.pontoon.node.command.GrowthRoom;
import io.pontoon.node.transaction.LockRequest;
import io.pontoon.node.transaction.Transactions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A long transaction that changes its keys in place, one {@link PartHeader#IN_PLACE} part at a
 * time, while the group keeps serving other keys. Its locks hide the changes; a commit keeps them
 * and an abort undoes them. A group has at most one open transaction.
 *
 * <p>Every replica builds it from the log. Snapshots never contain it, because no snapshot starts
 * while it exists.
 */
@NullMarked
final class OpenTransaction implements Transactions.Open {
  /** The limit on the transaction's new data, and also on its undo journal without flushes. */
  private static final long BYTES_MAX = 1 << 30;

  /**
   * The most bytes by which the transaction may grow while memory is full. Some growth is allowed
   * because Redis also lets a running script continue when memory fills up.
   */
  private static final long GROWTH_OVER_MEMORY_MAX = 64 << 20;

  private static final int NOTICES_MAX = 1_000_000;

  private final Transactions.Id id;

  /** Keyspace events and messages, which are posted at the commit. */
  private final List<Notice> notices = new ArrayList<>();

  /** The watched keys that it has changed, whose watches fail at the commit. */
  private final Set<ByteBuffer> changedWatched = new LinkedHashSet<>();

  /** The room before its first part. Later entries state a room that its own data has reduced. */
  private @Nullable GrowthRoom firstRoom;

  /** What its parts have added beyond their arguments. */
  private long added;

  private long grown;
  private @Nullable SlicedScript script;

  private OpenTransaction(Transactions.Id id) {
    this.id = id;
  }

  /**
   * Returns the group's open transaction, and starts it if necessary. The transaction with this
   * {@code id} must {@linkplain LockRequest#hasJournal hold the group's undo journal}.
   */
  static OpenTransaction of(Execution x, Transactions.Id id) {
    if (x.transactions.open() instanceof OpenTransaction open) {
      assert open.id.equals(id) : "two transactions hold the journal";
      return open;
    }
    OpenTransaction open = new OpenTransaction(id);
    x.transactions.open(open);
    return open;
  }

  /**
   * Commits or undoes the transaction with this {@code id} if it is the group's open transaction,
   * and returns whether it was.
   */
  static boolean end(Execution x, Transactions.Id id, boolean commit) {
    if (!(x.transactions.open() instanceof OpenTransaction open && open.id.equals(id))) {
      return false;
    }
    x.transactions.open(null);
    x.announce(commit ? 0 : x.keyspace.journals().suspendedBytes());
    x.keyspace.journals().endSuspended(commit);
    x.settings().indexes().transactionEnded(commit);
    if (commit) {
      x.events.addAll(open.notices);
      x.watches.committed(open.changedWatched);
    }
    x.transactions.allKeysChanged(); // readers see the changes only now
    return true;
  }

  @Override
  public Transactions.Id id() {
    return id;
  }

  /** The state of this transaction's script, created on first use. */
  SlicedScript script() {
    if (script == null) {
      script = new SlicedScript(id);
    }
    return script;
  }

  /**
   * Runs work that may change keys and writes a reply. If a limit is exceeded, an error replaces
   * that reply, and the router aborts the transaction.
   */
  void run(Execution x, boolean isScript, Runnable work) {
    int events = x.events.mark();
    long before = x.keyspace.traffic().grown();
    x.settings().useThoseOf(id);
    x.keyspace.journals().resume();
    x.watches.deferTo(x.settings().followsVersion10() ? changedWatched : null);
    GrowthLimit limit = x.settings().growth();
    firstRoom = firstRoom == null ? limit.room() : firstRoom;
    if (isScript) {
      limit.beginScript(x);
    } else {
      limit.begin(x);
    }
    try {
      work.run();
    } finally {
      added += limit.end();
      x.watches.deferTo(null);
    }
    x.keyspace.journals().suspend();
    x.settings().useNewest();
    x.events.withhold(events, notices);
    grown += x.keyspace.traffic().grown() - before;
    String error = exceededLimit(x, firstRoom);
    if (error != null) {
      x.result.fail(error);
    }
  }

  private @Nullable String exceededLimit(Execution x, GrowthRoom room) {
    long replaced = x.keyspace.journals().suspendedBytes() - x.keyspace.journals().flushedBytes();
    if (grown > BYTES_MAX || replaced > BYTES_MAX) {
      return CommandErrors.SCRIPT_WRITES;
    }
    if (notices.size() > NOTICES_MAX) {
      return "ERR the script causes more than "
          + NOTICES_MAX
          + " keyspace events and messages in one shard group; not executed";
    }
    // A script that is still running may be about to remove what it has copied.
    boolean isRunning = script != null && script.isRunning();
    if (!DiskCheck.mayRewrite(grown, room)
        || (!isRunning && added > Math.max(room.disk(), DiskCheck.SMALL_BYTES))) {
      return DiskEffect.DISK_FULL;
    }
    if (added > room.memory()) {
      return CommandErrors.OUT_OF_MEMORY;
    }
    return x.script.isOverMemory() && grown > GROWTH_OVER_MEMORY_MAX
        ? CommandErrors.OUT_OF_MEMORY
        : null;
  }
}
