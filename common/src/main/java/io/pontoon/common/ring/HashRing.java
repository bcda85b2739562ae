package io.pontoon.common.ring;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The consistent-hash ring. Its places are the slots, which are what keys are hashed to; each group
 * has virtual nodes on it, and one of these owns the slots from its own place to the next one's.
 *
 * <p>Where virtual nodes stand is not left to chance, which would need a thousand for each group to
 * be even. The ring is made from the one before: a new group takes parts of the same size from
 * those that have most, and a leaving one gives its own to those that have least. So the shares are
 * even with few virtual nodes, and a slot moves to a group that gets more, or from one that gets
 * less.
 */
public final class HashRing {
  private static final int SLOTS = Slots.COUNT;
  private static final long FNV_BASIS = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  /**
   * A group on the ring.
   *
   * @param weight of its share; 1 or more
   */
  public record Member(int group, int weight) {}

  /** Slots beside each other, from the first to before the end, that one group owns. */
  private record Run(int first, int end) {
    int length() {
      return end - first;
    }
  }

  private HashRing() {}

  /** The ring of a new cluster: for each slot the group that should own it. */
  public static int[] owners(List<Member> members, int virtualNodes) {
    return next(new int[SLOTS], members, virtualNodes);
  }

  /**
   * The ring after others have come to stand on it.
   *
   * @param before for each slot the group that should have owned it; 0 for none
   * @param members those that stand on it now, at least one; the order does not matter
   * @param virtualNodes into so many parts the share of a new group is divided at most
   */
  public static int[] next(int[] before, List<Member> members, int virtualNodes) {
    return next(before, members, virtualNodes, true);
  }

  /**
   * As {@link #next(int[], List, int)}. Without {@code exact}, each share is rounded by itself, as
   * in the builds before cluster version 7; among hundreds of groups, some then get no slot.
   */
  public static int[] next(int[] before, List<Member> members, int virtualNodes, boolean exact) {
    if (members.isEmpty() || virtualNodes < 1) {
      throw new IllegalArgumentException(
          "a ring of " + members.size() + " groups with " + virtualNodes + " virtual nodes");
    }
    return new Change(before, members, virtualNodes, exact).carryOut();
  }

  /** One ring on its way to the next. */
  private static final class Change {
    private final int[] owners;

    /** In order of their ids, so that all compute the same. */
    private final List<Member> members;

    /** How many slots each member lacks; below 0 what it has too many. */
    private final int[] lacks;

    /** The smallest part that is worth moving to or from each member. */
    private final int[] part;

    private final TreeMap<Integer, List<Run>> runs = new TreeMap<>();

    Change(int[] before, List<Member> unordered, int virtualNodes, boolean exact) {
      owners = before.clone();
      members = new ArrayList<>(unordered);
      members.sort((one, other) -> Integer.compare(one.group(), other.group()));
      lacks = new int[members.size()];
      part = new int[members.size()];
      long weights = members.stream().mapToLong(Member::weight).sum();
      for (int first = 0, end; first < SLOTS; first = end) {
        for (end = first + 1; end < SLOTS && owners[end] == owners[first]; end++) {}
        runsOf(owners[first]).add(new Run(first, end));
      }
      int roundingError = -SLOTS;
      for (int i = 0; i < lacks.length; i++) {
        Member member = members.get(i);
        int share = (int) ((SLOTS * (long) member.weight() + weights / 2) / weights);
        lacks[i] = share - held(i);
        roundingError += share;
        // Of one slot too many or too few, rounding may be the reason.
        part[i] = Math.max(Math.clamp(share, 1, 2), (share + virtualNodes - 1) / virtualNodes);
      }
      if (exact && Math.abs(roundingError) >= Arrays.stream(part).min().orElseThrow()) {
        apportion(weights, virtualNodes);
      }
    }

    /**
     * Rounds every share down, and gives the remaining slots to the largest remainders. Among equal
     * remainders the groups that hold the most come first, so that no slot moves for rounding.
     */
    private void apportion(long weights, int virtualNodes) {
      int[] held = IntStream.range(0, lacks.length).map(this::held).toArray();
      long[] exact = members.stream().mapToLong(each -> (long) SLOTS * each.weight()).toArray();
      long left = SLOTS - Arrays.stream(exact).map(share -> share / weights).sum();
      Comparator<Integer> order =
          Comparator.<Integer>comparingLong(i -> -(exact[i] % weights))
              .thenComparingInt(i -> -held[i]);
      for (int i : IntStream.range(0, lacks.length).boxed().sorted(order).toList()) {
        int share = (int) (exact[i] / weights) + (left-- > 0 ? 1 : 0);
        lacks[i] = share - held[i];
        part[i] = Math.max(1, Math.ceilDiv(share, virtualNodes));
      }
    }

    private int held(int member) {
      return runsOf(members.get(member).group()).stream().mapToInt(Run::length).sum();
    }

    private List<Run> runsOf(int group) {
      return runs.computeIfAbsent(group, none -> new ArrayList<>());
    }

    int[] carryOut() {
      TreeMap<Integer, List<Run>> gone = new TreeMap<>(runs);
      members.forEach(member -> gone.remove(member.group()));
      for (int group : gone.keySet()) {
        while (!runsOf(group).isEmpty()) {
          int taker = most(1);
          if (lacks[taker] < part[taker]) { // little is left, which may lie beside somebody's own
            taker = beside(runsOf(group).getFirst(), taker);
          }
          give(group, taker, Math.max(lacks[taker], part[taker]));
        }
      }
      evenOut();
      return owners;
    }

    /** A neighbour of this run that may have a little more; else another. */
    private int beside(Run run, int another) {
      for (int i = 0; i < lacks.length; i++) {
        int group = members.get(i).group();
        boolean touches =
            run.first > 0 && owners[run.first - 1] == group
                || run.end < SLOTS && owners[run.end] == group;
        if (touches && lacks[i] - run.length() > -part[i]) {
          return i;
        }
      }
      return another;
    }

    /** Until nobody is further from its share than one part: what is nearer is not worth a move. */
    private void evenOut() {
      int taker = most(1);
      int giver = most(-1);
      while (lacks[taker] > 0
          && lacks[giver] < 0
          && (lacks[taker] >= part[taker] || -lacks[giver] >= part[giver])) {
        int due = Math.min(lacks[taker], -lacks[giver]);
        int worthIt = Math.min(part[taker], part[giver]);
        lacks[giver] += give(members.get(giver).group(), taker, Math.max(due, worthIt));
        taker = most(1);
        giver = most(-1);
      }
    }

    /** The first of those that lack most parts or, with -1, have most too many. */
    private int most(int sign) {
      int found = 0;
      for (int i = 1; i < lacks.length; i++) {
        long difference = (long) lacks[i] * part[found] - (long) lacks[found] * part[i];
        found = sign * difference > 0 ? i : found;
      }
      return found;
    }

    /** Gives away neighbouring slots, so many at the most; returns how many. */
    private int give(int group, int taker, int atMost) {
      List<Run> from = runsOf(group);
      int to = members.get(taker).group();
      int chosen = choose(from, to, atMost);
      Run run = from.remove(chosen);
      int count = Math.min(atMost, run.length());
      boolean atFront = run.end == SLOTS || owners[run.end] != to;
      Run given =
          atFront ? new Run(run.first, run.first + count) : new Run(run.end - count, run.end);
      if (count < run.length()) {
        from.add(chosen, atFront ? new Run(given.end, run.end) : new Run(run.first, given.first));
      }
      Arrays.fill(owners, given.first, given.end, to);
      runsOf(to).add(given);
      lacks[taker] -= count;
      return count;
    }

    /**
     * Best is a run beside the taker's own, then the longest that goes as a whole, so that there
     * are few; else the longest is cut.
     */
    private int choose(List<Run> from, int to, int atMost) {
      int best = 0;
      long bestWorth = -1;
      for (int i = 0; i < from.size(); i++) {
        Run run = from.get(i);
        boolean beside =
            run.first > 0 && owners[run.first - 1] == to
                || run.end < SLOTS && owners[run.end] == to;
        long worth = run.length() + (run.length() <= atMost ? SLOTS : 0) + (beside ? 2 * SLOTS : 0);
        if (worth > bestWorth) {
          best = i;
          bestWorth = worth;
        }
      }
      return best;
    }
  }

  /**
   * FNV-1a, then the finaliser of MurmurHash3, since FNV alone leaves the upper bits of short texts
   * poor.
   */
  public static long hash(String text) {
    long hash = FNV_BASIS;
    for (int i = 0; i < text.length(); i++) {
      hash = (hash ^ text.charAt(i) & 0xff) * FNV_PRIME;
    }
    hash = (hash ^ hash >>> 33) * 0xff51afd7ed558ccdL;
    hash = (hash ^ hash >>> 33) * 0xc4ceb9fe1a85ec53L;
    return hash ^ hash >>> 33;
  }
}
