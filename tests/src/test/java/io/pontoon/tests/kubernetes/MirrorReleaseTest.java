package io.pontoon.tests.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.RedisServer;
import io.pontoon.tests.harness.SeaweedServer;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A real Redis follows the mirror that the README's commands add to a release. */
@Tag("kubernetes")
@ResourceLock(Release.CLUSTER)
final class MirrorReleaseTest {
  private static final int KEYS = 200;

  /** One node is enough here, and leaves a small cluster room for the other pods. */
  private static final String ONE_NODE =
      "--wait --set nodes.replicas=1 --set nodes.founders=1 --set routers.replicas=1";

  @Test
  void redisFollowsTheMirrorThroughItsRestartAndIsPromoted(@TempDir Path directory)
      throws IOException {
    ArchivedRelease.run(directory, "mirror", MirrorReleaseTest::follow);
  }

  private static void follow(Release release, SeaweedServer store) throws IOException {
    release.install(ONE_NODE + " --set mirror.service.type=NodePort");
    Await.until("the cluster takes writes", Release.PATIENCE, release::takesWrites);
    write(release, "in the base");
    ArchivedRelease.startArchiver(release, store);
    release.type(ArchivedRelease.commands("Mirror", 0, store).replace("valkey-9.1", "redis-7.0"));
    String password = release.type("cat mirror.password").strip();
    String port =
        release.type("kubectl get svc pontoon-mirror -o 'jsonpath={.spec.ports[0].nodePort}'");
    // A connection from the loopback address, to which the server binds, could not reach a node.
    try (RedisServer redis = RedisServer.installed("--bind-source-addr", "");
        RespConnection follower = redis.connect()) {
      follower.ask("CONFIG", "SET", "masterauth", password);
      follower.ask("REPLICAOF", release.host(), port.strip());
      awaitFollowed(redis, follower, "in the base");
      write(release, "in the stream");
      awaitFollowed(redis, follower, "in the stream");

      release.delete(release.pods("mirror").getFirst(), 1);
      release.type("kubectl rollout status deployment/pontoon-mirror");
      write(release, "after the restart");
      awaitFollowed(redis, follower, "after the restart");

      follower.ask("REPLICAOF", "NO", "ONE");
      try (RespConnection source = ArchivedRelease.connect(release)) {
        assertEquals(source.ask("DBSIZE").number(), follower.ask("DBSIZE").number());
        assertEquals(
            source.ask("LRANGE", "list", "0", "-1").texts(),
            follower.ask("LRANGE", "list", "0", "-1").texts());
      }
      assertEquals("value 7", follower.ask("GET", "in the base:7").text());
      assertTrue(follower.ask("TTL", "in the stream:7").number() > 0);
      assertEquals(3 * KEYS + 1, follower.ask("RPUSH", "list", "promoted").number());
    }
  }

  private static void write(Release release, String phase) {
    try (RespConnection client = ArchivedRelease.connect(release)) {
      for (int i = 0; i < KEYS; i++) {
        client.ask("SET", phase + ":" + i, "value " + i, "EX", "86400");
        client.ask("RPUSH", "list", phase + " " + i);
      }
      client.ask("SET", "marker", phase);
    }
  }

  private static void awaitFollowed(RedisServer redis, RespConnection follower, String phase) {
    Await.until(
        () -> "Redis has the writes " + phase + "; it said: " + redis.logs(),
        Release.PATIENCE,
        () -> phase.equals(follower.call("GET", "marker").text()));
  }
}
