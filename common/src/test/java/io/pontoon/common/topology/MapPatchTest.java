package io.pontoon.common.topology;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.codec.MessageCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class MapPatchTest {
  private static final ClusterMap MAP =
      Bootstrap.map(
              "bridge",
              List.of(new NodeInfo(1, "a", 7001, ""), new NodeInfo(2, "b", 7002, "")),
              4,
              2,
              150)
          .next(77);

  private static ClusterMap moving(ClusterMap map, SplittableRandom random) {
    List<SlotMove> moves = new ArrayList<>();
    for (int i = random.nextInt(40); i > 0; i--) {
      int slot = random.nextInt(SlotOwners.SLOTS);
      int from = map.slots().of(slot);
      int to = (from + random.nextInt(3)) % 4 + 1;
      moves.add(new SlotMove(slot, from, to, map.epoch() + 1));
    }
    return map.moving(moves);
  }

  private static ClusterMap moved(ClusterMap map, SplittableRandom random) {
    ClusterMap next = map;
    for (int i = random.nextInt(60); i > 0; i--) {
      next = next.moved(random.nextInt(SlotOwners.SLOTS), 1 + random.nextInt(4));
    }
    return next;
  }

  private static MapPatch sent(MapPatch patch) {
    return MessageCodec.decode(MapPatch.class, MessageCodec.encode(patch));
  }

  @Property(tries = 200)
  void whatItMakesIsTheLaterMap(@ForAll long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    ClusterMap before = moving(moved(MAP, random), random);
    ClusterMap after = moved(moving(before, random), random);
    MapPatch patch = sent(MapPatch.between(before, after));
    assertEquals(after.epoch(), patch.epoch());
    assertTrue(patch.follows(before));
    assertEquals(after, patch.on(before));
  }

  @Test
  void itIsSmall() {
    ClusterMap after = MAP.moved(5, 2).moved(SlotOwners.SLOTS - 1, 3);
    assertTrue(MessageCodec.encode(MapPatch.between(MAP, after)).length < 50);
  }

  @Test
  void itFollowsOneMapOnly() {
    ClusterMap second = MAP.moved(5, 2);
    MapPatch patch = MapPatch.between(second, second.moved(5, 3));
    assertFalse(patch.follows(MAP), "an older map");
    assertFalse(patch.follows(second.moved(6, 3)), "a newer map");
    ClusterMap stranger = MAP.next(78);
    assertFalse(MapPatch.between(MAP, second).follows(stranger), "another cluster");
  }

  @Test
  void beforeVersionSevenThereIsNoneWhenMoreThanSlotsHasChanged() {
    ClusterMap old = MAP.founded(ClusterVersion.MAP_EDITS - 1);
    assertNull(MapPatch.between(old, old.rebalancing(false)), "paused");
    List<GroupInfo> groups = new ArrayList<>(old.groups());
    groups.set(1, groups.get(1).with(3));
    assertNull(MapPatch.between(old, old.next(old.nodes(), groups)), "weighed");
    assertNull(MapPatch.between(old, old.upgraded(ClusterVersion.MAP_EDITS)), "upgraded");
    ClusterMap moving = moving(old, new SplittableRandom(1));
    assertEquals(List.of(), MapPatch.between(old, moving).edits());
  }

  @Test
  void thereIsNoneBackInTimeOrToAnotherCluster() {
    assertNull(MapPatch.between(MAP, MAP), "the same");
    assertNull(MapPatch.between(MAP.moved(5, 2), MAP), "back in time");
    assertNull(MapPatch.between(MAP, MAP.next(5)), "another cluster's");
    assertNotNull(MapPatch.between(MAP, MAP.moving(List.of())));
  }

  @Property(tries = 300)
  void anyChangeIsAPatchThatMakesTheLaterMap(@ForAll long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    ClusterMap before = changed(changed(MAP, random), random);
    ClusterMap after = changed(before, random);
    ClusterMap patched = sent(MapPatch.between(before, after)).on(before);
    assertEquals(after, patched);
    assertArrayEquals(MessageCodec.encode(after), MessageCodec.encode(patched));
  }

  private static ClusterMap changed(ClusterMap map, SplittableRandom random) {
    ClusterMap next = map;
    for (int i = random.nextInt(1, 5); i > 0; i--) {
      next = changedOnce(next, random);
    }
    return next;
  }

  private static ClusterMap changedOnce(ClusterMap map, SplittableRandom random) {
    List<NodeInfo> nodes = new ArrayList<>(map.nodes());
    List<GroupInfo> groups = new ArrayList<>(map.groups());
    int node = random.nextInt(nodes.size());
    int group = random.nextInt(1, groups.size());
    switch (random.nextInt(12)) {
      case 0 -> nodes.add(new NodeInfo(nodes.getLast().id() + 1, "new", 7000, "z"));
      case 1 -> nodes.set(node, nodes.get(node).with(random.nextLong()));
      case 2 -> nodes.removeIf(each -> each.id() > 2 && random.nextBoolean());
      case 3 -> groups.add(GroupInfo.added(map.nextGroup(), groups.get(group).replicas()));
      case 4 -> groups.removeIf(each -> each.id() > 4 && random.nextBoolean());
      case 5 -> groups.set(group, groups.get(group).with(random.nextInt(1, 4)));
      case 6 -> groups.set(group, ledByLast(groups.get(group)));
      case 7 -> {
        return map.configured(
            map.settings().with(Map.of("default-expiry", "" + random.nextInt(99))));
      }
      case 8 -> {
        int slot = random.nextInt(100);
        return map.next(map.ring().with(map.ring().pins().with(slot, List.of(slot, slot + 1))));
      }
      case 9 -> {
        return map.rebalancing(random.nextBoolean());
      }
      default -> {
        return moved(moving(map, random), random);
      }
    }
    return map.next(nodes, groups);
  }

  private static GroupInfo ledByLast(GroupInfo group) {
    return group.with(group.replicas().reversed(), group.nextReplica());
  }

  @Test
  void aLeaderMoveIsSmallWhateverTheSizeOfTheMap() {
    List<NodeInfo> nodes =
        IntStream.rangeClosed(1, 300).mapToObj(id -> new NodeInfo(id, "n" + id, 7001, "")).toList();
    ClusterMap before =
        moving(Bootstrap.map("large", nodes, 1_000, 3, 1).next(77), new SplittableRandom(1));
    List<GroupInfo> groups = new ArrayList<>(before.groups());
    groups.set(500, ledByLast(groups.get(500)));
    MapPatch patch = MapPatch.between(before, before.next(nodes, groups));
    assertTrue(MessageCodec.encode(patch).length < 150);
    assertSame(before.groups().get(499), sent(patch).on(before).groups().get(499));
  }

  @Test
  void whatLeadsNowhereIsNone() {
    assertThrows(
        IllegalArgumentException.class,
        () -> new MapPatch(77, 5, 5, 1, List.of(), List.of()),
        "to the same epoch");
    assertThrows(IllegalArgumentException.class, () -> new MapPatch.Owner(SlotOwners.SLOTS, 1));
    assertThrows(IllegalArgumentException.class, () -> new MapPatch.Owner(0, 65_536));
  }
}
