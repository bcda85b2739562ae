package io.pontoon.tests.tiering;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.TestCluster;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One write copies more than the container of a node without tiering can hold. */
@Tag("integration")
@Tag("long")
@NullMarked
final class CopiesInContainerTest {
  private static final String NODE = "node1";
  private static final int CONTAINER_MEGABYTES = 512;
  private static final int HEAP_MEGABYTES = 128;
  private static final String VALUE = "v".repeat(100_000);
  private static final String COPIES =
      "for i = 1, ARGV[1] do redis.call('copy', KEYS[1], KEYS[1] .. ARGV[2] .. i) end";

  @Test
  void itIsRefusedButOneThatOnlyExceedsMemoryMaxIsNot() throws IOException {
    try (Confinement limit =
            new Confinement(NODE, CONTAINER_MEGABYTES, HEAP_MEGABYTES, CONTAINER_MEGABYTES);
        TestCluster cluster =
            TestCluster.configured(1, 1, "--set=memory.max=64mb", "--set=router.deadline=1m")) {
      limit.watch(cluster.dir().resolve(NODE).resolve("pid"));
      cluster.restart(NODE, limit::command);
      cluster.heal();
      try (RespConnection client = RespConnection.open(cluster.port())) {
        IntStream.range(0, 200).forEach(_ -> client.call("RPUSH", "{q}", VALUE));
        long keys = client.call("DBSIZE").number();

        client.call("MULTI");
        IntStream.range(0, 40).forEach(i -> client.call("COPY", "{q}", "{q}" + i));
        assertRefused(client.call("EXEC").text());
        assertRefused(client.call("EVAL", COPIES, "1", "{q}", "40", "script").text());
        client.call("MULTI");
        IntStream.range(0, 10).forEach(i -> client.call("EVAL", COPIES, "1", "{q}", "4", i + ":"));
        Reply block = client.call("EXEC");
        // A block that the router plans gives each script its own error.
        (block.isError() ? List.of(block) : block.parts())
            .forEach(each -> assertRefused(each.text()));
        assertEquals(keys, client.call("DBSIZE").number());

        assertFalse(client.call("EVAL", COPIES, "1", "{q}", "4", "fits").isError());
      }
      limit.check();
    }
  }

  private static void assertRefused(String reply) {
    assertTrue(reply.matches("(EXECABORT .*)?OOM .*"), reply);
  }
}
