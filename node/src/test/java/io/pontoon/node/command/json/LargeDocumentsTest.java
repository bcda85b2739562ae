package io.pontoon.node.command.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.node.store.Pages;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the cost of large documents, in bytes of pages and memory rather than in time. */
@Tag("integration")
class LargeDocumentsTest {
  private final Documents documents = new Documents();

  @AfterEach
  void close() {
    documents.close();
  }

  static String join(int count, String open, IntFunction<String> item, String close) {
    return IntStream.range(0, count).mapToObj(item).collect(Collectors.joining(",", open, close));
  }

  private long usedBytes() {
    return documents.store.keyspace.memory().usedBytes();
  }

  private long memoryUsage() {
    return Long.parseLong(documents.run("MEMORY", "USAGE", "k", "SAMPLES", "0").substring(1));
  }

  private void assertCheap(String reply, String... command) {
    long before = documents.store.keyspace.traffic().touched();
    assertEquals(reply, documents.text(command));
    long touched = documents.store.keyspace.traffic().touched() - before;
    assertTrue(touched < 32 << 10, String.join(" ", command) + " touched " + touched + " bytes");
  }

  @Test
  void oneValueTouchesAFewPagesInAnyShape() {
    String array = join(100_000, "[", i -> "{\"n\":" + i + "}", "]");
    String object = join(100_000, "{", i -> "\"m" + i + "\":" + i, "}");
    String text =
        "{\"a\":" + array + ",\"o\":" + object + ",\"s\":\"" + "x".repeat(1 << 20) + "\"}";
    assertEquals("+OK", documents.run("JSON.SET", "k", "$", text));
    assertEquals(text, documents.text("JSON.GET", "k"));
    assertCheap("77777", "JSON.GET", "k", "a[77777].n");
    assertCheap("[77778]", "JSON.NUMINCRBY", "k", "$.o.m77777", "1");
    assertCheap("+OK", "JSON.SET", "k", "$.o.new", "1");
    assertCheap("+OK", "JSON.MERGE", "k", "$", "{\"o\":{\"m5\":null,\"m6\":[]}}");
    assertCheap(":100000", "JSON.OBJLEN", "k", "o");
    assertCheap(":100001", "JSON.ARRINSERT", "k", "a", "50000", "1");
    assertCheap("{\"n\":0}", "JSON.ARRPOP", "k", "a", "0");
    assertCheap(":" + ((1 << 20) + 1), "JSON.STRAPPEND", "k", "s", "\"y\"");
  }

  @Test
  void manyPagedDocumentsOfOneSlotFindTheirIdsAtOnce() {
    String text = "\"" + "x".repeat(2100) + "\"";
    Stream<String> triples =
        IntStream.range(0, 1000).boxed().flatMap(i -> Stream.of("{t}" + i, "$", text));
    assertEquals(
        "+OK",
        documents.run(Stream.concat(Stream.of("JSON.MSET"), triples).toArray(String[]::new)));
    assertTrue(documents.store.keyspace.traffic().touched() < 1.5 * 1000 * text.length());
  }

  @Test
  void queuesReuseTheirPages() {
    String element = "\"" + "x".repeat(700) + "\"";
    documents.run("JSON.SET", "k", "$", "{\"a\":[],\"o\":{}}");
    long warm = 0;
    for (int i = 0; i < 3000; i++) {
      documents.run(
          "JSON.ARRAPPEND",
          "k",
          "a",
          i % 7 == 0 ? join(9, "{", n -> "\"" + n + "\":" + element, "}") : element);
      documents.run("JSON.SET", "k", "o.m" + i, element);
      if (i >= 300) {
        documents.run("JSON.ARRPOP", "k", "a", "0");
        assertEquals(":1", documents.run("JSON.DEL", "k", "o.m" + (i - 300)));
      }
      warm = i == 600 ? memoryUsage() : warm;
    }
    assertTrue(memoryUsage() < 1.02 * warm, memoryUsage() + " bytes after " + warm);
    long entry = documents.store.keyspace.find(new byte[] {'k'}, 0, 1, 0);
    assertTrue(Pages.bound(documents.store.keyspace, entry) < 1200);
  }

  @Test
  void smallDocumentsTakeLittleMoreThanTheirText() {
    String text = join(256, "[", i -> "0.5", "]");
    int count = 20_000;
    long before = usedBytes();
    for (int i = 0; i < count; i++) {
      documents.run("JSON.SET", "document:" + i, "$", text);
    }
    assertTrue(usedBytes() - before <= 1.3 * count * text.length(), usedBytes() + " bytes");
  }
}
