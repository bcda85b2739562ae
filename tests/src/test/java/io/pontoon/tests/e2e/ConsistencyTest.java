package io.pontoon.tests.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Retry;
import io.pontoon.tests.harness.TargetExtension;
import io.pontoon.tests.harness.TestCluster;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Consistency levels as a client of real processes asks for them. */
@Tag("integration")
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
class ConsistencyTest {
  private static final List<String> LEVELS = List.of("STRONG", "QUORUM", "ALL", "SESSION", "ANY");
  private static final String UNMET = "CLUSTERDOWN ALL cannot be met: ";

  /** A read at ALL is refused at once while a busy machine delays a voter's heartbeats. */
  private static String say(RespConnection connection, String words) {
    return Retry.call(
            words, reply -> reply.text().startsWith(UNMET), () -> connection.call(words.split(" ")))
        .text();
  }

  private static String sayOnce(RespConnection connection, String words) {
    return connection.call(words.split(" ")).text();
  }

  @Test
  void eachConnectionKeepsItsLevelAndEachCommandMayBringItsOwn(TestCluster cluster) {
    try (RespConnection one = cluster.connect();
        RespConnection other = cluster.connect()) {
      assertEquals("OK", say(one, "CONSISTENCY session"));
      assertTrue(say(one, "CONSISTENCY").startsWith("SESSION: "));
      assertTrue(say(other, "CONSISTENCY").startsWith("STRONG: "));
      assertEquals("OK", say(one, "SET own 1"));
      for (String level : LEVELS) {
        assertEquals("1", say(one, "CONSISTENCY " + level + " GET own"), level);
        assertEquals("1", say(one, "GET own " + level), level);
        String read = say(one, "CLIENT INFO");
        assertTrue(read.contains(" read-level=" + level + " "), read);
      }
      assertTrue(say(one, "CONSISTENCY").startsWith("SESSION: "));
      assertEquals("OK", say(one, "CONSISTENCY ONE MAXLAG 250"));
      assertTrue(say(one, "CONSISTENCY").startsWith("ANY MAXLAG 250: "));
      assertEquals("RESET", say(one, "RESET"));
      assertTrue(say(one, "CONSISTENCY").startsWith("STRONG: "));
    }
  }

  @Test
  void whatMakesNoSenseIsRefusedInSoManyWords(TestCluster cluster) {
    Map<String, String> answers =
        Map.of(
            "CONSISTENCY EVENTUAL", "ERR unknown consistency level 'EVENTUAL'",
            "CONSISTENCY QUORUM MAXLAG 5", "ERR MAXLAG is only valid with ANY",
            "CONSISTENCY ANY MAXLAG", "ERR MAXLAG needs a number",
            "CONSISTENCY ANY MAXLAG -1", "ERR MAXLAG is negative",
            "CONSISTENCY ANY MAXLAG 1e3", "ERR MAXLAG is not an integer",
            "CONSISTENCY ANY MAXLAG 99999999999999999999", "ERR MAXLAG is not an integer",
            "CONSISTENCY SESSION pt1.AAAA", "ERR session token is damaged",
            "CONSISTENCY ANY SET k v", "ERR ANY is for reads: 'set' writes",
            "GET k LOUD", "ERR wrong number of arguments for 'get' command",
            "WAIT 1 -1", "ERR timeout is negative");
    try (RespConnection connection = cluster.connect()) {
      answers.forEach((asked, answer) -> {
        String said = say(connection, asked);
        assertTrue(said.startsWith(answer), asked + " → " + said);
      });
      assertTrue(connection.call("GET", "k").isNil(), "nothing was written");
    }
  }

  /** In a pipeline a read sees all writes before it, and none behind it. */
  @Test
  void aPipelineIsCarriedOutInOrder(TestCluster cluster) {
    for (String level : List.of("STRONG", "QUORUM", "ALL", "SESSION")) {
      try (RespConnection connection = cluster.connect()) {
        String key = "order" + level;
        say(connection, "SET " + key + " 0");
        say(connection, "CONSISTENCY " + level);
        for (int i = 1; i <= 100; i++) {
          connection.send("GET", key);
          connection.send("SET", key, "" + i);
          connection.send("GET", key);
          connection.send("MGET", key, "elsewhere");
        }
        for (int i = 1; i <= 100; i++) {
          assertShows("" + (i - 1), connection.read(), level);
          assertEquals("OK", connection.read().text());
          assertShows("" + i, connection.read(), level);
          assertShows("" + i, connection.read(), level);
        }
      }
    }
  }

  /** The value, alone or as the first of several; or the refusal that only ALL may come to. */
  private static void assertShows(String value, Reply reply, String level) {
    if (level.equals("ALL") && reply.isError()) {
      assertTrue(reply.text().startsWith(UNMET), reply.text());
    } else {
      Reply first = reply.parts() == null ? reply : reply.parts().getFirst();
      assertEquals(value, first.text(), level);
    }
  }

  /** The doors of the nodes are routers of their own. */
  @Test
  void aTokenCarriesASessionToAnotherRouter(TestCluster cluster) {
    try (RespConnection one = cluster.connect()) {
      for (int i = 1; i <= 100; i++) {
        for (String node : cluster.nodes()) {
          one.send("SET", "carried", i + node);
          one.send("CONSISTENCY", "TOKEN");
          assertEquals("OK", one.read().text());
          String token = one.read().text();
          try (RespConnection other = RespConnection.open(cluster.clientPort(node))) {
            assertEquals("OK", other.call("CONSISTENCY", "SESSION", token).text());
            assertEquals(i + node, other.call("GET", "carried").text());
          }
        }
      }
    }
  }

  @Test
  void aReplyTellsWhereItComesFromWhenAsked(TestCluster cluster) {
    try (RespConnection connection = cluster.connect()) {
      say(connection, "SET traced here");
      connection.send("HELLO", "3");
      connection.readRaw();
      assertEquals("OK", say(connection, "CONSISTENCY TRACE ON"));
      connection.send("GET", "traced");
      String head = connection.readHead();
      assertEquals("|5", head.strip());
      for (String word : List.of("level", "node", "role", "index", "cached")) {
        assertEquals(word, connection.read().text());
        connection.readRaw();
      }
      assertEquals("here", connection.read().text());
    }
  }

  @Test
  void whileAVoterIsDownOnlyAllIsRefused(TestCluster cluster) {
    try (RespConnection connection = cluster.connect()) {
      assertEquals("OK", say(connection, "SET kept 1"));
      assertEquals(3, connection.call("WAIT", "3", "300000").number());
      assertEquals("1", say(connection, "GET kept ALL"));
      cluster.kill("node3");
      Await.until(
          "ALL names who is missing",
          Await.PATIENCE,
          () -> sayOnce(connection, "GET kept ALL").startsWith(UNMET + "node 3"));
      for (String level : List.of("STRONG", "QUORUM", "SESSION", "ANY")) {
        assertEquals("1", say(connection, "GET kept " + level), level);
      }
      assertEquals("OK", say(connection, "SET kept 2"));
      assertEquals(2, connection.call("WAIT", "3", "200").number());
      Reply aof = connection.call("WAITAOF", "1", "1", "0");
      assertEquals(List.of(1L, 1L), aof.parts().stream().map(Reply::number).toList());
      cluster.restart("node3");
      Await.until(
          "all voters have it",
          Await.PATIENCE,
          () -> sayOnce(connection, "GET kept ALL").equals("2"));
      assertEquals(3, connection.call("WAIT", "3", "300000").number());
    }
  }

  @Test
  void waitDoesNotBlockInsideATransaction(TestCluster cluster) {
    try (RespConnection connection = cluster.connect()) {
      for (String words : List.of("MULTI", "SET waited 1", "WAIT 9 0", "WAITAOF 1 9 0")) {
        say(connection, words);
      }
      List<Reply> replies = connection.call("EXEC").parts();
      assertTrue(List.of(2L, 3L).contains(replies.get(1).number()), replies::toString);
      assertEquals(2, replies.get(2).parts().size());
    }
  }

  @Test
  void aClientInWaitIsBlockedUntilItIsUnblockedOrLeaves(TestCluster cluster) {
    try (RespConnection admin = cluster.connect()) {
      String list;
      try (RespConnection waiter = cluster.connect()) {
        String id = say(waiter, "CLIENT ID");
        list = "CLIENT LIST ID " + id;
        say(waiter, "SET waited 1");
        // This timeout overflows in nanoseconds.
        blockIn(waiter, "WAIT 9 10000000000000", admin, list);
        awaitBlockedClients(admin, 1);
        // A change of users checks the rights of every blocked client.
        assertEquals("OK", say(admin, "ACL SETUSER waited"));
        assertEquals("1", say(admin, "ACL DELUSER waited"));
        assertEquals("1", say(admin, "CLIENT UNBLOCK " + id));
        assertTrue(List.of(2L, 3L).contains(waiter.read().number()));
        blockIn(waiter, "WAITAOF 1 9 0", admin, list);
        assertEquals("1", say(admin, "CLIENT UNBLOCK " + id + " ERROR"));
        assertTrue(waiter.read().text().startsWith("UNBLOCKED"));
        blockIn(waiter, "WAIT 9 0", admin, list);
      }
      Await.until("the client is gone", Await.PATIENCE, () -> say(admin, list).isEmpty());
      awaitBlockedClients(admin, 0);
    }
  }

  private static void awaitBlockedClients(RespConnection admin, int count) {
    String field = "blocked_clients:" + count + "\r\n";
    Await.until(field, Await.PATIENCE, () -> say(admin, "INFO clients").contains(field));
  }

  private static void blockIn(
      RespConnection waiter, String words, RespConnection admin, String list) {
    waiter.send(RespConnection.encode(List.of(words.split(" "))));
    Await.until(words + " blocks", Await.PATIENCE, () -> say(admin, list).contains(" flags=b "));
  }

  @Test
  void whatIsKeptNearIsNoOlderThanItsBoundAndForgottenWhenWritten(TestCluster cluster) {
    try (RespConnection connection = cluster.connect()) {
      say(connection, "SET near 1");
      say(connection, "CONSISTENCY ANY MAXLAG 60000");
      say(connection, "CONSISTENCY STRONG GET near");
      Await.until(
          "an answer from the near cache",
          Await.PATIENCE,
          () -> {
            connection.call("GET", "near");
            return say(connection, "CLIENT INFO").contains(" read-role=cache ");
          });
      say(connection, "SET near 2");
      assertEquals("2", say(connection, "CONSISTENCY STRONG GET near"));
      assertEquals("2", say(connection, "CONSISTENCY ANY MAXLAG 0 GET near"));
      String reads = new String(say(connection, "INFO reads").getBytes(StandardCharsets.UTF_8));
      assertTrue(reads.contains("near_cache_hits:"), reads);
    }
  }
}
