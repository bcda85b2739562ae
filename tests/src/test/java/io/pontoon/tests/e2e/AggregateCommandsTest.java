package io.pontoon.tests.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** FT.AGGREGATE and its cursors on a cluster of several groups, and the example of the manual. */
@Tag("integration")
@Tag("long")
class AggregateCommandsTest {
  private static final int DOCUMENTS = 20_000;

  private static TestCluster cluster;
  private static RespConnection client;

  @BeforeAll
  static void start() {
    cluster = TestCluster.start(1, 4);
    client = cluster.connect();
    ask("FT.CREATE items PREFIX 1 item: SCHEMA n NUMERIC SORTABLE kind TAG text TEXT");
    for (int i = 0; i < DOCUMENTS; i++) {
      String text = i == 7 ? "rare words" : "common words";
      client.send("HSET", "item:" + i, "n", "" + i, "kind", "k" + i % 4, "text", text);
      for (int replies = i % 500 == 499 ? 500 : 0; replies > 0; replies--) {
        assertEquals(3, client.read().number());
      }
    }
  }

  @AfterAll
  static void stop() {
    client.close();
    cluster.close();
  }

  @Test
  void theExampleOfTheManualGivesWhatItsTextSays() throws IOException {
    String page = Files.readString(Places.launcher().getParent().resolve("docs/search.md"));
    byte[] example = page.split("```\n", -1)[1].getBytes(StandardCharsets.UTF_8);
    List<String> cli = List.of(Places.tool("redis-cli"), "-p", "" + cluster.port());
    assertEquals(
        "OK OK OK OK 1 bike:1 name Folding commuter 1 bike:2 name Light racer"
            + " 2 kind city mean 400 kind road mean 1200",
        Processes.run(Await.PATIENCE, Map.of(), example, cli).out().strip().replace('\n', ' '));
  }

  @Test
  void groupsSortsAndScoresOverAllGroups() {
    assertEquals(
        "[4, [kind, k3, sum, 50005000, median, 9999], [kind, k2, sum, 50000000, median, 9998]]",
        printed(
            "FT.AGGREGATE items * GROUPBY 1 @kind REDUCE SUM 1 @n AS sum"
                + " REDUCE QUANTILE 2 @n 0.5 AS median SORTBY 2 @sum DESC MAX 2"));
    double score =
        Double.parseDouble(ask("FT.SEARCH items rare|common WITHSCORES").parts().get(2).text());
    List<Reply> best =
        ask("FT.AGGREGATE items rare|common ADDSCORES SORTBY 2 @__score DESC APPLY matched_terms()"
                + " AS t")
            .parts()
            .get(1)
            .parts();
    assertEquals(score, Double.parseDouble(best.get(1).text()), 1e-9);
    assertEquals(List.of("rare"), best.get(3).texts());
    assertEquals(DOCUMENTS + 1, ask("FT.AGGREGATE items * LOAD *").parts().size());
    assertTrue(
        printed("FT.AGGREGATE items * LOAD 1 @kind APPLY @kind+1").startsWith("Could not convert"));
    assertEquals("No such index other: no such index", printed("FT.AGGREGATE other *"));
  }

  @Test
  void aCursorReturnsEachRowOnceOnAnyConnection() {
    Reply page = ask("FT.AGGREGATE items * LOAD 1 __key WITHCURSOR COUNT 3000");
    List<String> keys = new ArrayList<>(firstValues(page));
    long id = cursor(page);
    while (cursor(page) != 0) {
      try (RespConnection other = cluster.connect()) {
        page = other.call("FT.CURSOR", "READ", "items", "" + id);
        keys.addAll(firstValues(page));
      }
    }
    assertEquals(IntStream.range(0, DOCUMENTS).mapToObj(i -> "item:" + i).sorted().toList(), keys);
    assertEquals("Cursor not found, id: " + id, printed("FT.CURSOR READ items " + id));
    assertEquals("Cursor does not exist", printed("FT.CURSOR DEL items " + id));
  }

  @Test
  void cursorsAreLimitedAndBelongToTheirUser() {
    ask("FT.CREATE few PREFIX 1 item:1999 SCHEMA n NUMERIC");
    String open = "FT.AGGREGATE few * WITHCURSOR COUNT 1";
    List<Long> ids = IntStream.range(0, 128).mapToObj(_ -> cursor(ask(open))).toList();
    assertTrue(printed(open).startsWith("INDEX_CURSOR_LIMIT of 128"));
    assertTrue(printed("FT.INFO few").contains("index_capacity, 128, index_total, 128"));
    assertTrue(ask("FT.CURSOR READ items " + ids.getFirst()).isError());
    assertEquals("OK", printed("ACL SETUSER reader on >secret ~* +@all"));
    try (RespConnection reader = cluster.connect()) {
      assertEquals("OK", reader.call("AUTH", "reader", "secret").text());
      assertTrue(reader.call("FT.CURSOR", "READ", "few", "" + ids.getFirst()).isError());
    }
    ids.forEach(id -> assertEquals("OK", printed("FT.CURSOR DEL few " + id)));
    assertNotEquals(0, cursor(ask(open + " MAXIDLE 50")));
    Await.until(
        "the idle cursor is removed",
        Await.PATIENCE,
        () -> printed("FT.INFO few").contains("index_total, 0"));
  }

  @Test
  void transactionsAndScriptsSeeTheirWritesAndReadEachPageOnce() {
    ask("FT.CREATE stock PREFIX 1 stock: SCHEMA n NUMERIC");
    long id = cursor(ask("FT.AGGREGATE items * SORTBY 1 @n MAX 3 WITHCURSOR COUNT 1"));
    // FT.AGGREGATE makes the router restart the transaction under locks. The cursor was already
    // read in the first attempt, and must not advance again.
    ask("MULTI");
    ask("FT.CURSOR READ items " + id);
    ask("HSET stock:a n 2");
    ask("HSET stock:b n 3");
    ask("FT.AGGREGATE stock * GROUPBY 0 REDUCE SUM 1 @n AS sum");
    assertEquals("[[[0, [n, 1]], " + id + "], 1, 1, [1, [sum, 5]]]", printed("EXEC"));
    String script =
        """
        local page = redis.call('FT.CURSOR', 'READ', 'items', ARGV[1], 'COUNT', 5)
        redis.call('HSET', 'stock:c', 'n', page[1][2][2])
        return {page[2], redis.call('FT.AGGREGATE', 'stock', '*', 'GROUPBY', 0, 'REDUCE', 'SUM', 1, '@n')[2][2]}
        """;
    assertEquals("[0, 7]", printed(client.call("EVAL", script, "0", "" + id)));
    assertTrue(ask("FT.CURSOR READ items " + id).isError());
  }

  private static long cursor(Reply page) {
    assertFalse(page.isError(), page::toString);
    return page.parts().get(1).number();
  }

  private static List<String> firstValues(Reply page) {
    return page.parts().getFirst().parts().stream()
        .skip(1)
        .map(row -> row.parts().get(1).text())
        .toList();
  }

  private static Reply ask(String command) {
    return client.call(command.split(" ", -1));
  }

  private static String printed(String command) {
    return printed(ask(command));
  }

  private static String printed(Reply reply) {
    return reply.type() == '*'
        ? reply.parts().stream().map(AggregateCommandsTest::printed).toList().toString()
        : String.valueOf(reply.text());
  }
}
