package io.pontoon.tests.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.TestCluster;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console in headless Chromium, against a cluster of real processes. */
@Tag("long")
final class ConsoleBrowserTest {
  private static final String NO_SANDBOX = "PONTOON_TEST_NO_SANDBOX";

  /** Records in the page's title by how many pixels the table of nodes is too wide. */
  private static final String MEASURE =
      "<script>setInterval(() => { const box = document.getElementById('nodes').parentElement;"
          + " document.title = 'excess ' + (box.scrollWidth - box.clientWidth); }, 100)</script>";

  @BeforeAll
  static void requireChromium() {
    assumeTrue(
        Stream.of(System.getenv("PATH").split(File.pathSeparator))
            .anyMatch(dir -> Files.isExecutable(Path.of(dir, "chromium"))),
        "chromium is not installed");
  }

  /** The state is that of a tiered cluster on Kubernetes, with long names and an archive. */
  @Test
  void namesPodsAndFitsTheScreen(@TempDir Path dir) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", ConsoleBrowserTest::serveWithFixedState);
    server.start();
    try {
      String page = render("http://127.0.0.1:" + server.getAddress().getPort() + "/", dir);
      assertTrue(page.contains("but node1 (orders-cache-pontoon-nodes-0) is slow"), page);
      assertTrue(page.contains("node2 (orders-cache-pontoon-nodes-1) now leads"), page);
      assertTrue(page.contains("archived until 1 s ago") && !page.contains("no backup"), page);
      assertTrue(page.contains("<title>excess 0</title>"), page);
    } finally {
      server.stop(0);
    }
  }

  private static void serveWithFixedState(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    String file = path.equals("/") ? "/console/index.html" : path;
    String name = file.endsWith("/state") ? file + ".json" : "/io/pontoon/router/http" + file;
    try (exchange;
        InputStream resource = ConsoleBrowserTest.class.getResourceAsStream(name)) {
      String text = new String(resource.readAllBytes(), StandardCharsets.UTF_8);
      String type = name.substring(name.lastIndexOf('.') + 1).replaceFirst("js$", "javascript");
      exchange.getResponseHeaders().set("Content-Type", "text/" + type + "; charset=utf-8");
      exchange.sendResponseHeaders(200, 0);
      String body = text.replace("</body>", MEASURE + "</body>");
      exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
    }
  }

  @Test
  void showsTheClusterAlsoWithoutAMajority() {
    try (TestCluster cluster = TestCluster.start(3, 2, "--routers", "2");
        RespConnection admin = RespConnection.open(cluster.port())) {
      assertEquals("OK", admin.call("ACL", "SETUSER", "<hr>", "on", ">pw", "+@all").text());
      assertEquals("OK", admin.call("CONFIG", "SET", "requirepass", "secret").text());
      String page = awaitPage(cluster, "All 2 groups are serving; any 1 node may fail.");
      assertTrue(page.contains("user &lt;hr&gt;"), page);
      assertFalse(page.contains("<hr>"), page);
      assertTrue(page.contains(">100%<"), page);

      showsWhatClientsDoAsText(cluster, admin);

      cluster.kill("node2");
      cluster.kill("node3");
      page = awaitPage(cluster, "node3 is dead");
      assertTrue(page.contains("2 of 2 groups cannot serve"), page);
      assertTrue(page.contains("restart or reconnect node2, node3."), page);
      assertTrue(page.contains(">0%<"), page);
      assertTrue(page.contains("ops/docs/runbooks/NoLeader.md"), page);
      assertTrue(page.contains(">missing<"), page);

      cluster.kill("router2");
      awaitPage(cluster, "Missing: 127.0.0.1:");
    }
  }

  private static void showsWhatClientsDoAsText(TestCluster cluster, RespConnection admin) {
    assertEquals("OK", admin.call("CONFIG", "SET", "slowlog-log-slower-than", "0").text());
    String page = awaitPage(cluster, "slowlog-log-slower-than changed from");
    assertTrue(page.contains("no backup known"), page);
    try (RespConnection late = RespConnection.open(cluster.port())) {
      late.call("AUTH", "secret");
      late.call("CLIENT", "SETNAME", "<hr>name");
      late.call("SET", "<hr>key", "<hr>" + "x".repeat(1 << 20));
      late.send("GET <hr>key\r\n".repeat(50).getBytes(StandardCharsets.US_ASCII));
      Runnable logRead =
          () -> {
            admin.call("SLOWLOG", "RESET");
            admin.call("GET", "<hr>key");
          };
      page = awaitPage(cluster, "A client does not read its replies: ", logRead);
      assertTrue(page.contains(">&lt;hr&gt;name<"), page);
      assertTrue(page.contains("GET (redacted)"), page);
      assertFalse(page.contains("&gt;key"), page);

      assertEquals("OK", admin.call("ACL", "SETUSER", "<hr>", "~*").text());
      page = awaitPage(cluster, "GET &lt;hr&gt;key", logRead);
      assertFalse(page.replaceAll(" title=\"[^\"]*\"", "").contains("<hr>"), page);
    }
  }

  private static String awaitPage(TestCluster cluster, String text) {
    return awaitPage(cluster, text, () -> {});
  }

  private static String awaitPage(TestCluster cluster, String text, Runnable beforeEach) {
    AtomicReference<String> page = new AtomicReference<>();
    Await.until(
        "the console shows: " + text,
        Await.PATIENCE,
        () -> {
          beforeEach.run();
          return page.updateAndGet(_ -> render(cluster)).contains(text);
        });
    return page.get();
  }

  private static String render(TestCluster cluster) {
    int port = cluster.metricsPort(TestCluster.router());
    return render("http://%3Chr%3E:pw@127.0.0.1:" + port + "/", cluster.dir());
  }

  private static String render(String url, Path dir) {
    String flags =
        "chromium --headless --disable-gpu --disable-quic --no-first-run --disable-sync"
            + " --disable-background-networking --disable-component-update"
            + " --window-size=1400,900 --virtual-time-budget=1500 --dump-dom";
    List<String> command = new ArrayList<>(List.of(flags.split(" ")));
    // Chromium has no sandbox for root, nor where AppArmor forbids user namespaces.
    if (System.getProperty("user.name").equals("root") || "1".equals(System.getenv(NO_SANDBOX))) {
      command.add("--no-sandbox");
    }
    command.add("--user-data-dir=" + dir.resolve("chromium"));
    command.add(url);
    Processes.Ended ended = Processes.run(Await.PATIENCE, Map.of(), new byte[0], command);
    assertEquals(
        0,
        ended.exit(),
        () ->
            "Chromium failed; if it cannot start its sandbox, set "
                + NO_SANDBOX
                + "=1: "
                + ended.err());
    return ended.out();
  }
}
