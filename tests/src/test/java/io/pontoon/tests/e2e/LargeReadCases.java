package io.pontoon.tests.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** The cases of {@code large-replies.txt}, and the values that they read. */
final class LargeReadCases {
  private static final int ELEMENTS = 24;
  private static final int ELEMENT_BYTES = 256 << 10;
  private static final int SAMPLES = 80_000;
  private static final String SCRIPT = "return{redis.call('GET',KEYS[1])}";

  /** {@code kind} describes the reply, and {@code text} is the command with its placeholders. */
  record Case(char kind, String text) {
    boolean isLong() {
      return kind == '=' || kind == '~';
    }

    @Override
    public String toString() {
      return text;
    }
  }

  /** The hash tags of the two copies of each value, which lie in different groups. */
  final String tag = "{0}";

  final String otherTag;
  private final String sha;

  static List<Case> all() {
    try (InputStream in = LargeReadCases.class.getResourceAsStream("/large-replies.txt")) {
      return new String(in.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.isEmpty() && !line.startsWith("#"))
          .map(line -> new Case(line.charAt(0), line.substring(2)))
          .toList();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /** Stores the values. */
  LargeReadCases(RespConnection client) {
    int other = 1;
    while (groupOf(client, "{" + other + "}") == groupOf(client, tag)) {
      other++;
    }
    otherTag = "{" + other + "}";
    sha = client.ask("SCRIPT", "LOAD", SCRIPT).text();
    client.ask(
        "FUNCTION",
        "LOAD",
        "#!lua name=large\nredis.register_function{function_name='get', flags={'no-writes'},"
            + " callback=function(keys) return {redis.call('GET', keys[1])} end}");
    String schema = "SCHEMA tag TAG vector VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2";
    run(client, "FT.CREATE index PREFIX 2 @document: &document: " + schema, tag, "");
    run(client, "FT.DICTADD dictionary word", tag, "");
    for (String each : List.of(tag, otherTag)) {
      storeSingleValues(client, each);
      for (int i = 0; i < ELEMENTS; i++) {
        storeElement(client, each, i);
      }
      storeSeries(client, each + "series");
    }
  }

  static long groupOf(RespConnection client, String key) {
    List<Reply> route = client.ask("ROUTE", key).parts();
    return route.get(route.stream().map(Reply::text).toList().indexOf("group") + 1).number();
  }

  /** Random digits, so that no dump compresses them much. */
  static String element(int number) {
    char[] digits = new char[ELEMENT_BYTES];
    Random random = new Random(number);
    for (int i = 0; i < digits.length; i++) {
      digits[i] = (char) ('0' + random.nextInt(10));
    }
    return new String(digits);
  }

  private void storeSingleValues(RespConnection client, String own) {
    for (String command :
        List.of(
            "SET @short abc",
            "PFADD @counted a b",
            "RPUSH @names @string &string",
            "XGROUP CREATE @stream group 0 MKSTREAM",
            "JSON.SET @json $ []",
            "BF.RESERVE @bloom 0.01 3000000",
            "CF.RESERVE @cuckoo 3000000",
            "CMS.INITBYDIM @sketch 10000 5",
            "TOPK.RESERVE @top 24 1000 5 0.9",
            "TDIGEST.CREATE @digest",
            "TDIGEST.ADD @digest 1 2 3",
            "TS.CREATE @series LABELS kind large")) {
      run(client, command, own, "");
    }
  }

  private void storeElement(RespConnection client, String own, int number) {
    String element = element(number);
    for (String command :
        List.of(
            "APPEND @string LONG",
            "RPUSH @list LONG",
            "ARINSERT @array LONG",
            "SADD @set LONG",
            "ZADD @zset 1 LONG",
            "GEOADD @geo 13.# 38 LONG",
            "HSET @hash LONG LONG",
            "XADD @stream * field LONG",
            "XREADGROUP GROUP group LONG STREAMS @stream >",
            "VADD @vectors VALUES 2 1 # LONG",
            "BF.ADD @bloom LONG",
            "CF.ADD @cuckoo LONG",
            "TOPK.ADD @top LONG",
            "FT.SUGADD @suggestions s# 1 PAYLOAD LONG",
            "HSET @document:# tag t vector 00000000 text LONG")) {
      run(client, command.replace("#", "" + number), own, element);
    }
    client.ask("JSON.ARRAPPEND", own + "json", "$", "{\"" + element + "\":\"x\"}");
    client.ask("SET", own + ":name:" + element, "x");
  }

  private static void storeSeries(RespConnection client, String key) {
    List<String> words = new ArrayList<>(List.of("TS.MADD"));
    for (int i = 1; i <= SAMPLES; i++) {
      words.addAll(List.of(key, "" + i, "" + i * 1.25));
      if (i % 4000 == 0) {
        client.ask(words.toArray(String[]::new));
        words.subList(1, words.size()).clear();
      }
    }
  }

  private void run(RespConnection client, String text, String own, String element) {
    Reply reply = client.call(words(text, own, element).toArray(String[]::new));
    assertFalse(reply.isError(), () -> text + ": " + reply);
  }

  List<String> words(String text) {
    return words(text, tag, text.contains("LONG") ? element(0) : "");
  }

  /** A word that begins with two at signs stands for itself with one. */
  private List<String> words(String text, String own, String element) {
    Map<String, String> whole = Map.of("LONG", element, "SHA", sha);
    return Arrays.stream(text.split(" ", -1))
        .map(word ->
            switch (word.charAt(0)) {
              case '@' -> (word.startsWith("@@") ? "" : own) + word.substring(1);
              case '&' -> otherTag + word.substring(1);
              default -> whole.getOrDefault(word, word);
            })
        .toList();
  }
}
