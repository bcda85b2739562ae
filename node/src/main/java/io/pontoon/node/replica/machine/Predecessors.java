package io.pontoon.node.replica.machine;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.command.Predecessor;
import io.pontoon.common.command.wire.ScriptRefusal;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.node.replica.batch.Sessions;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a command of an earlier batch was executed, from the replies that its session
 * keeps. All replicas keep the same batches, and the same signals for skipped commands and refused
 * writes, so they give the same answer. Owned by the replica's lane.
 */
@NullMarked
final class Predecessors {
  private final Sessions sessions;

  /** The current batch may continue the runs of many connections, and decodes each batch once. */
  private final Map<Long, Places> decoded = new HashMap<>();

  /** The places of the commands that were not skipped, and of those among them with a refusal. */
  private record Places(BitSet tried, BitSet refused) {}

  Predecessors(Sessions sessions) {
    this.sessions = sessions;
  }

  /** Whether a command with this reply has left its work to the router. */
  static boolean isRefusal(@Nullable Signal signal) {
    return signal instanceof ScriptRefusal || signal instanceof Signal.NeedsOtherKeys;
  }

  /** False also if the replies are gone, or the current batch has another session. */
  boolean wasExecuted(long session, Predecessor command) {
    if (command.session() != session || command.place() < 0) {
      return false;
    }
    Places places = decoded.computeIfAbsent(command.batch(), batch -> decode(session, batch));
    return places.tried.get(command.place())
        && !(command.isWrite() && places.refused.get(command.place()));
  }

  void endBatch() {
    decoded.clear();
  }

  private Places decode(long session, long batch) {
    Places places = new Places(new BitSet(), new BitSet());
    Sessions.Recorded recorded = sessions.recorded(session, batch);
    byte[] kept = recorded == null ? new byte[0] : recorded.replies();
    ByteReader replies = new ByteReader(kept, 0, kept.length);
    for (int place = 0; replies.hasMore(); place++) {
      int length = replies.nextLength();
      Signal signal = Signal.of(kept, replies.skip(length), length);
      places.tried.set(place, !isSkipped(signal));
      places.refused.set(place, isRefusal(signal));
    }
    return places;
  }

  private static boolean isSkipped(@Nullable Signal signal) {
    return signal instanceof Signal.NotTried
        || signal instanceof Signal.Moved
        || signal instanceof Signal.LockWait;
  }
}
