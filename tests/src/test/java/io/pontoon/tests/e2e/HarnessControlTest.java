package io.pontoon.tests.e2e;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.DevServer;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.RedisServer;
import io.pontoon.tests.harness.TestCluster;
import io.pontoon.tests.harness.Workload;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The suites must be able to fail: a redis-server that keeps nothing loses writes when it is
 * killed, and the judgement must say so.
 */
@Tag("integration")
@Tag("long")
class HarnessControlTest {
  private static final Duration PROGRESS = Await.PATIENCE;

  @Test
  void anUnharmedRedisIsRight() {
    try (RedisServer redis = new RedisServer();
        Workload workload = new Workload(redis, 1).start(4)) {
      workload.awaitProgress(5_000, PROGRESS);
      workload.verify();
    }
  }

  @Test
  void aRedisThatKeepsNothingIsFoundToLoseAcknowledgedWrites() {
    try (RedisServer redis = new RedisServer("--appendonly", "no");
        Workload workload = new Workload(redis, 2).start(4)) {
      workload.awaitProgress(1_000, PROGRESS);
      redis.kill();
      redis.start();
      workload.awaitProgress(1_000, PROGRESS);
      AssertionError found = assertThrows(AssertionError.class, workload::verify);
      assertTrue(
          found.getMessage().contains("lost") || found.getMessage().contains("no order explains"),
          found::getMessage);
    }
  }

  @Test
  void aRedisThatSyncsEachWriteLosesNothing() {
    try (RedisServer redis = new RedisServer("--appendonly", "yes", "--appendfsync", "always");
        Workload workload = new Workload(redis, 3).expectRefusal("LOADING").start(4)) {
      workload.awaitProgress(1_000, PROGRESS);
      redis.kill();
      redis.start();
      workload.awaitProgress(1_000, PROGRESS);
      workload.verify();
    }
  }

  @Test
  void aNodeThatDiesUnaskedFailsTheTestAndOneThatIsKilledDoesNot() {
    try (TestCluster cluster = TestCluster.start(1, 1)) {
      cluster.kill("node1");
      cluster.heal();
      crash(cluster.pid("node1"));
      AssertionError found = assertThrows(AssertionError.class, cluster::heal);
      assertTrue(found.getMessage().startsWith("node1 has died unasked"), found::getMessage);
      crash(cluster.pid(TestCluster.router()));
      assertThrows(AssertionError.class, cluster::close);
    }
  }

  @Test
  void aServerOfOneTestThatDiesUnaskedFailsIt() {
    DevServer server = new DevServer(1);
    server.restart();
    crash(server.pid());
    assertThrows(AssertionError.class, server::close);
  }

  /** Kills a process behind the harness's back. */
  private static void crash(long pid) {
    ProcessHandle.of(pid).orElseThrow().destroyForcibly();
    Await.until("it is gone", Await.PATIENCE, () -> !Processes.alive(pid));
  }

  @Test
  void nothingOutlivesTheHarness() {
    RedisServer redis = new RedisServer();
    long pid = redis.pid();
    redis.close();
    assertFalse(Processes.alive(pid));
  }
}
