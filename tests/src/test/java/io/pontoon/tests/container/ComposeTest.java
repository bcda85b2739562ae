package io.pontoon.tests.container;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.tls.PemFile;
import io.pontoon.common.tls.TlsClient;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.TlsConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code ops/docker/compose.yaml}, but for Prometheus and Grafana, whose images come from a
 * registry.
 */
@Tag("integration")
@Tag("long")
class ComposeTest {
  private static final List<String> PONTOON =
      List.of("node1", "node2", "node3", "router1", "router2");

  /** Docker itself says that they are healthy: the image knows how to ask. */
  @Test
  void allBecomeHealthyAndBothRoutersAnswer() {
    Containers.requireImage();
    int port = Places.freePort();
    Map<String, String> environment =
        Map.of(
            "COMPOSE_FILE", file("compose.yaml"),
            "PONTOON_IMAGE", Containers.IMAGE,
            "PONTOON_PORT", Integer.toString(port),
            "PONTOON_PORT_2", Integer.toString(port + 1));
    try {
      up(environment);
      try (RespConnection first = RespConnection.open(port);
          RespConnection second = RespConnection.open(port + 1)) {
        assertEquals("OK", first.call("SET", "a", "1").text());
        assertEquals("1", second.call("GET", "a").text());
      }
    } finally {
      compose(environment, List.of("down", "--volumes"));
    }
  }

  @Test
  void withUsersAndTls(@TempDir Path users) throws Exception {
    Containers.requireImage();
    Files.writeString(users.resolve("users.acl"), "user default on >sesame ~* &* +@all\n");
    Files.setPosixFilePermissions(users, PosixFilePermissions.fromString("rwxr-xr-x"));
    int port = Places.freePort();
    Map<String, String> environment =
        Map.of(
            "COMPOSE_FILE", file("compose.yaml") + ":" + file("compose.secure.yaml"),
            "PONTOON_USERS", users.toString(),
            "PONTOON_IMAGE", Containers.IMAGE,
            "PONTOON_PORT", Integer.toString(port),
            "PONTOON_PORT_2", Integer.toString(port + 1));
    try {
      up(environment);
      compose(environment, List.of("cp", "router1:/tls/ca.crt", users.toString()));
      TlsClient tls =
          TlsClient.of(PemFile.read("ca", users.resolve("ca.crt")).certificates(), null, null);
      try (TlsConnection client = TlsConnection.open(port, tls)) {
        assertEquals("-NOAUTH Authentication required.", client.call("INCR n"));
        assertEquals("+OK", client.call("AUTH sesame"));
        assertEquals(":1", client.call("INCR n"));
      }
      String log = compose(environment, List.of("logs", "router1"));
      assertTrue(log.contains("by BoringSSL"), log);
    } finally {
      compose(environment, List.of("down", "--volumes"));
    }
  }

  private static String file(String name) {
    return Places.launcher().resolveSibling("docker").resolve(name).toString();
  }

  private static void up(Map<String, String> environment) {
    List<String> up = new ArrayList<>(List.of("up", "--detach", "--wait"));
    up.addAll(PONTOON);
    compose(environment, up);
  }

  private static String compose(Map<String, String> environment, List<String> words) {
    List<String> command =
        new ArrayList<>(List.of(Places.tool("docker-compose"), "--project-name", "pontoon-test"));
    command.addAll(words);
    Processes.Ended ended = Processes.run(Await.PATIENCE, environment, new byte[0], command);
    assertEquals(0, ended.exit(), ended::text);
    return ended.text();
  }
}
