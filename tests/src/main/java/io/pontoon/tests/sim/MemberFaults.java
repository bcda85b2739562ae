package io.pontoon.tests.sim;

import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.placement.PlacementOptions;
import io.pontoon.tests.sim.base.Fault;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.SimRandom;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What users do to a cluster: slots, groups and nodes come and go. No fault, but a trial. */
final class MemberFaults {
  private static final long LOOK_NANOS = 500_000_000;

  /** Groups that may be there at the same time besides those of the beginning. */
  private static final int MORE_GROUPS = 3;

  private final SimWorld world;
  private final Nemesis nemesis;

  MemberFaults(SimWorld world, Nemesis nemesis) {
    this.world = world;
    this.nemesis = nemesis;
  }

  void strike(Fault fault, SimRandom chance) {
    if (fault.kind() == FaultKind.JOIN) {
      world.joins();
      return;
    }
    SimNode told = chance.pick(world.nodes());
    ClusterMap map = told.core() == null ? null : told.core().map();
    if (map == null || map.groups().isEmpty()) {
      return;
    }
    switch (fault.kind()) {
      case SLOTS -> {
        slots(map, chance);
        pins(map, chance);
      }
      case GROUPS -> groups(map, chance);
      case LEAVE -> leave(map, chance);
      case RULES -> rules(map, chance);
      case AUTO_SHARDS -> autoShards(map);
      case PACKED_LEADERS -> packLeaders(map);
      default -> throw new IllegalArgumentException(fault.kind() + " is not done here");
    }
  }

  /** The controller would wait for longer than a world lasts before it gathers the leaders. */
  private void packLeaders(ClusterMap map) {
    if (!map.settings().hasPackedLeaders()) {
      SortedMap<String, String> on = new TreeMap<>(Map.of(ClusterSettings.LEADERS_PACKED, "yes"));
      nemesis.request(new MapChange.Configured(map.settings().revision(), on));
    }
  }

  private void autoShards(ClusterMap map) {
    if (!PlacementOptions.hasAutoShards(map)) {
      SortedMap<String, String> on = new TreeMap<>(Map.of(PlacementOptions.AUTO_SHARDS, "yes"));
      nemesis.request(new MapChange.Configured(map.settings().revision(), on));
    }
  }

  /** Mostly those in which there is something. */
  private void slots(ClusterMap map, SimRandom chance) {
    List<String> keys = world.keysInUse();
    List<String> together = world.keysUsedTogether();
    for (int i = (int) chance.magnitude(1, 12); i > 0; i--) {
      int slot = chance.below(Slots.COUNT);
      if (!together.isEmpty() && chance.chance(0.8)) {
        slot = map.slotOf(chance.pick(together).getBytes(StandardCharsets.US_ASCII));
      } else if (!keys.isEmpty() && chance.chance(0.9)) {
        // The newest ones are those in use.
        int back = (int) Math.min(keys.size(), chance.magnitude(1, keys.size()));
        slot = map.slotOf(keys.get(keys.size() - back).getBytes(StandardCharsets.US_ASCII));
      }
      int from = map.slots().of(slot);
      int to = chance.pick(map.groups()).id();
      if (from != to && to != GroupInfo.META) {
        nemesis.request(new MapChange.Depart(slot, from, to));
      }
    }
  }

  /** Pins a few keys that are used together, or releases pinned slots. */
  private void pins(ClusterMap map, SimRandom chance) {
    List<String> together = world.keysUsedTogether();
    List<Integer> pinned = map.ring().pins().slots();
    if (!pinned.isEmpty() && chance.chance(0.5)) {
      nemesis.request(
          new MapChange.Unpin(chance.chance(0.5) ? pinned : List.of(chance.pick(pinned))));
    } else if (!together.isEmpty()) {
      List<Integer> slots =
          Stream.generate(
                  () -> map.slotOf(chance.pick(together).getBytes(StandardCharsets.US_ASCII)))
              .limit(chance.between(2, 4))
              .distinct()
              .toList();
      nemesis.request(new MapChange.Pin(chance.below(Slots.COUNT), slots));
    }
  }

  /** Adds a rule for a prefix of a key in use, or removes one. */
  private void rules(ClusterMap map, SimRandom chance) {
    PrefixRules current = map.rules().current();
    List<String> keys = world.keysInUse();
    List<String> together = world.keysUsedTogether();
    PrefixRules next;
    if (keys.isEmpty() || current.patterns().size() > 2 && chance.chance(0.4)) {
      next =
          current.patterns().isEmpty() ? current : current.without(chance.pick(current.patterns()));
    } else {
      String key =
          !together.isEmpty() && chance.chance(0.6)
              ? chance.pick(together)
              : keys.get(
                  keys.size() - (int) Math.min(keys.size(), chance.magnitude(1, keys.size())));
      String subject =
          new String(
              PrefixRules.subject(key.getBytes(StandardCharsets.US_ASCII)),
              StandardCharsets.US_ASCII);
      String prefix = subject.substring(0, Math.min(subject.length(), 1 + chance.below(3)));
      boolean removes =
          prefix.isEmpty()
              || current.patterns().contains(prefix)
              || current.patterns().size() == PrefixRules.COUNT_MAX;
      next = removes ? current.without(prefix) : current.with(prefix);
    }
    nemesis.request(new MapChange.RulesRequested(map.rules().latest(), next));
  }

  private void groups(ClusterMap map, SimRandom chance) {
    int group = chance.pick(map.groups()).id();
    int kind = chance.below(3);
    if (kind == 0 && map.groups().size() < world.plan().groups() + MORE_GROUPS) {
      nemesis.request(new MapChange.AddGroup(map.nextGroup(), some(map, chance)));
    } else {
      nemesis.request(new MapChange.Weigh(group, kind == 1 ? 0 : 1 + chance.below(3)));
    }
  }

  private List<Integer> some(ClusterMap map, SimRandom chance) {
    List<Integer> left = new ArrayList<>(map.nodes().stream().map(NodeInfo::id).toList());
    List<Integer> chosen = new ArrayList<>();
    while (chosen.size() < world.plan().replicas() && !left.isEmpty()) {
      chosen.add(left.remove(chance.below(left.size())));
    }
    return chosen;
  }

  /** As an operator would: only while enough are left for all replicas. */
  private void leave(ClusterMap map, SimRandom chance) {
    List<NodeInfo> active = map.nodes().stream().filter(NodeInfo::isActive).toList();
    if (active.size() <= world.plan().replicas()) {
      return;
    }
    int node = chance.pick(active).id();
    nemesis.request(new MapChange.Intended(node, NodeInfo.State.LEAVING));
    boolean staysAfterAll = chance.chance(0.3);
    world.after(LOOK_NANOS, () -> follow(node, map.epoch(), staysAfterAll));
  }

  /** {@code since} is the epoch of a map that has the node. */
  private void follow(int id, long since, boolean staysAfterAll) {
    SimNode node = world.machines().get(id - 1);
    ClusterMap map = world.newestMap();
    if (nemesis.isHealed() || map == null || !world.nodes().contains(node)) {
      return;
    }
    if (map.epoch() < since) {
      // The running nodes have maps from before the node joined, as after the loss of a disk.
      world.after(LOOK_NANOS, () -> follow(id, since, staysAfterAll));
      return;
    }
    if (map.node(id) == null || node.isRetired()) {
      world.leaves(node);
      return;
    }
    if (staysAfterAll) {
      nemesis.request(new MapChange.Intended(id, NodeInfo.State.ACTIVE));
      return;
    }
    if (map.node(id).isActive()) {
      nemesis.request(new MapChange.Intended(id, NodeInfo.State.LEAVING));
    } else {
      node.leaving();
      nemesis.request(new MapChange.Removed(id)); // refused while it holds anything
    }
    world.after(LOOK_NANOS, () -> follow(id, since, false));
  }
}
