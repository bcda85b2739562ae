package io.pontoon.tests.tiering;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.tls.Tls;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.process.Components;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Places;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose {@code tiering.dir} is on a small volume of its own. */
@Tag("integration")
@Tag("long")
@NullMarked
final class ColdVolumeTest {
  private static final int VOLUME_MEGABYTES = 192;
  private static final String VALUE = "v".repeat(10_000);
  private static final String REWRITE =
      """
      redis.call('del', KEYS[1])
      for i = 1, 6 * ARGV[1] do
        local key = KEYS[1] .. math.random(0, ARGV[1] - 1)
        redis.call('hset', key, 'n', i)
        redis.call('hdel', key, 'n')
      end
      return 'done'
      """;

  @Test
  void aScriptRewritesAllValuesManyTimesWhenItIsFull(@TempDir Path parent) throws Exception {
    int port = Places.freePort();
    try (Volume volume = Volume.mount(parent.resolve("cold"), VOLUME_MEGABYTES);
        AutoCloseable _ = Components.node(config(parent, volume, port), Tls.NONE, _ -> {});
        RespConnection client = RespConnection.open(port)) {
      Await.until("a write", Await.PATIENCE, () -> !client.call("SET", "first", "1").isError());
      int count = 0;
      while (!client.call("HSET", "{q}" + count, "v", VALUE).isError()) {
        count++;
      }
      assertTrue(count > 4_000, count + " values");

      assertEquals("done", client.call("EVAL", REWRITE, "1", "{q}", "" + count).text());
      assertFalse(client.call("FLUSHALL").isError());
      Await.until("room", Await.PATIENCE, () -> !client.call("SET", "last", "1").isError());
    }
  }

  private static NodeConfig config(Path parent, Volume volume, int clientPort) throws Exception {
    int port = Places.freePort();
    return NodeConfig.read(
        null,
        Map.of(),
        Map.of(
            "cluster.nodes",
            "1@127.0.0.1:" + port,
            "node.port",
            Integer.toString(port),
            "client.port",
            Integer.toString(clientPort),
            "lanes",
            "1",
            "data-dir",
            parent + "/data",
            "memory.max",
            "16mb",
            "tiering.data-max",
            "160mb",
            "tiering.dir",
            volume.directory().toString()));
  }
}
