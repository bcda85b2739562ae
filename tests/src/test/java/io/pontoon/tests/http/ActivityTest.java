package io.pontoon.tests.http;

import static io.pontoon.tests.http.HttpRouter.basic;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.tls.Tls;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.process.Components;
import io.pontoon.router.Router;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Places;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** {@code ACTIVITY} and the console over two routers and a node's client port, in this process. */
@Tag("integration")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ActivityTest {
  private static Path dir;
  private static Components.Part node;
  private static HttpRouter asking;
  private static Router other;

  @BeforeAll
  static void start() throws StartupException {
    dir = Places.newDirectory("activity");
    Map<String, String> settings = new TreeMap<>();
    settings.put("node.id", "1");
    settings.put("node.port", Integer.toString(Places.freePort()));
    settings.put("client.port", Integer.toString(Places.freePort()));
    settings.put("lanes", "1");
    settings.put("cluster.replicas", "1");
    settings.put("data-dir", dir.toString());
    settings.put("wal.fsync", "os");
    settings.put("wal.segment-bytes", "1mb");
    node = Components.node(NodeConfig.read(null, Map.of(), settings), Tls.NONE, _ -> {});
    asking = new HttpRouter(node.port(), Map.of());
    Map<String, String> ofOther =
        Map.of("cluster.nodes", "1@127.0.0.1:" + node.port(), "router.port", "0");
    other = Router.start(RouterConfig.read(null, Map.of(), ofOther).with(RouterConfig.LOOPS, 2));
    assertEquals("OK", asking.resp("CONFIG", "SET", "slowlog-log-slower-than", "0"));
    asking.resp("CONFIG", "SET", "slowlog-max-len", "4096");
    asking.resp("ACL", "SETUSER", "ann", "on", ">pw", "keyspace=ann", "~*", "+@all");
    asking.resp("ACL", "SETUSER", "app", "on", ">pw", "~app:*", "+@all");
    asking.resp("ACL", "SETUSER", "viewer", "on", ">pw", "+info", "+nodes", "+shards", "+activity");
    Await.until(
        "all ports have the users",
        Await.PATIENCE,
        () -> knowsUsers(other.port()) && knowsUsers(node.clientPort()));
  }

  private static boolean knowsUsers(int port) {
    try (RespConnection connection = RespConnection.open(port)) {
      return !connection.call("AUTH", "viewer", "pw").isError();
    }
  }

  @AfterAll
  static void stop() throws IOException {
    other.close();
    asking.close();
    if (node != null) {
      node.close();
    }
    Places.delete(dir);
  }

  private static RespConnection connect(int port, String user) {
    RespConnection connection = RespConnection.open(port);
    connection.call("AUTH", user, "pw");
    return connection;
  }

  /** The reply's words, with spaces between them. */
  private static String flat(Reply reply) {
    return reply.parts() == null
        ? reply.text()
        : String.join(" ", reply.parts().stream().map(ActivityTest::flat).toList());
  }

  /**
   * Runs {@code load} repeatedly until the reply to {@code ACTIVITY} for this view matches all
   * patterns, and returns that reply.
   */
  private static String await(RespConnection client, String view, Runnable load, String... all) {
    String[] shown = {""};
    Await.until(
        () -> List.of(all) + " in " + shown[0],
        Await.PATIENCE,
        () -> {
          load.run();
          shown[0] = flat(client.call("ACTIVITY", view, "1000"));
          return List.of(all).stream()
              .allMatch(one -> Pattern.compile(one).matcher(shown[0]).find());
        });
    return shown[0];
  }

  private static String console(String user) {
    return asking.send("GET /console/state", new byte[0], basic(user + ":pw")).text();
  }

  @Test
  void everyPortShowsTheClientsOfAll() {
    try (RespConnection atAsking = connect(asking.respPort(), "default");
        RespConnection atOther = connect(other.port(), "app");
        RespConnection tracking = connect(other.port(), "app");
        RespConnection atNode = connect(node.clientPort(), "default")) {
      atAsking.call("CLIENT", "SETNAME", "first");
      atOther.call("CLIENT", "SETNAME", "x".repeat(100_000));
      tracking.call("HELLO", "3");
      tracking.call("CLIENT", "TRACKING", "ON");
      atNode.call("CLIENT", "SETNAME", "third");
      for (RespConnection client : List.of(atAsking, atOther, atNode)) {
        await(
            client,
            "CLIENTS",
            () -> {},
            "^missing  answered ",
            " name=first ",
            " laddr=127.0.0.1:" + other.port() + " fd=0 name=x{256} ",
            " user=app redir=0 ",
            " io-thread=1 ",
            "router node1 client-info id=\\d+ \\S+ \\S+ fd=0 name=third ");
      }
    }
  }

  @Test
  void hotKeysNeedNoTrackerAndAreShownToThoseWhoMayReadThem() {
    try (RespConnection admin = connect(asking.respPort(), "default");
        RespConnection app = connect(asking.respPort(), "app");
        RespConnection ann = connect(other.port(), "ann");
        RespConnection atNode = connect(node.clientPort(), "default")) {
      ann.call("SELECT", "2");
      Runnable load =
          () -> {
            for (int i = 0; i < 20; i++) {
              ann.call("EVAL", "return 1", "1", "app:private");
              atNode.call("GET", "app:shared");
            }
          };
      await(
          admin,
          "HOTKEYS",
          load,
          "key keyspace:ann:app:private db 2 ",
          "key app:shared db 0 commands-per-second [1-9]\\d* writes-per-second 0 group 1");
      assertFalse(await(app, "HOTKEYS", load, "key app:shared ").contains("private"));
      assertFalse(console("app").contains("app:private"));
      assertTrue(ann.call("ACTIVITY", "HOTKEYS").text().startsWith("NOPERM"));
    }
  }

  @Test
  void slowCommandsShowTheirArgumentsOnlyToThoseWhoMayReadAllKeys() {
    try (RespConnection admin = connect(asking.respPort(), "default");
        RespConnection app = connect(asking.respPort(), "app");
        RespConnection atOther = connect(other.port(), "default")) {
      Runnable load = () -> atOther.call("SET", "k", "classified\n\u00ff");
      for (String view : List.of("SLOWLOG", "SLOWREPLIES")) {
        await(admin, view, load, "command SET k classified\n.* client-name +reply-us \\d+");
        assertFalse(await(app, view, load, "SET \\(redacted\\)").contains("classified"));
      }
      Await.until(
          "the console shows the command",
          Await.PATIENCE,
          () -> {
            admin.call("SLOWLOG", "RESET");
            atOther.call("SLOWLOG", "RESET");
            load.run();
            return console("default").contains("classified\\\\x0a\\\\x");
          });
      assertFalse(console("app").contains("classified"));
    }
  }

  @Test
  void eachViewNeedsTheCommandThatShowsItForOneRouter() {
    try (RespConnection viewer = connect(asking.respPort(), "viewer")) {
      asking.resp("ACL", "LOG", "RESET");
      String state = console("viewer");
      assertFalse(state.contains("entries"), state);
      assertTrue(state.contains("This user needs +client|list"), state);
      assertEquals("", flat(connectOnce("ACL", "LOG")), "polling is no denial");
      for (String view : List.of("SLOWLOG", "SLOWREPLIES", "HOTKEYS", "CLIENTS")) {
        assertTrue(viewer.call("ACTIVITY", view).text().startsWith("NOPERM"), view);
      }
    }
    assertEquals("ERR count must be between 1 and 1000", asking.resp("ACTIVITY", "CLIENTS", "0"));
  }

  private static Reply connectOnce(String... command) {
    try (RespConnection admin = connect(asking.respPort(), "default")) {
      return admin.call(command);
    }
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void whatCannotBeReachedIsMissing() {
    try (RespConnection admin = connect(asking.respPort(), "default")) {
      await(admin, "CLIENTS", () -> {}, "^missing  answered .*:" + other.port() + " total");
      node.close();
      node = null;
      await(
          admin,
          "CLIENTS",
          () -> {},
          "^missing router router-\\S+ address \\S+:" + other.port() + " reason ",
          "router node1 address \\S+ reason .* answered router \\S+ address \\S+ total \\d+"
              + " entries");
    }
  }
}
