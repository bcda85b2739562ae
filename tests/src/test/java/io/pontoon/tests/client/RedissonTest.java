package io.pontoon.tests.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.ForEachGroupCount;
import io.pontoon.tests.harness.Target;
import io.pontoon.tests.harness.TargetExtension;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.redisson.Redisson;
import org.redisson.api.RBitSet;
import org.redisson.api.RBlockingDeque;
import org.redisson.api.RGeo;
import org.redisson.api.RHyperLogLog;
import org.redisson.api.RLexSortedSet;
import org.redisson.api.RList;
import org.redisson.api.RMap;
import org.redisson.api.RScoredSortedSet;
import org.redisson.api.RSet;
import org.redisson.api.RStream;
import org.redisson.api.RedissonClient;
import org.redisson.api.geo.GeoSearchArgs;
import org.redisson.api.geo.GeoUnit;
import org.redisson.api.stream.StreamAddArgs;
import org.redisson.api.stream.StreamCreateGroupArgs;
import org.redisson.api.stream.StreamMessageId;
import org.redisson.api.stream.StreamReadGroupArgs;
import org.redisson.config.Config;

/** Redisson's collections. What it makes of scripts is in {@link ScriptedLibrariesTest}. */
@ForEachGroupCount
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
@Tag("long")
class RedissonTest {
  private RedissonClient redisson;

  @BeforeEach
  void connect(Target target) {
    Config config = new Config();
    config
        .useSingleServer()
        .setAddress("redis://127.0.0.1:" + target.port())
        .setTimeout((int) Await.PATIENCE.toMillis());
    redisson = Redisson.create(config);
  }

  @AfterEach
  void disconnect() {
    redisson.shutdown();
  }

  @Test
  void bucketsCountersAndBits() {
    redisson.getBucket("bucket").set("value", Duration.ofDays(1));
    assertEquals("value", redisson.getBucket("bucket").get());
    assertEquals(5, redisson.getAtomicLong("counter").addAndGet(5));
    RBitSet bits = redisson.getBitSet("bits");
    assertFalse(bits.set(7));
    assertEquals(1, bits.cardinality());
    RHyperLogLog<String> visitors = redisson.getHyperLogLog("visitors");
    visitors.addAll(List.of("a", "b", "a"));
    assertEquals(2, visitors.count());
  }

  @Test
  void maps() {
    RMap<String, Integer> map = redisson.getMap("map");
    map.putAll(Map.of("a", 1, "b", 2));
    assertTrue(map.fastPut("c", 3));
    assertEquals(1, map.fastRemove("b"));
    assertEquals(3, map.get("c"));
    assertEquals(Map.of("a", 1, "c", 3), map.readAllMap());
    assertEquals(Set.of(1, 3), new HashSet<>(map.values()));
  }

  @Test
  void listsAndQueues() throws InterruptedException {
    RList<String> list = redisson.getList("list");
    list.addAll(List.of("a", "b", "c"));
    list.fastSet(1, "x");
    assertTrue(list.remove("c"));
    assertEquals(List.of("a", "x"), list.readAll());
    RBlockingDeque<String> queue = redisson.getBlockingDeque("queue");
    queue.put("second");
    queue.addFirst("first");
    assertEquals("first", queue.take());
    assertEquals("second", queue.pollLastAndOfferFirstTo("list"));
  }

  @Test
  void sets() {
    RSet<Integer> set = redisson.getSet("set");
    Set<Integer> members = new HashSet<>();
    for (int i = 0; i < 1_000; i++) {
      members.add(i);
    }
    set.addAll(members);
    assertEquals(members, new HashSet<>(set));
    assertTrue(set.move("other", 7));
    assertFalse(set.contains(7));
    assertEquals(members, set.readUnion("other"));
  }

  @Test
  void sortedSetsAndPlaces() {
    RScoredSortedSet<String> scores = redisson.getScoredSortedSet("scores");
    scores.addAll(Map.of("a", 1.0, "b", 2.0));
    assertEquals(3.5, scores.addScore("a", 2.5));
    assertEquals(1, scores.rank("a"));
    assertEquals("b", scores.takeFirst());
    RLexSortedSet words = redisson.getLexSortedSet("words");
    words.addAll(List.of("c", "a", "b"));
    assertEquals(List.of("b", "c"), List.copyOf(words.rangeTail("a", false)));
    RGeo<String> places = redisson.getGeo("places");
    places.add(15.087269, 37.502669, "Catania");
    assertEquals(
        Map.of("Catania", 56.4413),
        places.searchWithDistance(GeoSearchArgs.from(15, 37).radius(100, GeoUnit.KILOMETERS)));
  }

  @Test
  void streams() {
    RStream<String, String> stream = redisson.getStream("stream");
    stream.createGroup(StreamCreateGroupArgs.name("group").makeStream());
    StreamMessageId id = stream.add(StreamAddArgs.entry("f", "v"));
    assertEquals(
        Map.of(id, Map.of("f", "v")),
        stream.readGroup("group", "one", StreamReadGroupArgs.neverDelivered()));
    assertEquals(1, stream.getPendingInfo("group").getTotal());
    assertEquals(id, stream.getInfo().getLastGeneratedId());
    assertEquals(1, stream.ack("group", id));
  }
}
