package io.pontoon.tests.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Target;
import io.pontoon.tests.harness.TargetExtension;
import io.pontoon.tests.harness.TestCluster;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Subscribers and caches on real processes: while nodes and routers are killed, and when a client
 * does not read.
 */
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
class SubscribersTest {
  private static final int MESSAGES = 300;

  @AfterEach
  void defaults(Target target) {
    try (RespConnection client = target.connect()) {
      client.call(
          "CONFIG",
          "SET",
          "notify-keyspace-events",
          "",
          "client-output-buffer-limit",
          "pubsub 32mb 8mb 60",
          "tracking-table-max-keys",
          "1000000");
      Await.until(
          "nobody is subscribed",
          Await.PATIENCE,
          () -> client.call("PUBSUB", "CHANNELS").parts().isEmpty());
    }
  }

  @Test
  @Tag("long")
  void nothingIsMissedWhileEachNodeIsKilledAndTheChannelsMove() {
    try (TestCluster cluster =
            TestCluster.start(
                3,
                2,
                "--set",
                "router.deadline=60s",
                "--set",
                "rebalance.slots-per-second=400",
                "--set",
                "rebalance.slots-per-group=32",
                "--set",
                "rebalance.slots=64",
                "--set",
                "rebalance.group-lingers=12s");
        RespConnection writer = cluster.connect();
        RespConnection messages = cluster.connect();
        RespConnection events = cluster.connect();
        RespConnection cache = cluster.connect()) {
      writer.call("CONFIG", "SET", "notify-keyspace-events", "El");
      messages.call("SUBSCRIBE", "news");
      events.call("SUBSCRIBE", "__keyevent@0__:rpush");
      cache.call("HELLO", "3");
      cache.call("CLIENT", "TRACKING", "ON");
      for (String[] change :
          new String[][] {
            {"SHARDS", "ADD", "1"}, {"SHARDS", "REMOVE", "1"}, {"SHARDS", "REMOVE", "2"}
          }) {
        Reply reply = writer.call(change);
        assertFalse(reply.isError(), reply::toString);
      }
      for (String node : cluster.nodes()) {
        round(writer, messages, events, cache, () -> cluster.kill(node));
        cluster.restart(node);
      }
      Await.until(
          "the first groups are gone",
          Await.PATIENCE.multipliedBy(3),
          () -> {
            round(writer, messages, events, cache, () -> {});
            return writer.call("INFO", "cluster").text().contains("pontoon_groups:1");
          });
      round(writer, messages, events, cache, () -> {});
    }
  }

  /** {@code fault} strikes in the middle of a pipeline. */
  private static void round(
      RespConnection writer,
      RespConnection messages,
      RespConnection events,
      RespConnection cache,
      Runnable fault) {
    List<String> keys = IntStream.range(0, MESSAGES).mapToObj(i -> "list" + i).toList();
    keys.forEach(key -> assertEquals(':', cache.call("LLEN", key).type()));
    for (String key : keys) {
      writer.send("RPUSH", key, "x");
      writer.send("PUBLISH", "news", key);
    }
    Set<String> pushed = new HashSet<>();
    Set<String> invalidated = new HashSet<>();
    for (String key : keys) {
      assertEquals(':', writer.read().type());
      assertEquals(1, writer.read().number());
      assertEquals(key, messages.read().texts().getLast());
      pushed.add(events.read().texts().getLast());
      invalidated.addAll(cache.read().parts().getLast().texts());
      if (key.equals("list10")) {
        fault.run();
      }
    }
    assertEquals(Set.copyOf(keys), pushed);
    assertEquals(Set.copyOf(keys), invalidated);
  }

  @Test
  @Tag("long")
  void theSubscribersOfARouterThatStandsStillAreGivenUpAndThenDisconnected(TestCluster cluster) {
    try (RespConnection subscriber = cluster.connect();
        RespConnection other = RespConnection.open(cluster.clientPort("node1"))) {
      subscriber.call("SUBSCRIBE", "news");
      // A node's port lists only its own subscribers, but PUBLISH counts those of the cluster.
      assertEquals(1, other.call("PUBLISH", "news", "m").number());
      subscriber.read();
      cluster.pause(TestCluster.router());
      Await.until(
          "it counts no more",
          Await.PATIENCE,
          () -> other.call("PUBLISH", "news", "m").number() == 0);
      cluster.resume(TestCluster.router());
      String message = "*3\r\n$7\r\nmessage\r\n$4\r\nnews\r\n$1\r\nm\r\n";
      assertEquals("", subscriber.readToEnd().replace(message, ""));
    }
  }

  @Test
  void aSubscriberThatDoesNotReadIsDisconnectedAndTheOthersGetAll(Target target) {
    try (RespConnection publisher = target.connect();
        RespConnection deaf = target.connect();
        RespConnection reading = target.connect()) {
      publisher.call("CONFIG", "SET", "client-output-buffer-limit", "pubsub 1mb 0 0");
      deaf.call("SUBSCRIBE", "news");
      reading.call("SUBSCRIBE", "news");
      String message = "m".repeat(256 << 10);
      Await.until(
          "one is left",
          Await.PATIENCE,
          () -> {
            long receivers = publisher.call("PUBLISH", "news", message).number();
            assertEquals(message, reading.read().texts().getLast());
            return receivers == 1;
          });
    }
  }

  @Test
  void aKeyThatExpiresIsToldToSubscribersAndCaches(Target target) {
    try (RespConnection client = target.connect();
        RespConnection events = target.connect()) {
      client.call("CONFIG", "SET", "notify-keyspace-events", "Ex");
      events.call("SUBSCRIBE", "__keyevent@0__:expired");
      client.call("HELLO", "3");
      client.call("CLIENT", "TRACKING", "ON", "BCAST", "NOLOOP", "PREFIX", "brief");
      client.send("SET", "brief", "1", "PX", "20");
      assertEquals(
          Set.of("+OK", ">[$invalidate, *[$brief]]"),
          Set.of(client.read().toString(), client.read().toString()));
      assertEquals("brief", events.read().texts().getLast());
    }
  }

  @Test
  void messagesDoNotWaitForABlockedCommand(Target target) {
    try (RespConnection publisher = target.connect();
        RespConnection subscriber = target.connect()) {
      subscriber.call("HELLO", "3");
      subscriber.call("SUBSCRIBE", "news");
      subscriber.send("BLPOP", "never", "0");
      publisher.call("PUBLISH", "news", "1");
      assertEquals(List.of("message", "news", "1"), subscriber.read().texts());
    }
  }

  @Test
  void aKeyThatTheTrackingTableHasNoRoomForIsInvalidated(Target target) {
    try (RespConnection client = target.connect()) {
      client.call("CONFIG", "SET", "tracking-table-max-keys", "1");
      client.call("HELLO", "3");
      client.call("CLIENT", "TRACKING", "ON");
      client.call("MGET", "a", "b");
      assertEquals("invalidate", client.read().texts().getFirst());
    }
  }

  @Test
  void itsOwnMessagesComeBehindTheReplyToExec(Target target) {
    try (RespConnection client = target.connect()) {
      for (String line :
          List.of("HELLO 3", "SUBSCRIBE news", "MULTI", "PUBLISH news 1", "PUBLISH news 2")) {
        client.call(line.split(" "));
      }
      assertEquals(List.of("1", "1"), client.call("EXEC").texts());
      assertEquals("1", client.read().texts().getLast());
      assertEquals("2", client.read().texts().getLast());
    }
  }
}
