package io.pontoon.node.command.json;

import static io.pontoon.node.command.json.LargeDocumentsTest.join;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.node.command.Limits;
import io.pontoon.node.command.Store;
import io.pontoon.node.store.index.Digest;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Input that would take unbounded time, heap or stack gets an error and changes nothing. */
class HostileJsonTest {
  private final Documents documents = new Documents(new Limits(1 << 20, 2 << 20, 4 << 20, 500_000));

  @AfterEach
  void close() {
    documents.close();
  }

  private void set(String text) {
    assertEquals("+OK", documents.run("JSON.SET", "k", "$", text));
  }

  private void assertRefused(String cause, String... command) {
    Digest before = documents.store.keyspace.digest();
    String reply = documents.run(command);
    assertTrue(
        reply.startsWith("-ERR") && reply.contains(cause),
        reply.substring(0, Math.min(200, reply.length())));
    assertEquals(before, documents.store.keyspace.digest());
  }

  private static String nested(int depth, String inner) {
    return "[".repeat(depth) + inner + "]".repeat(depth);
  }

  @Test
  void nestingEndsAt128Levels() {
    assertRefused("(128 levels) at line 1 column 129", "JSON.SET", "k", "$", "[".repeat(500_000));
    set(nested(127, "{}"));
    String deepest = "$" + "[0]".repeat(127);
    assertEquals("+OK", documents.run("JSON.SET", "k", deepest + ".a", "1"));
    Digest before = documents.store.keyspace.digest();
    assertEquals("$-1", documents.run("JSON.SET", "k", deepest + ".b", "[]"));
    assertEquals("$-1", documents.run("JSON.SET", "k", "$[0]", nested(128, "")));
    assertEquals("$-1", documents.run("JSON.MERGE", "k", deepest, "{\"a\":{}}"));
    assertEquals(before, documents.store.keyspace.digest());
    assertRefused("128 levels", "JSON.ARRAPPEND", "k", "$..*", "[[]]");
  }

  @Test
  void pathsThatVisitTooMuchAreRefused() {
    set(nested(127, "1"));
    assertRefused("more than 500000 elements", "JSON.GET", "k", "$" + "..*".repeat(20) + ".none");
    assertRefused("more than 500000 elements", "JSON.DEL", "k", "$" + "[0,0]".repeat(60));
    assertRefused(
        "descend more than 400",
        "JSON.GET",
        "k",
        "$" + "..[?(@[0]==1&&$".repeat(9) + ")]".repeat(9));
    assertRefused("nested 64 levels", "JSON.GET", "k", "$[?" + "(".repeat(100_000));
    assertRefused("262144 bytes", "JSON.GET", "k", "$" + ".a".repeat(200_000));
  }

  @Test
  void resultsThatMultiplyAreRefused() {
    set(join(30_000, "[", i -> "0", "]"));
    String large = "\"" + "x".repeat(100_000) + "\"";
    assertRefused("working memory", "JSON.NUMINCRBY", "k", "$[*]", "1");
    assertRefused("working memory", "JSON.SET", "k", "$[:100]", large);
    assertRefused("maximum allowed size (1048576 bytes)", "JSON.SET", "k", "$[:11]", large);
    assertRefused(
        "maximum allowed size", "JSON.SET", "k", "$", join(100_000, "[", i -> "1e15", "]"));
    assertRefused("reply exceeds", "JSON.GET", "k", "INDENT", large);
    assertRefused("reply exceeds", "JSON.GET", "k", "$[" + "*,".repeat(9) + "*]", "NEWLINE", large);
  }

  /** Uses the size limits that a node with a 10 MiB heap would have. */
  @Test
  void copiesAndIndexesOfLargeArgumentsFitTheHeap() {
    String text = '"' + "x".repeat(1 << 20) + '"';
    String wide = join(200_000, "{", i -> "\"" + i + "\":0", "}");
    String payload = dumpOf(wide);
    try (Store small = new Store(new Limits(64 << 20, 64 << 20, 66 << 20, 5_000_000, 4 << 20))) {
      for (String reply :
          List.of(
              small.run("JSON.SET", "k", "$", wide),
              small.run("JSON.SET", "k", "$", " [" + text + "," + text + "]"),
              small.run("JSON.MSET", "a", "$", text, "b", "$", text, "c", "$", text),
              small.run("RESTORE", "k", "0", payload))) {
        assertTrue(reply.startsWith("-ERR") && reply.contains("-Xmx"), reply);
      }
      assertEquals(":0", small.run("EXISTS", "k", "a", "b", "c"));
      assertEquals("+OK", small.run("JSON.SET", "k", "$", "[" + text + "," + text + "]"));
    }
  }

  private static String dumpOf(String text) {
    try (Store store = new Store(Limits.STANDARD)) {
      store.run("JSON.SET", "k", "$", text);
      String reply =
          new String(store.runRaw("DUMP".getBytes(ISO_8859_1), new byte[] {'k'}), ISO_8859_1);
      return reply.substring(reply.indexOf('\n') + 1, reply.length() - 2);
    }
  }

  @Test
  void regularExpressionsAreBounded() {
    set("{\"s\":\"" + "a".repeat(5000) + "!\",\"p\":\"((a{999}){999}){999}\"}");
    assertEquals("[]", documents.text("JSON.GET", "k", "$[?(@=~'^(a+)+$')]"));
    assertRefused("repetitions", "JSON.GET", "k", "$[?(@=~$.p)]");
    assertRefused("repetitions", "JSON.GET", "k", "$[?(@=~'(a{99})\\Q\\E{99}')]");
    assertRefused(
        "more than 500000", "JSON.GET", "k", "$[?(" + "@=~'a{900}b'||".repeat(9) + "@.x)]");
    assertRefused("U+1C80", "JSON.GET", "k", "$[?(@=~'(?i)\u1c80')]");
    assertRefused("U+1C80", "JSON.GET", "k", "$[?(@=~'(?i)[b-\\x{2000}]')]");
    assertEquals("[]", documents.text("JSON.GET", "k", "$[?(@=~'(?i)[一-龥]')]"));
  }

  /** RE2/J recurses when it compiles and matches these patterns. */
  @Test
  void theDeepestPatternsFitAThreadsStack() throws InterruptedException {
    set(nested(127, "\"ab\""));
    String[] patterns = {
      "a{0,999}a{0,999}", "(|){660}", "(".repeat(999) + ")".repeat(999), "a?".repeat(999)
    };
    for (String pattern : patterns) {
      String[] reply = new String[1];
      Thread lane =
          new Thread(
              null,
              () -> reply[0] = documents.text("JSON.GET", "k", "$..[?(@=~'" + pattern + "')]"),
              "lane",
              1 << 20);
      lane.start();
      lane.join();
      assertEquals("[\"ab\"]", reply[0], pattern);
    }
  }

  @Test
  void manyDuplicateNamesKeepTheirFirstPlaceAndLastValue() {
    set(join(50_000, "{", i -> "\"" + i % 100 + "\":" + i, "}"));
    assertEquals(
        join(100, "{", i -> "\"" + i + "\":" + (49_900 + i), "}"), documents.text("JSON.GET", "k"));
  }
}
