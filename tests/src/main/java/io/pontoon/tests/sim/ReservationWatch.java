package io.pontoon.tests.sim;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.node.raft.Entry;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.batch.EncodedCommands;
import io.pontoon.node.replica.batch.LogPayload;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.run.Reservations;
import io.pontoon.tests.sim.base.SimFailure;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Checks that a pipeline's batch enters the leader's log while its keys are still reserved. Clients
 * alone would notice a lost reservation only if they read the right key in the right millisecond.
 */
@NullMarked
final class ReservationWatch {
  private static final long MILLI = 1_000_000;

  /**
   * The blocking move commands, whose batches are not checked. Such a batch has the same flags as a
   * reserved batch, but it involves only one group and so has no reservation.
   */
  private static final Set<String> MOVES = Set.of("blmove", "brpoplpush");

  private final SimWorld world;
  private final Replica replica;
  private final long deadline;
  private final LogPayload.Reader reader = new LogPayload.Reader();

  /** The batches that are already in the log. A resent batch needs no reservation. */
  private final Set<ReservedBatches.Id> logged = new HashSet<>();

  private long timeouts;

  /**
   * The time since which the replica has been leader and none of its reservations has timed out.
   */
  private long steadySince;

  ReservationWatch(SimWorld world, Replica replica) {
    this.world = world;
    this.replica = replica;
    this.deadline = world.plan().routerConfig().get(RouterConfig.DEADLINE) * MILLI;
  }

  /** Checks an entry that the replica has just appended. */
  void appended(Entry entry) {
    // Skip scripted scenarios: they have no planned faults, and do not record their disruptions.
    if (world.plan().faults().isEmpty()
        || !(replica.machine() instanceof KeyspaceStateMachine machine)) {
      return;
    }
    Reservations reservations = machine.runs().reservations();
    if (!replica.leads()
        || entry.term() != replica.appliedTerm()
        || timeouts != reservations.timeouts()) {
      timeouts = reservations.timeouts();
      steadySince = world.now();
    }
    if (replica.leads()
        && entry.kind() == Entry.Kind.COMMANDS
        && entry.index() > replica.appliedIndex()) {
      for (reader.reset(entry.payload()); reader.next(); ) {
        if (reader.kind() == LogPayload.BATCH && isReservedRun(reader.commands())) {
          check(reservations, reader.session(), reader.seq());
        }
      }
    }
  }

  private static boolean isReservedRun(EncodedCommands commands) {
    return commands.count() > 0
        && CommandCodec.runFlags(commands.bytes(), commands.from()) == CommandCodec.NO_WAIT
        && !MOVES.contains(
            CommandTable.standard()
                .byId(CommandCodec.id(commands.bytes(), commands.from()))
                .name());
  }

  private void check(Reservations reservations, long session, long seq) {
    ReservedBatches.Id id = new ReservedBatches.Id(session, seq);
    // Skip a batch of a joint round whose deadline has passed. If the lane refuses such a round,
    // the router resends the batch without a reservation. Its clients have already got
    // INDETERMINATE, so its writes need not keep their order.
    if (!logged.add(id)
        || world.reservedBatches().wasSentJointlyBefore(id, world.now() - deadline)) {
      return;
    }
    long sentAfter =
        world.reservedBatches().firstSent(id, world.now() - deadline) - Reservations.OPEN_NANOS;
    if (!reservations.covers(session, seq)
        && steadySince < sentAfter
        && !world.disruptions().overlap(sentAfter, world.now())) {
      throw new SimFailure(
          "a lost reservation",
          "group "
              + replica.group()
              + " logs batch "
              + seq
              + " of session "
              + session
              + " without its reservation, at "
              + world.now() / MILLI
              + " ms");
    }
  }
}
