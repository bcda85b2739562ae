package io.pontoon.tests.sim;

import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.node.lane.Lane;
import io.pontoon.node.raft.Entry;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.tests.check.Operation;
import io.pontoon.tests.sim.base.SimFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Looks at a lane's replicas after each piece of its work, and says so when a promise is broken.
 */
public final class Watch {
  private final SimWorld world;
  private final Map<Integer, GroupTruth> groups = new TreeMap<>();

  /** Where each replica lives: on one disk for ever, or it would vote and not remember. */
  private final Map<String, String> homes = new TreeMap<>();

  private final Map<SimNode, List<ReplicaWatch>> replicas =
      new TreeMap<>((a, b) -> Integer.compare(a.id(), b.id()));

  /** When a replica worked that had been removed from its group, and had not heard of it. */
  private final TreeSet<Long> removedWorked = new TreeSet<>();

  /** Sees the batches of commands in the logs of the data groups. */
  public interface CommandsListener {
    void appended(int group, byte[] payload);
  }

  private final List<CommandsListener> commandsListeners = new ArrayList<>();
  private boolean checksEveryEntry;
  private boolean comparesEveryEntry;

  Watch(SimWorld world) {
    this.world = world;
  }

  public void onCommands(CommandsListener listener) {
    commandsListeners.add(listener);
  }

  void appended(Replica replica, Entry entry) {
    if (entry.kind() == Entry.Kind.COMMANDS && replica.machine() instanceof KeyspaceStateMachine) {
      for (CommandsListener listener : commandsListeners) {
        listener.appended(replica.group(), entry.payload());
      }
    }
  }

  void removedWorked() {
    removedWorked.add(world.now());
  }

  /** Whether such a replica may have served a read of this time. */
  public boolean mayBeOfRemoved(Operation read) {
    Long since = removedWorked.ceiling(read.invoked());
    return since != null && since <= read.returned();
  }

  /** A node has read back what its disk holds. */
  void begins(SimNode node) {
    replicas.put(node, new ArrayList<>());
    worked(node, node.main());
  }

  /** Replicas come and go while a node lives. */
  private void follow(SimNode node, List<ReplicaWatch> watched) {
    int at = 0;
    List<Lane> lanes = node.core().lanes().all();
    for (int l = 0; l < lanes.size(); l++) {
      Lane lane = lanes.get(l);
      for (int i = 0; i < lane.replicas().size(); i++, at++) {
        Replica shard = lane.replicas().at(i);
        if (at == watched.size() || watched.get(at).shard() != shard) {
          watched.add(at, taken(node, shard, watched, at));
        }
      }
    }
    watched.subList(at, watched.size()).clear();
  }

  /** Who watches this group, out of those from a place on, or somebody new. */
  private ReplicaWatch taken(SimNode node, Replica shard, List<ReplicaWatch> watched, int from) {
    for (int i = from; i < watched.size(); i++) {
      if (watched.get(i).shard() == shard) {
        return watched.remove(i);
      }
    }
    return replica(node, shard);
  }

  private ReplicaWatch replica(SimNode node, Replica shard) {
    String home = node + " with its disk number " + node.disksBefore();
    String before = homes.putIfAbsent(shard.group() + "/" + shard.replica(), home);
    if (before != null && !before.equals(home)) {
      throw new SimFailure(
          "replica identity",
          "group "
              + shard.group()
              + ": replica "
              + shard.replica()
              + " was on "
              + before
              + ", is on "
              + home);
    }
    world.promises().begins(node, shard);
    GroupTruth truth = groups.computeIfAbsent(shard.group(), group -> new GroupTruth(world, group));
    return new ReplicaWatch(world, node, shard, truth);
  }

  /** Looks at the replicas that this thread may have changed. */
  void worked(SimNode node, SimThread thread) {
    boolean opens = thread == node.main();
    List<ReplicaWatch> watched = opens || node.loops().contains(thread) ? replicas.get(node) : null;
    if (watched != null) {
      follow(node, watched);
      for (int i = 0; i < watched.size() && !world.promises().areBroken(); i++) {
        SimThread lane = node.laneOf(watched.get(i).shard().group());
        if (lane == thread || (opens && !world.isStalled(lane))) {
          watched.get(i).look();
        }
      }
    }
  }

  void ended(SimNode node) {
    if (world.promises().areBinding()
        && node.core().metrics().sum(MetricName.CHECKSUM_MISMATCHES) > 0) {
      world.fail("checksums differ", "%s has reported a mismatch", node);
    }
    replicas.remove(node);
  }

  Iterable<GroupTruth> groups() {
    return groups.values();
  }

  /** False while all nodes are down. */
  boolean hasMap() {
    return !replicas.isEmpty();
  }

  /** The map as some node has it. */
  public ClusterMap map() {
    return replicas.keySet().iterator().next().core().map();
  }

  /** A node that leads a group, by its own belief; null when there is none. */
  public SimNode leaderOf(int group) {
    for (Map.Entry<SimNode, List<ReplicaWatch>> entry : replicas.entrySet()) {
      for (ReplicaWatch replica : entry.getValue()) {
        if (replica.shard().group() == group && replica.shard().leads()) {
          return entry.getKey();
        }
      }
    }
    return null;
  }

  /** The replicas of a group on nodes that are up. */
  public List<Replica> replicasOf(int group) {
    List<Replica> found = new ArrayList<>();
    for (List<ReplicaWatch> watched : replicas.values()) {
      for (ReplicaWatch replica : watched) {
        if (replica.shard().group() == group) {
          found.add(replica.shard());
        }
      }
    }
    return found;
  }

  /** Has the leaders of these groups check their stores, before short-lived values are deleted. */
  public void checkStructures(Set<Integer> ofGroups) {
    replicas.values().stream()
        .flatMap(List::stream)
        .filter(replica -> replica.shard().leads() && ofGroups.contains(replica.shard().group()))
        .forEach(ReplicaWatch::checkStructureSoon);
  }

  /** From now on leaders check their stores whenever they have applied entries; for little data. */
  public void checkEveryEntry() {
    checksEveryEntry = true;
  }

  boolean checksEveryEntry() {
    return checksEveryEntry;
  }

  /** From now on states are compared wherever a replica stops, not only at some indexes. */
  public void compareEveryEntry() {
    comparesEveryEntry = true;
  }

  boolean comparesEveryEntry() {
    return comparesEveryEntry;
  }

  /** At the end: every replica that lives is as far as the others, and all states are equal. */
  public void checkEqual() {
    for (List<ReplicaWatch> watched : replicas.values()) {
      watched.forEach(replica -> replica.checkState(true));
    }
  }
}
