package io.pontoon.tests.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All processes die under load while slots move, and only some of the disks are found again. */
@Tag("integration")
class RecoverTest {
  private static final int CLIENTS = 4;
  private static final int COUNTERS = 6;
  private static final int OLD_KEYS = 2_000;

  private final AtomicLongArray acknowledged = new AtomicLongArray(CLIENTS);

  @Test
  void survivorsBecomeANewCluster() throws Exception {
    try (TestCluster lost =
        TestCluster.start(
            3, 3, "--set", "snapshot.after-bytes=1mb", "--set", "router.deadline=60s")) {
      Processes.Ended running = recover(lost, "none.rdb", List.of("node1"));
      assertEquals(10, running.exit(), running.text());
      workAndDie(lost);
      Map<Path, Integer> before = contents(lost.dir().resolve("node3/data"));

      Processes.Ended two = recover(lost, "two.rdb", List.of("node2", "node3"));
      assertEquals(0, two.exit(), two.text());
      assertFalse(two.out().contains("may be lost"), two.text());

      Processes.Ended unconfirmed = recover(lost, "one.rdb", List.of("node3"));
      assertEquals(1, unconfirmed.exit(), unconfirmed.text());
      assertTrue(unconfirmed.out().contains("may be lost"), unconfirmed.text());
      assertFalse(Files.exists(lost.dir().resolve("one.rdb")));
      Processes.Ended one = recover(lost, "one.rdb", List.of("node3"), "--accept-loss", "pontoon");
      assertEquals(0, one.exit(), one.text());
      assertEquals(before, contents(lost.dir().resolve("node3/data")));

      try (TestCluster fresh = TestCluster.start(1, 2, "--set", "cluster.name=second");
          RespConnection client = fresh.connect()) {
        assertEquals(OLD_KEYS, restore(lost.dir().resolve("two.rdb"), fresh, client));
        for (int i = 0; i < CLIENTS; i++) {
          List<Long> counters = counters(client, i);
          assertEquals(1, Set.copyOf(counters).size(), () -> "half a transaction: " + counters);
          long more = counters.getFirst() - acknowledged.get(i);
          assertTrue(more == 0 || more == 1, () -> counters + " after " + acknowledged);
        }
        // node3 may have logged that a slot left one group, but not that it reached the other.
        int oldKeys = restore(lost.dir().resolve("one.rdb"), fresh, client);
        assertTrue(oldKeys == OLD_KEYS || one.out().contains("slots are lost"), one::text);
        assertTrue(
            counters(client, 0).getFirst() < acknowledged.get(0),
            "node3 had missed the last writes");
      }
    }
  }

  /** Node 3 dies first, so its logs are not the newest. */
  private void workAndDie(TestCluster cluster) throws InterruptedException {
    try (RespConnection client = cluster.connect()) {
      for (int i = 0; i < OLD_KEYS; i++) {
        client.send("RPUSH", "old:" + i, "x".repeat(2_000));
      }
      for (int i = 0; i < OLD_KEYS; i++) {
        assertEquals(1, client.read().number());
      }
      assertEquals("OK", client.call("SHARDS", "ADD", "1").text());
    }
    List<Thread> clients =
        IntStream.range(0, CLIENTS)
            .mapToObj(i -> Thread.ofPlatform().start(() -> count(cluster, i)))
            .toList();
    awaitProgress();
    cluster.kill("node3");
    awaitProgress();
    List.of("node1", "node2", TestCluster.router()).forEach(cluster::kill);
    for (Thread client : clients) {
      client.join();
    }
  }

  private void awaitProgress() {
    long wanted = acknowledged.get(0) + 200;
    Await.until("transactions go on", Await.PATIENCE, () -> acknowledged.get(0) >= wanted);
  }

  /** Raises counters in several groups at once, until the cluster is gone. */
  private void count(TestCluster cluster, int id) {
    try (RespConnection client = cluster.connect()) {
      while (true) {
        client.call("MULTI");
        for (int i = 0; i < COUNTERS; i++) {
          client.call("INCR", "counter:" + id + ":" + i);
        }
        if (client.call("EXEC").isError()) {
          return;
        }
        acknowledged.incrementAndGet(id);
      }
    } catch (UncheckedIOException gone) {
      // as intended
    }
  }

  private static List<Long> counters(RespConnection client, int id) {
    return IntStream.range(0, COUNTERS)
        .mapToObj(i -> client.call("INCRBY", "counter:" + id + ":" + i, "0").number())
        .toList();
  }

  private static Processes.Ended recover(
      TestCluster cluster, String file, List<String> nodes, String... more) {
    List<String> words =
        new ArrayList<>(List.of("recover", cluster.dir().resolve(file).toString()));
    nodes.forEach(node -> words.add("--data=" + cluster.dir().resolve(node).resolve("data")));
    words.addAll(List.of(more));
    return cluster.pontoon(words.toArray(String[]::new));
  }

  /** Returns how many of the old keys were restored. */
  private static int restore(Path file, TestCluster into, RespConnection client) {
    client.call("FLUSHALL");
    Processes.Ended ended =
        into.pontoon("restore", file.toString(), "--to", "127.0.0.1:" + into.port());
    assertEquals(0, ended.exit(), ended.text());
    return client.call("KEYS", "old:*").texts().size();
  }

  private static Map<Path, Integer> contents(Path directory) throws IOException {
    Map<Path, Integer> hashes = new TreeMap<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        hashes.put(file, Arrays.hashCode(Files.readAllBytes(file)));
      }
    }
    return hashes;
  }
}
