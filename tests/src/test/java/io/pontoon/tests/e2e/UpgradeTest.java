package io.pontoon.tests.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Bookkeepers;
import io.pontoon.tests.harness.Launcher;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.TestCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * From an earlier version to this one while clients work, back, and forward again. {@code
 * -Dpontoon.before=DIR} names a checkout of the earlier one, in which {@code mvn package} has run.
 * Several checkouts are separated by commas.
 */
@Tag("integration")
@Tag("long")
class UpgradeTest {
  static Stream<String> earlierBuilds() {
    return Stream.of(System.getProperty("pontoon.before", "").split(",", -1));
  }

  @ParameterizedTest
  @MethodSource("earlierBuilds")
  void nodesOfTwoVersionsAreOneCluster(String before) {
    assumeTrue(!before.isEmpty(), "needs an earlier build: run ops/long-tests upgrade");
    Path old = Path.of(before).toAbsolutePath().resolve("ops").resolve("pontoon");
    // The releases up to 350ef013 can crash when one of several lanes is delayed.
    try (TestCluster cluster = TestCluster.startBy(old, 3, 3, "--set", "lanes=1");
        Bookkeepers books = new Bookkeepers(cluster, 5)) {
      books.start(4).awaitProgress(500, Await.PATIENCE);
      restart(cluster, books, Places.launcher(), "node1", "node2");
      restart(cluster, books, Places.launcher(), "node3");
      restartRouter(cluster, books, Places.launcher());
      // The rollback, in the order of the manual.
      restartRouter(cluster, books, old);
      restart(cluster, books, old, "node1", "node2");
      restart(cluster, books, old, "node3");
      restart(cluster, books, Places.launcher(), "node3", "node1");
      restart(cluster, books, Places.launcher(), "node2");
      books.verify();
      notYet(cluster.clientPort("node1"), "the router is of the version before");
      restart(cluster, old, "node2");
      restart(cluster, Places.launcher(), TestCluster.router());
      notYet(cluster.port(), "node2 is of the version before");
      restart(cluster, Places.launcher(), "node2");
      Await.until(
          "the upgrade ends",
          Await.PATIENCE,
          () -> call(cluster, "UPGRADE", "FINISH").equals("OK"));
      assertEquals("1", call(cluster, "SADD", "set", "member"));
      assertEquals("OK", call(cluster, "ACL", "SETUSER", "ann"));
      cluster.change("rolling-restart");
      assertEquals("1", call(cluster, "ACL", "DELUSER", "ann"));
      assertEquals("1", call(cluster, "SCARD", "set"));
    }
  }

  @ParameterizedTest
  @MethodSource("earlierBuilds")
  void anOldLeaderDoesNotHideAHalfDoneUpgrade(String before) {
    assumeTrue(!before.isEmpty(), "needs an earlier build: run ops/long-tests upgrade");
    Path old = Path.of(before).toAbsolutePath().resolve("ops").resolve("pontoon");
    try (TestCluster cluster = TestCluster.startBy(old, 3, 1, "--set", "lanes=1");
        Launcher tools = new Launcher("upgrade")) {
      for (String member : List.of("node3", TestCluster.router())) {
        restart(cluster, Places.launcher(), member);
        Await.until(
            "the failover is accepted",
            Await.PATIENCE,
            () -> call(cluster, "FAILOVER", "TO", "1").equals("OK"));
        Await.until(
            "an old leader",
            Await.PATIENCE,
            () -> call(cluster, "LEADER").equals("Current leader: node1"));
        String server = "127.0.0.1:" + cluster.port();
        String status = tools.run("upgrade", "status", "--server", server).text();
        assertTrue(status.contains("runs an older version"), status);
        assertEquals(1, tools.run("upgrade", "finish", "--server", server).exit());
      }
      notYet(cluster.port(), "two nodes are of the version before");
      assertTrue(call(cluster, "MEMORY", "DOCTOR").contains("MixedVersions"));
    }
  }

  private static void restart(
      TestCluster cluster, Bookkeepers books, Path program, String... members) {
    restart(cluster, program, members);
    books.awaitProgress(200, Await.PATIENCE);
  }

  private static void restartRouter(TestCluster cluster, Bookkeepers books, Path program) {
    books.disconnectedDuring(() -> {
      restart(cluster, program, TestCluster.router());
      cluster.awaitWritable();
    });
    books.awaitProgress(200, Await.PATIENCE);
  }

  private static void restart(TestCluster cluster, Path program, String... members) {
    cluster.by(program);
    for (String member : members) {
      cluster.change("restart", member);
    }
  }

  /** Asks a member of this version: one of the version before sees nothing to finish. */
  private static void notYet(int port, String why) {
    try (RespConnection connection = RespConnection.open(port)) {
      String refused = connection.call("UPGRADE", "FINISH").text();
      assertTrue(refused.startsWith("ERR"), () -> why + ": " + refused);
    }
  }

  private static String call(TestCluster cluster, String... words) {
    try (RespConnection connection = cluster.connect()) {
      return connection.call(words).text();
    }
  }
}
