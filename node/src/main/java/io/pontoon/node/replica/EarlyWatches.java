package io.pontoon.node.replica;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.node.raft.Entry;
import io.pontoon.node.replica.batch.BatchOrigin;
import io.pontoon.node.replica.batch.LogPayload;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.replica.machine.RunState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Confirms a WATCH as soon as its entry is proposed, if nothing before it in the log can change its
 * keys. Every later read then shows the keys as the watch will find them, or a change that fails
 * it. If the entry is lost, EXEC finds no watch and returns nil.
 */
@NullMarked
final class EarlyWatches {
  private record Logged(long session, long seq) {}

  private EarlyWatches() {}

  /** Called when the replica has appended an entry. {@code origins} are those of its sections. */
  static void confirm(Replica replica, @Nullable BatchOrigin[] origins) {
    if (!anyAsks(origins) || !(replica.machine() instanceof KeyspaceStateMachine machine)) {
      return;
    }
    RunState runs = machine.runs();
    runs.beginLocks();
    List<Logged> earlier = new ArrayList<>();
    LogPayload.Reader reader = new LogPayload.Reader();
    for (long index = replica.appliedIndex() + 1; index <= replica.lastIndex(); index++) {
      Entry entry = replica.entry(index);
      if (entry == null) {
        return;
      } else if (entry.kind() != Entry.Kind.COMMANDS) {
        continue;
      }
      reader.reset(entry.payload());
      for (int section = 0; reader.next(); section++) {
        if (changesUnnamedKeys(reader.kind())) {
          return;
        } else if (reader.kind() == LogPayload.BATCH) {
          boolean isNew = index == replica.lastIndex() && section < origins.length;
          BatchOrigin origin = isNew ? origins[section] : null;
          ByteWriter places = new ByteWriter(0);
          runs.addWrites(reader.commands(), places::putVarint);
          Logged batch = new Logged(reader.session(), reader.seq());
          if (origin != null
              && asks(origin)
              && places.length() > 0
              && !machine.slots().table().mustCheck(origin.epoch())
              && replica.runs().keeps(machine, batch.session)
              && isNext(batch, runs.nextExecuted(batch.session), earlier)) {
            origin.logged(places);
          }
          earlier.add(batch);
        }
      }
    }
  }

  /**
   * Whether a batch follows its session's applied and logged batches without a gap. Otherwise it is
   * refused and resent, and a confirmed watch would be lost.
   */
  private static boolean isNext(Logged batch, long next, List<Logged> earlier) {
    for (Logged each : earlier) {
      next += next != 0 && each.session == batch.session && each.seq == next ? 1 : 0;
    }
    return next != 0 && batch.seq == next;
  }

  private static boolean changesUnnamedKeys(int section) {
    return section == LogPayload.EVICTION
        || section == LogPayload.SLOT
        || section == LogPayload.RULES
        || section == LogPayload.CONVERTED;
  }

  private static boolean anyAsks(@Nullable BatchOrigin[] origins) {
    for (BatchOrigin origin : origins) {
      if (origin != null && asks(origin)) {
        return true;
      }
    }
    return false;
  }

  private static boolean asks(BatchOrigin origin) {
    return origin.requestId() > 0 && (origin.requestId() & ClientBatch.CONFIRM_WATCHES) != 0;
  }
}
