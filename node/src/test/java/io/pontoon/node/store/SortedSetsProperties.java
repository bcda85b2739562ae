package io.pontoon.node.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.node.store.encoding.MemberScores;
import io.pontoon.node.store.index.Digest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AfterTry;

/** A sorted set beside a map of scores and a tree of members, of every size. */
class SortedSetsProperties {
  private static final byte[] KEY = bytes("key");

  private record Scored(double score, String member) {}

  private static final Comparator<Scored> ORDER =
      Comparator.comparingDouble(Scored::score).thenComparing(Scored::member);

  private final Keyspace keyspace = new Keyspace(7);
  private final SortedSets sets = keyspace.sortedSets();
  private final Map<String, Double> scores = new HashMap<>();
  private final TreeSet<Scored> order = new TreeSet<>(ORDER);

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private static long find(Keyspace keyspace) {
    return keyspace.find(KEY, 0, KEY.length, 0);
  }

  private static Scored scored(SortedSets member) {
    byte[] text = new byte[member.length()];
    member.read(text, 0);
    return new Scored(member.score(), new String(text, StandardCharsets.ISO_8859_1));
  }

  private static List<Scored> all(Keyspace keyspace) {
    List<Scored> all = new ArrayList<>();
    long set = find(keyspace);
    if (set != Keyspace.ABSENT) {
      keyspace.sortedSets().visit(set, 0, member -> all.add(scored(member)));
      assertEquals(all.size(), keyspace.sortedSets().size(set));
    }
    return all;
  }

  private void clear() {
    keyspace.clear();
    scores.clear();
    order.clear();
  }

  private void put(double score, String member, long chance) {
    byte[] name = bytes(member);
    long set = find(keyspace);
    long there = set == Keyspace.ABSENT ? sets.create(KEY, 0, KEY.length) : set;
    assertEquals(sets.put(there, score, name, 0, name.length, chance), find(keyspace));
    Double before = scores.put(member, score);
    assertEquals(before != null, sets.found());
    if (before != null) {
      order.remove(new Scored(before, member));
    }
    order.add(new Scored(score, member));
  }

  private void remove(String member) {
    byte[] name = bytes(member);
    assertEquals(sets.remove(find(keyspace), name, 0, name.length), find(keyspace));
    Double before = scores.remove(member);
    assertEquals(before != null, sets.found());
    if (before != null) {
      order.remove(new Scored(before, member));
    }
  }

  private void removeRange(Random random) {
    long count = 1 + random.nextInt(random.nextInt(20) == 0 ? order.size() : 1 + order.size() / 20);
    int rank = random.nextInt((int) (order.size() - count + 1));
    List<Scored> gone = order.stream().skip(rank).limit(count).toList();
    assertEquals(sets.removeRange(find(keyspace), rank, count), find(keyspace));
    gone.forEach(order::remove);
    gone.forEach(each -> scores.remove(each.member));
  }

  /** Scores of one kind in each run: all different, few, all equal, rising or falling. */
  private static double score(Random random, int kind, int step) {
    return switch (kind) {
      case 0 -> random.nextGaussian() * 1e6;
      case 1 -> random.nextInt(5) - 2;
      case 2 -> 0;
      case 3 -> step;
      case 4 -> -step * 0.5;
      default ->
          random.nextInt(9) == 0
              ? Double.POSITIVE_INFINITY
              : random.nextLong() >> random.nextInt(64);
    };
  }

  private static String member(Random random, int names) {
    int number = random.nextInt(names);
    String padding = number % 100 == 7 ? "x".repeat(2_000) : number % 10 == 3 ? "y".repeat(90) : "";
    return padding + number;
  }

  @AfterTry
  void isSound() {
    KeyspaceChecks.assertSound(keyspace);
  }

  @Property(tries = 150)
  void holdsWhatAModelHolds(@ForAll long seed) {
    clear();
    Random random = new Random(seed);
    int names = 1 << random.nextInt(13);
    int kind = random.nextInt(6);
    for (int phase = 0; phase < 4; phase++) {
      int removals = random.nextInt(100);
      for (int i = 0; i < names; i++) {
        if (random.nextInt(100) >= removals) {
          put(score(random, kind, i), member(random, names), random.nextLong());
        } else if (!order.isEmpty()) {
          remove(member(random, names));
        }
        if (!order.isEmpty() && random.nextInt(50) == 0) {
          removeRange(random);
        }
      }
      assertEquals(new ArrayList<>(order), all(keyspace));
      look(random, names, kind);
    }
    keyspace.remove(KEY, 0, KEY.length);
    keyspace.memory().freePages(Integer.MAX_VALUE, slot -> true);
    assertEquals(0, keyspace.memory().cellBytes(), "all memory is free again");
  }

  @Property(tries = 100)
  void aSetThatIsFilledAtOnceWorksLikeAnyOther(@ForAll long seed) {
    clear();
    Random random = new Random(seed);
    int names = 1 << random.nextInt(15);
    int kind = random.nextInt(6);
    MemberScores collected = new MemberScores(Math::max);
    for (int i = 0; i < names; i++) {
      String member = member(random, names);
      double score = score(random, kind, i) + 0.0;
      collected.add(score, bytes(member), 0, member.length());
      scores.merge(member, score, Math::max);
    }
    scores.forEach((member, score) -> order.add(new Scored(score, member)));
    long filled = sets.fill(sets.create(KEY, 0, KEY.length), collected, random.nextLong());
    assertEquals(find(keyspace), filled);
    assertEquals(new ArrayList<>(order), all(keyspace));
    look(random, names, kind);
    for (int i = 0; i < names / 4; i++) {
      put(score(random, kind, i) + 0.0, member(random, names), random.nextLong());
      remove(member(random, names));
    }
    assertEquals(new ArrayList<>(order), all(keyspace));
    while (!order.isEmpty()) {
      removeRange(random);
    }
    // The last range may be a whole set in pages, which are freed by the sweep.
    keyspace.memory().freePages(Integer.MAX_VALUE, slot -> true);
    assertEquals(0, keyspace.memory().cellBytes(), "all memory is free again");
  }

  /** Scripts in old log entries were stopped by this count; it is that of release 364e894f. */
  @Example
  void addingMembersCountsTheSameTrafficInEveryVersion() {
    long set = sets.create(KEY, 0, KEY.length);
    for (int i = 0; i < 3_000; i++) {
      byte[] name = bytes("member:" + i % 2_000);
      sets.find(set, name, 0, name.length);
      set = sets.putAfterFind(set, i % 2_500 % 2_000 + i / 2_500, name, 0, name.length, i);
    }
    assertEquals(8407635, keyspace.traffic().touched());
  }

  private void look(Random random, int names, int kind) {
    List<Scored> all = new ArrayList<>(order);
    for (int i = 0; i < 50 && !all.isEmpty(); i++) {
      long set = find(keyspace);
      String member = member(random, names);
      byte[] name = bytes(member);
      Double score = scores.get(member);
      assertEquals(score != null, sets.find(set, name, 0, name.length));
      assertEquals(score == null ? sets.score() : score, sets.score());
      double other = score == null ? score(random, kind, i) : score;
      int rank = order.headSet(new Scored(other, member)).size();
      assertEquals(rank, sets.rank(set, other, name, 0, name.length));
      int at = random.nextInt(all.size());
      sets.seek(set, at);
      assertEquals(all.get(at), scored(sets));
      List<Scored> back = new ArrayList<>();
      sets.visitBack(set, at, each -> back.add(scored(each)) && back.size() < 100);
      assertEquals(all.subList(Math.max(0, at - 99), at + 1).reversed(), back);
    }
  }

  @Property(tries = 30)
  void aSnapshotHoldsWhatWasThere(@ForAll long seed) {
    clear();
    Random random = new Random(seed);
    int names = 1 << random.nextInt(12);
    for (int i = 0; i <= names; i++) {
      put(score(random, 0, i), member(random, names), random.nextLong());
    }
    List<Scored> then = all(keyspace);
    Digest digest = keyspace.digest();
    try (SnapshotCursor snapshot = keyspace.views().snapshot();
        Keyspace loaded = new Keyspace(seed)) {
      ByteWriter block = new ByteWriter(1024);
      while (snapshot.next(block, 1 + random.nextInt(5_000))) {
        loaded.loader().load(block.toBytes());
        for (int i = 0; i < 10; i++) {
          put(score(random, 0, i), member(random, names), random.nextLong());
          removeRange(random);
        }
        if (order.isEmpty()) {
          put(1, "one", 1);
        }
      }
      loaded.loader().loadEnded();
      KeyspaceChecks.assertSound(loaded);
      KeyspaceChecks.assertSound(keyspace);
      assertEquals(then, all(loaded));
      assertEquals(digest, loaded.digest());
    }
  }

  @Property(tries = 50)
  void isCopiedAndScannedWhole(@ForAll long seed) {
    clear();
    Random random = new Random(seed);
    int names = 1 << random.nextInt(12);
    for (int i = 0; i <= names; i++) {
      put(score(random, 5, i), member(random, names), random.nextLong());
    }
    byte[] other = bytes(random.nextBoolean() ? "{key}other" : "other");
    keyspace.copies().copy(find(keyspace), other, 0, other.length, Keyspace.NO_EXPIRY, seed);
    keyspace.remove(KEY, 0, KEY.length);
    keyspace.memory().freePages(Integer.MAX_VALUE, slot -> true);
    keyspace.copies().rename(keyspace.find(other, 0, other.length, 0), KEY, 0, KEY.length, seed);
    assertEquals(new ArrayList<>(order), all(keyspace));
    look(random, names, 5);
    Set<Scored> seen = new HashSet<>();
    long cursor = 0;
    do {
      cursor = sets.scan(find(keyspace), cursor, 10, member -> seen.add(scored(member)) || true);
    } while (cursor != 0);
    assertEquals(order, seen);
  }
}
