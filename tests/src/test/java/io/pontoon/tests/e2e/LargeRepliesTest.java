package io.pontoon.tests.e2e;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.resp.ReplyScan;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.e2e.LargeReadCases.Case;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Scrape;
import io.pontoon.tests.harness.TestCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * No reply ends a router, and an error about one tells the truth. The router has the heap of the
 * smallest memory limit that the chart advises, and must count no heap once its clients are done.
 */
@Tag("integration")
class LargeRepliesTest {
  private static final int HEAP_MIB = 64;
  private static final int LONG_FROM = 1 << 20;

  private static TestCluster cluster;
  private static LargeReadCases cases;

  static List<Case> cases() {
    return LargeReadCases.all();
  }

  @BeforeAll
  static void start() {
    cluster = TestCluster.configured(1, 3, "--set=memory.max=2gb", "--set=placement.pins=manual");
    cluster.restart("node1", command -> withHeap(1024, command));
    cluster.restart(TestCluster.router(), command -> withHeap(HEAP_MIB, command));
    cluster.awaitWritable();
    try (RespConnection client = cluster.connect()) {
      client.ask("CONFIG", "SET", "auto-shards", "no");
      cases = new LargeReadCases(client);
    }
  }

  static List<String> withHeap(int heapMib, List<String> command) {
    String script = "PONTOON_JAVA_OPTS=\"$PONTOON_JAVA_OPTS $0\" exec \"$@\"";
    return Stream.concat(Stream.of("sh", "-c", script, "-Xmx" + heapMib + "m"), command.stream())
        .toList();
  }

  @AfterEach
  void theRouterLivesAndCountsNothing() {
    if (!cluster.alive(TestCluster.router())) {
      try {
        cluster.assertNoDeaths();
      } finally {
        cluster.restart(TestCluster.router(), command -> withHeap(HEAP_MIB, command));
      }
    }
    cluster.assertNoDeaths();
    Await.until(
        "the router gives back all heap",
        Await.PATIENCE,
        () -> Scrape.of(url("/metrics")).sum("pontoon_large_heap_bytes", "") == 0);
  }

  private static String url(String path) {
    return "http://127.0.0.1:" + cluster.metricsPort(TestCluster.router()) + path;
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Tag("long")
  @ParameterizedTest(name = "{0}")
  @MethodSource("cases")
  void aReadIsAnsweredInEveryWay(Case each) {
    List<String> words = cases.words(each.text());
    try (RespConnection client = cluster.connect()) {
      send(client, List.of(words));
      Summary alone = Summary.of(client.readRaw());
      check(each, alone, alone);

      // Together these replies exceed the heap, and they come from several groups.
      int count = each.kind() == '.' ? 3 : Math.min(16, (HEAP_MIB << 20) / alone.length() + 1);
      List<List<String>> pipeline = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        pipeline.addAll(List.of(words, cases.words(i % 4 == 0 ? "STRLEN &string" : "ECHO x")));
      }
      CompletableFuture<Void> sent = CompletableFuture.runAsync(() -> send(client, pipeline));
      for (int i = 0; i < count; i++) {
        check(each, alone, Summary.of(client.readRaw()));
        assertFalse(client.read().isError());
      }
      sent.join();

      byte[] single = inTransaction(client, List.of(words));
      check(each, alone, lastResult(single));
      inTransaction(client, Collections.nCopies(count, words));
      inScript(client, words, 1);
      inScript(client, words, count);
    }
  }

  /** The result of the only command after the two writes, or the error of EXEC. */
  private static Summary lastResult(byte[] reply) {
    return Summary.of(reply, ReplyScan.isError(reply, 0) ? 0 : ReplyScan.elements(reply, 0)[2]);
  }

  private static void check(Case each, Summary first, Summary reply) {
    if (each.kind() != '?') {
      assertFalse(reply.head.startsWith("-"), reply.head);
      assertEquals(each.isLong(), reply.length >= LONG_FROM, reply::toString);
    }
    if (each.kind() == '=') {
      assertEquals(first, reply);
    }
  }

  /** Executes the commands after a write to each of two groups, and returns the reply to EXEC. */
  private static byte[] inTransaction(RespConnection client, List<List<String>> commands) {
    return inTransaction(client, commands, "");
  }

  private static byte[] inTransaction(
      RespConnection client, List<List<String>> commands, String owner) {
    String counter = "count" + owner;
    long before = client.ask("INCRBY", cases.tag + counter, "0").number();
    client.ask("MULTI");
    client.ask("INCR", cases.tag + counter);
    client.ask("INCR", cases.otherTag + counter);
    commands.forEach(command -> client.call(command.toArray(String[]::new)));
    client.send("EXEC");
    byte[] reply = client.readRaw();
    assertTruthful(client, counter, before, Summary.of(reply));
    return reply;
  }

  /** The script calls a server command, so the router runs it and its slots stay apart. */
  private static void inScript(RespConnection client, List<String> words, int count) {
    long before = client.ask("INCRBY", cases.tag + "count", "0").number();
    List<String> eval =
        new ArrayList<>(
            List.of(
                "EVAL",
                "redis.call('PUBSUB', 'NUMPAT') redis.call('INCR', KEYS[1])"
                    + " redis.call('INCR', KEYS[2]) local all = {} for i = 1, "
                    + count
                    + " do all[i] = redis.pcall(unpack(ARGV)) end return all",
                "2",
                cases.tag + "count",
                cases.otherTag + "count"));
    eval.addAll(words);
    send(client, List.of(eval));
    assertTruthful(client, "count", before, Summary.of(client.readRaw()));
  }

  private static void assertTruthful(
      RespConnection client, String counter, long before, Summary reply) {
    long after = client.ask("INCRBY", cases.tag + counter, "0").number();
    assertEquals(after, client.ask("INCRBY", cases.otherTag + counter, "0").number(), reply.head);
    if (!reply.head.startsWith("-INDETERMINATE") || reply.head.contains("was executed")) {
      boolean isRefused = reply.head.startsWith("-") && !reply.head.contains("was executed");
      assertEquals(isRefused ? before : before + 1, after, reply.head);
    }
  }

  /** Four values take 24 MiB, which is close to the longest reply of one group with this heap. */
  @ParameterizedTest
  @ValueSource(
      strings = {"MGET @string @string @string @string", "MGET @string &string @string &string"})
  void aReplyOverGroupsMayBeAsLongAsThatOfOneGroup(String text) {
    List<String> mget = cases.words(text);
    Summary expected = expectedStrings(4);
    try (RespConnection client = cluster.connect()) {
      send(client, List.of(mget, mget, mget));
      for (int i = 0; i < 3; i++) {
        assertEquals(expected, Summary.of(client.readRaw()));
      }
      byte[] reply = inTransaction(client, List.of(mget));
      assertEquals(expected, lastResult(reply));
      reply = inTransaction(client, List.of(mget, List.of("DBSIZE")));
      assertEquals(expected, lastResult(reply));
    }
  }

  @Test
  void theRoutersOwnResultsKeepTheirPlacesBetweenLongOnes() {
    List<String> mget = cases.words("MGET @string");
    try (RespConnection client = cluster.connect()) {
      byte[] reply = inTransaction(client, List.of(mget, List.of("PING"), mget));
      int[] results = ReplyScan.elements(reply, 0);
      assertEquals(expectedStrings(1), Summary.of(reply, results[2]));
      assertEquals("PONG", ReplyScan.text(reply, results[3]));
      assertEquals(expectedStrings(1), Summary.of(reply, results[4]));
    }
  }

  private static Summary expectedStrings(int count) {
    String value =
        String.join("", IntStream.range(0, 24).mapToObj(LargeReadCases::element).toList());
    return Summary.of(RespConnection.encode(Collections.nCopies(count, value)));
  }

  @Test
  void aReplyThatNeverFitsIsRefusedOrReportedAsExecuted() {
    List<String> mget = cases.words("MGET" + " @string &string".repeat(8));
    try (RespConnection client = cluster.connect()) {
      assertTrue(client.call(mget.toArray(String[]::new)).text().startsWith("OOM "));
      assertTrue(
          Summary.of(inTransaction(client, List.of(mget))).head.startsWith("-INDETERMINATE"));
      client.ask("MULTI");
      client.ask(mget.toArray(String[]::new));
      assertTrue(client.call("EXEC").text().endsWith("not executed"));
    }
  }

  @Test
  void manyClientsWaitForTheirReplies() {
    List<String> mget = cases.words("MGET @string &string");
    Summary expected = expectedStrings(2);
    atOnce(
        24,
        number -> {
          try (RespConnection client = cluster.connect()) {
            if (number % 3 == 0) {
              byte[] reply = inTransaction(client, List.of(mget), "" + number);
              assertEquals(expected, lastResult(reply));
            } else {
              send(client, Collections.nCopies(number % 3, mget));
              for (int i = 0; i < number % 3; i++) {
                assertEquals(expected, Summary.of(client.readRaw()));
              }
            }
          }
        });
  }

  /** The pause stands for a garbage collection in the application, while others wait for heap. */
  @Test
  void clientsThatPauseAreNotDisconnected() {
    List<String> mget = cases.words("MGET @string &string");
    Summary expected = expectedStrings(2);
    atOnce(
        8,
        _ -> {
          try (RespConnection client = cluster.connect();
              RespConnection observer = cluster.connect()) {
            String id = "" + client.ask("CLIENT", "ID").number();
            send(client, List.of(mget));
            Await.until(
                "the router has known the client for four seconds, or has dropped it",
                Await.PATIENCE,
                () ->
                    !observer
                        .ask("CLIENT", "LIST", "ID", id)
                        .text()
                        .matches("(?s).* age=[0-3] .*"));
            assertEquals(expected, Summary.of(client.readRaw()));
          }
        });
  }

  @Test
  void manyBlockedClientsGetTheirElements() {
    String element = LargeReadCases.element(0).repeat(16);
    int clients = 24;
    CompletableFuture<Void> popped =
        CompletableFuture.runAsync(() ->
            atOnce(
                clients,
                _ -> {
                  try (RespConnection client = cluster.connect()) {
                    String got = client.ask("BLPOP", "queue", "0").parts().get(1).text();
                    assertTrue(element.equals(got));
                  }
                }));
    try (RespConnection client = cluster.connect()) {
      for (int i = 0; i < clients; i++) {
        client.ask("RPUSH", "{queue}:next", element);
      }
      awaitBlocked(client, clients);
      client.ask("RENAME", "{queue}:next", "queue");
    }
    popped.join();
  }

  @Test
  void manyHttpClientsGetTheirValues() {
    URI uri = URI.create(url("/api/v1/get/%7B0%7Dstring"));
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      atOnce(
          12,
          _ -> {
            try {
              HttpResponse<byte[]> response =
                  http.send(
                      HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofByteArray());
              assertEquals(200, response.statusCode());
              assertTrue(response.body().length > 6 << 20);
            } catch (IOException | InterruptedException failed) {
              throw new AssertionError(failed);
            }
          });
    }
  }

  @Test
  void clientsThatLeaveGiveTheirHeapBack() {
    List<String> mget = cases.words("MGET @string &string");
    for (int i = 0; i < 6; i++) {
      try (RespConnection client = cluster.connect()) {
        send(client, List.of(mget, cases.words("GET &string"), cases.words("GET @string")));
        assertEquals("*2", client.readHead().strip());
      }
    }
  }

  /** Their unread replies fill the heap, but stay below {@code maxmemory-clients}. */
  @ParameterizedTest
  @CsvSource({
    "12, 1, GET @string",
    "12, 16, GETRANGE @string 0 999999",
    "1, 1, MGET @string @string @string @string",
    "80, 16, GETRANGE @string 0 999999"
  })
  void clientsThatDoNotReadKeepNoReplyAndNoElementFromOthers(int clients, int depth, String read) {
    List<List<String>> pipeline = Collections.nCopies(depth, cases.words(read));
    String element = LargeReadCases.element(0).repeat(16);
    List<RespConnection> idle = new ArrayList<>();
    try (RespConnection client = cluster.connect()) {
      try (RespConnection leaving = cluster.connect()) {
        client.ask("RPUSH", "{jobs}:next", element);
        leaving.send("BLPOP", "jobs", "0");
        awaitBlocked(client, 1);
        for (int i = 0; i < clients; i++) {
          idle.add(cluster.connect());
          send(idle.getLast(), pipeline);
        }
        client.ask("RENAME", "{jobs}:next", "jobs");
      }
      send(client, List.of(cases.words("MGET @string")));
      assertEquals(expectedStrings(1), Summary.of(client.readRaw()));
      Await.until(
          "the element is back", Await.PATIENCE, () -> client.ask("LLEN", "jobs").number() == 1);
      client.ask("DEL", "jobs");
    } finally {
      idle.forEach(RespConnection::close);
    }
  }

  private static void awaitBlocked(RespConnection client, int clients) {
    Await.until(
        "all clients wait",
        Await.PATIENCE,
        () -> client.ask("INFO", "clients").text().contains("blocked_clients:" + clients));
  }

  private static void atOnce(int clients, IntConsumer work) {
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      IntStream.range(0, clients)
          .mapToObj(number -> CompletableFuture.runAsync(() -> work.accept(number), threads))
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  private static void send(RespConnection client, List<List<String>> commands) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    commands.forEach(command -> bytes.writeBytes(RespConnection.encode(command)));
    client.send(bytes.toByteArray());
  }

  /** Describes a reply briefly, so that a failure does not print megabytes. */
  private record Summary(String head, int length, long checksum) {
    static Summary of(byte[] reply) {
      return of(reply, 0);
    }

    static Summary of(byte[] reply, int at) {
      int length = ReplyScan.after(reply, at) - at;
      CRC32C checksum = new CRC32C();
      checksum.update(reply, at, length);
      int line = ReplyScan.afterLine(reply, at) - at;
      return new Summary(new String(reply, at, line, ISO_8859_1), length, checksum.getValue());
    }
  }
}
