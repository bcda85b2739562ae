package io.pontoon.tests.container;

import static io.pontoon.tests.container.Containers.IMAGE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import redis.clients.jedis.Jedis;

/** The recipe of ops/docs/testcontainers.md. {@code DocsTest} keeps the two texts equal. */
@Tag("long")
class TestcontainersRecipeTest {
  @BeforeAll
  static void buildTheImage() {
    Containers.requireImage();
  }

  @Test
  void visitsAreCounted() {
    try (GenericContainer<?> pontoon = new GenericContainer<>(IMAGE)) {
      pontoon.withExposedPorts(6379);
      pontoon.waitingFor(Wait.forLogMessage("ready: .*\\n", 1));
      pontoon.withStartupTimeout(Duration.ofMinutes(2));
      pontoon.start();

      try (Jedis redis = new Jedis(pontoon.getHost(), pontoon.getMappedPort(6379))) {
        redis.incr("visits");
        assertEquals("1", redis.get("visits"));
      }
    }
  }
}
