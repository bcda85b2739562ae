package io.pontoon.tests.sim.oracle;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.node.migration.RuleStep;
import io.pontoon.node.migration.SlotChange;
import io.pontoon.node.replica.batch.Allowance;
import io.pontoon.node.replica.batch.EncodedCommands;
import io.pontoon.node.replica.batch.LogPayload;
import io.pontoon.tests.sim.SimWorld;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Tracks the events that the reference store does not model, but that may make {@code EXEC} return
 * nil or a write fail with {@code OOM}: slot moves, prefix rule changes, a full buffer budget and
 * the memory limit.
 */
@NullMarked
final class Excuses {
  private static final int WATCH = CommandTable.standard().internal("watch").id();
  private static final long NEVER = Long.MIN_VALUE;

  /** Without a disruption, every process learns of a change in the cluster within this time. */
  private static final long SPREADS_NANOS = 3_000_000_000L;

  private final SimWorld world;
  private final LogPayload.Reader reader = new LogPayload.Reader();

  /** When a replica last appended a step of each slot's move. */
  private final Map<Integer, Long> movedAt = new HashMap<>();

  /** When a replica last appended an entry that may cancel a WATCH in any slot. */
  private long droppedAt = NEVER;

  /** When a replica last appended a resent, confirmed watch of each key. */
  private final Map<String, Long> resentAt = new HashMap<>();

  private boolean haveRulesChanged;

  Excuses(SimWorld world) {
    this.world = world;
    world.watch().onCommands((_, payload) -> read(payload));
  }

  private void read(byte[] payload) {
    reader.reset(payload);
    while (reader.next()) {
      if (reader.kind() == LogPayload.SLOT) {
        movedAt.put(SlotChange.decode(payload, reader.start(), reader.end()).slot(), world.now());
      } else if (reader.kind() == LogPayload.RULES) {
        // Only a Freeze step shows that the prefix rules have changed. Other steps also occur when
        // a group logs its initial rules.
        haveRulesChanged |= RuleStep.decode(reader.content()) instanceof RuleStep.Freeze;
        droppedAt = haveRulesChanged ? world.now() : droppedAt;
      } else if (reader.kind() == LogPayload.ALLOWANCE
          && Allowance.read(reader.content()).heapBytes() < Long.MAX_VALUE) {
        droppedAt = world.now();
      } else if (reader.kind() == LogPayload.BATCH) {
        noteResentWatches(reader.commands());
      }
    }
  }

  /** A router marks a watch that it resends after the leader has confirmed it; it may be lost. */
  private void noteResentWatches(EncodedCommands commands) {
    Args args = new Args();
    for (int i = 0, at = commands.from(); i < commands.count(); i++) {
      boolean isWatch = CommandCodec.id(commands.bytes(), at) == WATCH;
      at = CommandCodec.readArgs(commands.bytes(), at, commands.to(), args);
      for (int key = 2; isWatch && args.is(1, "-") && key < args.count(); key++) {
        int prefix = Database.prefixLength(args.array(), args.offset(key), args.length(key));
        resentAt.put(args.text(key).substring(prefix), world.now());
      }
    }
  }

  /** Records in a finished operation whether it may have lost its WATCH or met the memory limit. */
  void mark(Operation operation) {
    operation.isUnderMemoryPressure =
        mayAffect(world.nemesis().memoryLimitedAt(), operation.sentAt, operation.endedAt);
    Operation watch = operation.watch;
    if (watch != null) {
      long last = droppedAt;
      ClusterMap map = world.newestMap();
      for (String key : watch.calls.getFirst().keys()) {
        long moved =
            map == null
                ? world.now()
                : movedAt.getOrDefault(map.slotOf(key.getBytes(ISO_8859_1)), NEVER);
        last = Math.max(last, Math.max(moved, resentAt.getOrDefault(key, NEVER)));
      }
      operation.mayLoseWatch = mayAffect(last, watch.sentAt, operation.endedAt);
    }
  }

  /**
   * Whether an event that last occurred at {@code last} may affect an operation that ran from
   * {@code from} to {@code to}. A recent event may. During a disruption any earlier event may too,
   * because a process can still act on outdated state.
   */
  private boolean mayAffect(long last, long from, long to) {
    long since = from - SPREADS_NANOS;
    return last >= since || (last != NEVER && world.disruptions().overlap(since, to));
  }
}
