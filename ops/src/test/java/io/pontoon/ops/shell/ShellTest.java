package io.pontoon.ops.shell;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.Clock;
import io.pontoon.node.server.Node;
import io.pontoon.ops.client.Access;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.load.Benchmark;
import io.pontoon.ops.load.Workload;
import io.pontoon.router.Router;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The shell, the one-shot verbs and the benchmark, against a node and a router in this process. */
class ShellTest {
  private static final int TIMEOUT = 120_000;

  private static Node node;
  private static Router router;
  private static Endpoint server;

  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  private final PrintStream out = new PrintStream(printed, true, UTF_8);

  @BeforeAll
  static void start(@TempDir Path dir) throws Exception {
    int port;
    try (ServerSocket free = new ServerSocket(0)) {
      port = free.getLocalPort();
    }
    Map<String, String> ofNode =
        Map.of(
            "data-dir",
            dir.toString(),
            "node.port",
            "" + port,
            "cluster.shards",
            "2",
            "wal.fsync",
            "os");
    node = Node.start(NodeConfig.read(null, Map.of(), ofNode));
    Map<String, String> ofRouter =
        Map.of("port", "0", "cluster.nodes", "1@127.0.0.1:" + port, "router.deadline", "1m");
    router = Router.start(RouterConfig.read(null, Map.of(), ofRouter));
    router.ready().get();
    server = new Endpoint(new HostPort("127.0.0.1", router.port()), Access.OPEN);
  }

  @AfterAll
  static void stop() {
    router.close();
    node.close();
  }

  @Test
  void aScriptIsExecutedAndItsRepliesAreAligned() throws Exception {
    String script =
        """
        SET "a key" "é\\n\\x1b"
        # a comment
        GET 'a key'
        HSET h a 1 longer "\\xff"
        HGETALL h
        INCR h
        quit
        SET never 1
        """;
    try (ShellSession session = session(false)) {
      assertEquals(1, shell(session, false).run(script(script)));
    }
    assertEquals(
        """
        OK
        "é\\n\\x1b"
        (integer) 2
        a       "1"
        longer  "\\xff"
        ERROR: WRONGTYPE Operation against a key holding the wrong kind of value
        """,
        taken());
  }

  @Test
  void aScriptIsExecutedUpToTheLineThatIsNotUtf8() throws Exception {
    byte[] latin1 = "SET latin 1\r\n\r\nSET latin é\r\nSET latin 3".getBytes(ISO_8859_1);
    try (ShellSession session = session(false)) {
      Shell shell = shell(session, false);
      StartupException error =
          assertThrows(StartupException.class, () -> shell.run(new ByteArrayInputStream(latin1)));
      assertTrue(error.getMessage().contains("not UTF-8 at line 3"), error.getMessage());
    }
    assertEquals("OK\n", taken());
    assertEquals("1\n", verb(false, "get", "latin"));
  }

  @Test
  void theVerbsPrintTextOrJson() throws Exception {
    assertEquals("OK\n", verb(false, "set", "p*:b", "zwei ü"));
    verb(false, "set", "p*:a", "1");
    verb(false, "set", "px:a", "does not match");
    verb(false, "RPUSH", "p*:aa", "x");
    verb(false, "set", "p*:c", "beyond the limit");
    assertEquals("zwei ü\n", verb(false, "get", "p*:b"));
    assertEquals(
        """
        p*:a   "1"
        p*:aa  (list)
        p*:b   "zwei ü"
        pontoon: more than 3 keys match; raise --limit to see them
        """,
        verb(false, "range-scan", "p*:"));
    assertEquals(
        JsonParser.parseString("{entries: [{key: 'p*:b', value: 'zwei ü'}], more: false}"),
        JsonParser.parseString(verb(true, "range-scan", "p*:b")));
    assertEquals("deleted 1\n", verb(false, "delete", "p*:a", "missing"));
    assertEquals(
        "key not found: p*:a",
        assertThrows(StartupException.class, () -> verb(false, "get", "p*:a")).getMessage());
    assertTrue(verb(false, "status").contains("\nnode1  "));
    assertEquals(
        2,
        JsonParser.parseString(verb(true, "status"))
            .getAsJsonObject()
            .getAsJsonArray("shards")
            .size());
    assertEquals("Current leader: node1\n", verb(false, "leader"));
  }

  @Test
  void aNewConnectionHasTheOldOnesStateButNoTransaction() throws Exception {
    try (ShellSession session = session(false)) {
      session.call(List.of("SELECT", "2"));
      session.call(List.of("CONSISTENCY", "QUORUM"));
      session.call(List.of("MULTI"));
      assertTrue(session.prompt().endsWith("[2](TX)> "));
      session.interrupt();
      for (String line : List.of("SET lost 1", "SET lost 2", "SET lost 3", "EXEC")) {
        assertThrows(StartupException.class, () -> session.call(Words.split(line)));
      }
      assertTrue(session.call(List.of("GET", "lost")).isNil());
      assertTrue(session.call(List.of("CONSISTENCY")).text().startsWith("QUORUM"));
      assertTrue(session.call(List.of("CLIENT", "INFO")).text().contains(" db=2 "));
    }
  }

  @Test
  void theBenchmarkCountsWhatTheServerExecutes() throws Exception {
    Benchmark benchmark =
        new Benchmark(new Workload(server, TIMEOUT, 2, "b:", 600, 7, "b:", 10), Clock.system());
    benchmark.load();
    assertEquals(600, benchmark.existingKeys());
    for (Workload.Operation operation : Workload.Operation.values()) {
      try (RespConnection connection = server.connect()) {
        connection.ask("CONFIG", "RESETSTAT");
        Benchmark.Result result = benchmark.run(operation, 30, 10, line -> {});
        assertEquals(0, result.errors(), result.firstError());
        String counted =
            "cmdstat_" + operation + ":calls=" + result.latencies().getTotalCount() + ",";
        String stats = connection.ask("INFO", "commandstats").text();
        assertTrue(stats.contains(counted.toLowerCase(Locale.ROOT)), counted + stats);
      }
    }
    benchmark.deleteKeys();
    assertEquals(0, benchmark.existingKeys());
  }

  @Test
  void helpAndCompletionComeFromTheCommandTable() {
    assertTrue(
        CommandHelp.about(List.of("set"))
            .startsWith(
                "SET key value [NX | XX | IFEQ ifeq-value | IFNE ifne-value | IFDEQ ifdeq-digest"
                    + " | IFDNE ifdne-digest] [GET] "));
    assertTrue(CommandHelp.about(List.of("@hash")).contains("  HGETALL  "));
    assertTrue(CommandHelp.about(List.of("hgteall")).endsWith("did you mean HGETALL?"));
    assertTrue(CommandHelp.completions(List.of()).containsAll(Set.of("GET", "HELP")));
    assertTrue(CommandHelp.completions(List.of("config")).contains("RESETSTAT"));
    assertTrue(CommandHelp.completions(List.of("set", "k", "v")).contains("KEEPTTL"));
  }

  @Test
  void unbalancedQuotesAreRejectedAndPasswordsStayOutOfTheHistory() {
    for (String line : List.of("SET k \"v", "SET k 'v", "SET k {\"a\":1}")) {
      assertThrows(IllegalArgumentException.class, () -> Words.split(line));
    }
    for (String line : List.of("auth s", "HELLO 3 AUTH u s", "acl setuser u >s", "signup u s")) {
      assertTrue(TerminalShell.holdsSecret(line));
    }
    assertFalse(TerminalShell.holdsSecret("GET author"));
  }

  @Test
  void aTransactionThatFailsOrNeverEndsFailsTheScript() throws Exception {
    try (ShellSession session = session(false)) {
      Shell shell = shell(session, false);
      assertEquals(1, shell.run(script("MULTI\nSET text x\nINCR text\nEXEC")));
      assertEquals(0, shell.run(script("MULTI\nDEL text\nEXEC")));
      assertThrows(StartupException.class, () -> shell.run(script("MULTI\nSET text x")));
    }
  }

  private static InputStream script(String text) {
    return new ByteArrayInputStream(text.getBytes(UTF_8));
  }

  @Test
  void aNumberAfterTheValueIsItsTimeToLive() throws Exception {
    for (String set : List.of("set", "SET")) {
      assertEquals("OK\n", verb(false, set, "brief", "v", "9000"));
      assertTrue(verb(false, "TTL", "brief").matches("\\(integer\\) [89]\\d{3}\n"));
      verb(false, "delete", "brief");
    }
  }

  @Test
  void controlCharactersNeverReachTheTerminal() throws Exception {
    assertEquals("\"\\u001b\\u009b\\u007f\"\n", verb(true, "ECHO", "\u001b\u009b\u007f"));
    String error =
        assertThrows(StartupException.class, () -> verb(false, "leader", "\u001b[2J")).getMessage();
    assertFalse(error.contains("\u001b"), error);
  }

  private static ShellSession session(boolean json) {
    return new ShellSession(server, 0, json, TIMEOUT, Clock.system());
  }

  private Shell shell(ShellSession session, boolean json) {
    return new Shell(session, out, json, Clock.system());
  }

  private String verb(boolean json, String... words) throws StartupException {
    try (ShellSession session = session(json)) {
      assertEquals(
          0, new OneShot(session, shell(session, json), out, json).run(List.of(words), 3, out));
    }
    return taken();
  }

  private String taken() {
    String text = printed.toString(UTF_8);
    printed.reset();
    return text;
  }
}
