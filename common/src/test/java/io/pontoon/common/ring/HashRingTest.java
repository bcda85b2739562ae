package io.pontoon.common.ring;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class HashRingTest {
  private static List<HashRing.Member> groups(int count) {
    List<HashRing.Member> members = new ArrayList<>();
    for (int group = 1; group <= count; group++) {
      members.add(new HashRing.Member(group, 1));
    }
    return members;
  }

  private static int share(int[] owners, int group) {
    int share = 0;
    for (int owner : owners) {
      share += owner == group ? 1 : 0;
    }
    return share;
  }

  @Test
  void everyoneComputesTheSameRing() {
    assertArrayEquals(HashRing.owners(groups(6), 150), HashRing.owners(groups(6).reversed(), 150));
  }

  @Test
  void groupsShareTheSlotsEvenly() {
    int[] owners = HashRing.owners(groups(6), 150);
    for (int group = 1; group <= 6; group++) {
      assertEquals(
          16_384 / 6.0, share(owners, group), 16_384 / 6.0 * 0.3, "slots of group " + group);
    }
  }

  @Test
  void aGroupOfTwiceTheWeightTakesAboutTwiceTheSlots() {
    List<HashRing.Member> members = groups(3);
    members.add(new HashRing.Member(4, 2));
    int[] owners = HashRing.owners(members, 150);
    assertEquals(16_384 * 2 / 5.0, share(owners, 4), 16_384 / 5.0 * 0.5);
  }

  @Test
  void aNewGroupTakesItsPartAndMovesNothingBetweenTheOthers() {
    int[] before = HashRing.owners(groups(5), 150);
    int[] after = HashRing.next(before, groups(6), 150);
    int moved = 0;
    for (int slot = 0; slot < before.length; slot++) {
      if (before[slot] != after[slot]) {
        assertEquals(6, after[slot], "slot " + slot + " moved between old groups");
        moved++;
      }
    }
    assertEquals(share(after, 6), moved);
    assertTrue(moved < before.length / 6.0 * 1.3, moved + " slots moved");
  }

  /** What stands in the settings when nobody has written anything else. */
  private static final int SHIPPED = Integer.parseInt(NodeConfig.RING_VIRTUAL_NODES.defaultText());

  private static double mostToMean(int[] shares) {
    return Arrays.stream(shares).max().orElseThrow()
        / Arrays.stream(shares).average().orElseThrow();
  }

  private static int[] ranges(int[] owners, int groups) {
    int[] ranges = new int[groups];
    for (int slot = 0; slot < owners.length; slot++) {
      ranges[owners[slot] - 1] += slot == 0 || owners[slot] != owners[slot - 1] ? 1 : 0;
    }
    return ranges;
  }

  private static int[] shares(int[] owners, int groups) {
    int[] shares = new int[groups];
    for (int owner : owners) {
      shares[owner - 1]++;
    }
    return shares;
  }

  /** Clients ask for the table of slots again and again: it must not be long either. */
  @Test
  void asShippedGroupsThatAreAddedShareEvenlyInFewRangesAndMoveLittle() {
    for (int founded : new int[] {1, 2, 6}) {
      int[] owners = HashRing.owners(groups(founded), SHIPPED);
      for (int count = founded + 1; count <= 24; count++) {
        int[] after = HashRing.next(owners, groups(count), SHIPPED);
        int moved = 0;
        for (int slot = 0; slot < after.length; slot++) {
          if (owners[slot] != after[slot]) {
            assertEquals(count, after[slot], "slot " + slot + " moved between old groups");
            moved++;
          }
        }
        assertTrue(moved <= 1.01 * 16_384 / count, moved + " to group " + count);
        owners = after;
        int[] shares = shares(owners, count);
        assertTrue(mostToMean(shares) <= 1.05, count + " groups: " + Arrays.toString(shares));
        int[] ranges = ranges(owners, count);
        assertTrue(Arrays.stream(ranges).allMatch(n -> n <= 24), Arrays.toString(ranges));
      }
    }
  }

  /** Whatever comes and goes, and at whatever weights. */
  @Test
  void asShippedTheSharesStayNearTheWeightsAndTheRangesFew() {
    Random random = new Random(5);
    List<HashRing.Member> members = new ArrayList<>(groups(6));
    int[] owners = HashRing.owners(members, SHIPPED);
    for (int next = 7; next < 500; next++) {
      int any = random.nextInt(members.size());
      int kind = random.nextInt(3);
      if (kind == 0 && members.size() < 24 || members.size() < 3) {
        members.add(new HashRing.Member(next, 1));
      } else if (kind == 1) {
        members.remove(any);
      } else {
        members.set(any, new HashRing.Member(members.get(any).group(), 1 + random.nextInt(4)));
      }
      owners = HashRing.next(owners, members, SHIPPED);
      assertArrayEquals(owners, HashRing.next(owners, members, SHIPPED), "it is at rest");
      int[] shares = shares(owners, next);
      int[] ranges = ranges(owners, next);
      double weights = members.stream().mapToInt(HashRing.Member::weight).sum();
      for (HashRing.Member member : members) {
        double due = 16_384 * member.weight() / weights;
        assertEquals(due, shares[member.group() - 1], 0.05 * due + 1, "" + member);
        assertTrue(ranges[member.group() - 1] <= 50, member + ": " + Arrays.toString(ranges));
      }
      assertEquals(16_384, members.stream().mapToInt(m -> shares[m.group() - 1]).sum());
    }
  }

  @Test
  void asShippedNoGroupOfTwelveHasFifteenPercentMoreKeysThanTheMean() {
    int[] owners = HashRing.owners(groups(12), SHIPPED);
    int[] keys = new int[12];
    for (int i = 0; i < 120_000; i++) {
      keys[owners[Slots.plain(("key:" + i).getBytes(StandardCharsets.US_ASCII))] - 1]++;
    }
    assertTrue(mostToMean(keys) <= 1.15, Arrays.toString(keys));
  }

  /** Groups come and go, so that the ids of those that are there are any. */
  @Test
  void asShippedTheSharesOfGroupsOfAnyIdsAreNearTheMean() {
    Random random = new Random(20);
    for (int round = 0; round < 50; round++) {
      TreeMap<Integer, Integer> shares = new TreeMap<>();
      while (shares.size() < 12) {
        shares.put(1 + random.nextInt(60_000), 0);
      }
      List<HashRing.Member> members =
          shares.keySet().stream().map(group -> new HashRing.Member(group, 1)).toList();
      for (int owner : HashRing.owners(members, SHIPPED)) {
        shares.merge(owner, 1, Integer::sum);
      }
      int[] counts = shares.values().stream().mapToInt(i -> i).toArray();
      assertTrue(mostToMean(counts) <= 1.15, "" + shares);
    }
  }

  /** Data directories hold the hash of their cluster's name, so it must never change. */
  @Test
  void theHashIsWhatItAlwaysWas() {
    assertEquals(-5203694579023425835L, HashRing.hash("slot:0"));
    assertEquals(20874868581416564L, HashRing.hash("group:12:150"));
  }

  @Test
  void amongThousandsOfGroupsEachHasItsShare() {
    for (int count : new int[] {300, 3_000, 10_000}) {
      int[] owners = HashRing.owners(groups(count), SHIPPED);
      for (int share : shares(owners, count)) {
        assertEquals(16_384.0 / count, share, 1 + 16_384.0 / count / SHIPPED, count + " groups");
        assertTrue(share > 0);
      }
      int[] grown = HashRing.next(owners, groups(count + 1), SHIPPED);
      assertTrue(share(grown, count + 1) > 0);
      for (int slot = 0; slot < owners.length; slot++) {
        assertTrue(grown[slot] == owners[slot] || grown[slot] == count + 1, "slot " + slot);
      }
    }
  }

  /** Nodes of different builds that found a cluster together must compute the same first map. */
  @Test
  void theRoundingOfEarlierBuildsIsKept() {
    int[] none = new int[16_384];
    assertEquals(0, share(HashRing.next(none, groups(300), SHIPPED, false), 300));
    assertArrayEquals(
        HashRing.next(none, groups(6), SHIPPED, false), HashRing.owners(groups(6), SHIPPED));
  }
}
