package io.pontoon.tests.sim;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.node.lane.Lane;
import io.pontoon.node.migration.SlotOwnership;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.RareEvent;
import io.pontoon.tests.sim.base.Reply;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/** Counts a world's {@link RareEvent}s from the states of its replicas and the open commands. */
@NullMarked
public final class Coverage {
  private static final String[] QUERIES = {"FT.SEARCH", "FT.AGGREGATE"};

  private final SimWorld world;
  private final List<SimClient> clients = new ArrayList<>();
  private final Map<RareEvent, Long> counts = new EnumMap<>(RareEvent.class);
  private BooleanSupplier buildsIndex = () -> false;

  Coverage(SimWorld world) {
    this.world = world;
  }

  void add(SimClient client) {
    clients.add(client);
  }

  /** Sets the condition that is true while an index is being built. */
  public void buildsIndex(BooleanSupplier condition) {
    buildsIndex = condition;
  }

  public Map<RareEvent, Long> counts() {
    return counts;
  }

  /**
   * Counts the controller's splits and merges, as the final cluster map shows them. Counts nothing
   * if an injected fault may also have added or removed groups.
   */
  public void ended() {
    world
        .routers()
        .forEach(router -> add(RareEvent.RUN_CONTINUED_IN_FLIGHT, router.continuations()));
    ClusterMap map = world.watch().map();
    count(RareEvent.AUTOMATIC_SPLIT, isAutomatic() && map.nextGroup() > world.plan().groups());
    count(
        RareEvent.SPLIT_OF_THE_ONLY_GROUP,
        isAutomatic() && world.plan().groups() == 2 && map.nextGroup() > 2);
    count(RareEvent.AUTOMATIC_MERGE, isAutomatic() && map.groups().size() < map.nextGroup());
  }

  private boolean isAutomatic() {
    return world.plan().has(FaultKind.AUTO_SHARDS) && !world.plan().has(FaultKind.GROUPS);
  }

  /** Counts the event if it has happened. */
  public void count(RareEvent event, boolean hasHappened) {
    add(event, hasHappened ? 1 : 0);
  }

  /** Counts an event that has happened {@code times} times. */
  public void add(RareEvent event, long times) {
    if (times > 0) {
      counts.merge(event, times, Long::sum);
    }
  }

  void replied(PendingCommand command, Reply reply) {
    if (reply.isOutOfMemory()) {
      boolean isExec = command.words()[0].equalsIgnoreCase("EXEC");
      count(RareEvent.WRITE_REFUSED_AT_MAXMEMORY, !isExec);
      count(RareEvent.TRANSACTION_REFUSED_AT_MAXMEMORY, isExec);
    }
  }

  private boolean isOpen(String... names) {
    List<String> wanted = List.of(names);
    return clients.stream().anyMatch(client -> client.awaits(words -> wanted.contains(words[0])));
  }

  private boolean isCutOpen() {
    return clients.stream()
        .anyMatch(client -> client.awaits(words -> words.length > 1 && words[1].equals("CUT")));
  }

  /** Observes one replica, and counts the rare events that coincide with its changes of state. */
  final class OfReplica {
    private final SimNode node;
    private final Replica replica;
    private boolean led;
    private boolean hadReservations;
    private boolean wasMoving;
    private int waitingForLocks;

    OfReplica(SimNode node, Replica replica) {
      this.node = node;
      this.replica = replica;
    }

    void look() {
      boolean leads = replica.leads();
      if (!(leads || led) || !(replica.machine() instanceof KeyspaceStateMachine machine)) {
        return;
      }
      SlotOwnership slots = machine.slots().table();
      boolean isMoving = !slots.outgoing().isEmpty();
      if (!led) {
        elected(machine, isMoving);
      } else if (!leads) {
        count(RareEvent.LEADER_CHANGE_WITHIN_RUN, hadReservations);
        count(RareEvent.LEADER_CHANGE_WITHIN_RUN_ON_ONE_LANE, hadReservations && sharesLane());
      } else if (isMoving && !wasMoving) {
        froze(slots);
      }
      int waiting = machine.transactions().locks().waiting();
      count(
          RareEvent.COMMANDS_RESUME_TOGETHER_AFTER_A_LOCK,
          led && leads && waiting < waitingForLocks - 1);
      waitingForLocks = waiting;
      led = leads;
      wasMoving = isMoving;
      hadReservations = !machine.runs().reservations().isEmpty();
    }

    private void elected(KeyspaceStateMachine machine, boolean isMoving) {
      count(RareEvent.LEADER_CHANGE_DURING_SLOT_MOVE, isMoving);
      count(RareEvent.LEADER_CHANGE_DURING_QUERY, isOpen(QUERIES));
      count(RareEvent.LEADER_CHANGE_DURING_INDEX_BUILD, buildsIndex.getAsBoolean());
      count(RareEvent.LEADER_CHANGE_DURING_ARCHIVE_CUT, isCutOpen());
      count(
          RareEvent.LEADER_CHANGE_WITH_PREPARED_TRANSACTION,
          !machine.transactions().parts().isEmpty());
    }

    private void froze(SlotOwnership slots) {
      count(RareEvent.SLOT_MOVE_WHILE_NO_ERROR_IS_ALLOWED, world.placementErrors().isStrict());
      count(RareEvent.SLOT_MOVE_DURING_SWAPDB, isOpen("SWAPDB"));
      count(RareEvent.SLOT_MOVE_DURING_TRANSACTION, isOpen("EXEC"));
      count(RareEvent.SLOT_MOVE_DURING_SCRIPT, isOpen("EVAL", "EVALSHA"));
      count(RareEvent.SLOT_MOVE_DURING_BLOCKING_COMMAND, isOpen("BLPOP", "BLMOVE", "BZPOPMIN"));
      count(RareEvent.SLOT_MOVE_DURING_SCAN, isOpen("SCAN", "KEYS"));
      count(RareEvent.SLOT_MOVE_DURING_QUERY, isOpen(QUERIES));
      count(RareEvent.SLOT_MOVE_DURING_ARCHIVE_CUT, isCutOpen());
      count(
          RareEvent.SPLIT_DURING_INDEX_BUILD,
          buildsIndex.getAsBoolean()
              && isAutomatic()
              && slots.outgoing().values().stream()
                  .anyMatch(slot -> slot.to() >= world.plan().groups()));
    }

    /** Whether this replica's lane leads any data group that has keys reserved. */
    private boolean sharesLane() {
      for (Lane lane : node.core().lanes().all()) {
        boolean isOwn = false;
        boolean reserves = false;
        for (int i = 0; i < lane.replicas().size(); i++) {
          Replica other = lane.replicas().at(i);
          isOwn |= other.equals(replica);
          reserves |=
              other.leads()
                  && other.machine() instanceof KeyspaceStateMachine machine
                  && !machine.runs().reservations().isEmpty();
        }
        if (isOwn) {
          return reserves;
        }
      }
      return false;
    }

    void installedSnapshot() {
      if (replica.machine() instanceof KeyspaceStateMachine machine) {
        SlotOwnership slots = machine.slots().table();
        count(
            RareEvent.SNAPSHOT_INSTALLED_WITH_PREPARED_TRANSACTION,
            !machine.transactions().parts().isEmpty());
        count(
            RareEvent.SNAPSHOT_INSTALLED_DURING_SLOT_MOVE,
            !slots.outgoing().isEmpty() || !slots.incoming().isEmpty());
      }
    }
  }
}
