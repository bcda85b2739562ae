package io.pontoon.tests.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.DevServer;
import io.pontoon.tests.harness.Processes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Pontoon must not depend on deprecated JDK internals: a later JDK will deny memory access through
 * {@code sun.misc.Unsafe}, and then remove it.
 */
@Tag("integration")
final class JvmOptionsTest {
  private static final String DENY = "--sun-misc-unsafe-memory-access=deny";

  @Test
  void aClusterWorksAndRestartsWithoutUnsafe() {
    try (DevServer cluster = DevServer.withJavaOption(DENY)) {
      assertTrue(Processes.commandLine(cluster.pid()).contains(DENY));
      try (RespConnection client = cluster.connect()) {
        assertEquals("OK", client.call("MSET", "a", "1", "b", "x".repeat(100_000)).text());
        assertEquals("OK", client.call("FT.CREATE", "texts", "SCHEMA", "text", "TEXT").text());
        assertEquals(1, client.call("HSET", "doc", "text", "hello").number());
        assertEquals(2, client.call("EVAL", "return redis.call('INCR', 'a')", "0").number());
        assertEquals("OK", client.call("JSON.SET", "json", "$", "[1]").text());
      }
      cluster.restart();
      try (RespConnection client = cluster.connect()) {
        assertEquals("2", client.call("GET", "a").text());
        assertEquals(100_000, client.call("GET", "b").bytes().length);
        assertEquals("[1]", client.call("JSON.GET", "json").text());
        assertEquals(1, client.call("FT.SEARCH", "texts", "hello").parts().getFirst().number());
      }
    }
  }
}
