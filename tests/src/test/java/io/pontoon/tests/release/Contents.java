package io.pontoon.tests.release;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/** What a client reads from a cluster that {@link FixtureWorkload} has filled, as lines of text. */
final class Contents {
  /** Two Chinese words without a space, as UTF-8: "folding" and "bicycle". */
  static final String CHINESE_TEXT = utf8("折叠自行车");

  private static final int VALUE_CHARS_MAX = 160;

  private static final List<String> OPTIONS =
      List.of(
          "hash-max-listpack-entries",
          "set-max-intset-entries",
          "list-max-listpack-size",
          "zset-max-listpack-entries",
          "slowlog-max-len",
          "maxmemory-samples",
          "tcp-keepalive",
          "hz");

  private final RespConnection client;
  private final long epoch;

  private Contents(RespConnection client) {
    this.client = client;
    this.epoch = call("PEXPIRETIME", FixtureWorkload.EPOCH_KEY).number();
  }

  static List<String> read(int port) {
    try (RespConnection client = RespConnection.open(port)) {
      return new Contents(client).lines();
    }
  }

  private List<String> lines() {
    List<String> lines = new ArrayList<>();
    for (int database = 0; database < 16; database++) {
      call("SELECT", Integer.toString(database));
      for (String key : sorted(call("KEYS", "*"))) {
        lines.add("db" + database + " " + describe(key));
      }
    }
    call("SELECT", "0");
    indexes().forEach(index -> lines.add("index " + index + " " + search(index)));
    indexes().stream()
        .filter(index -> index.endsWith("-features"))
        .forEach(index -> lines.add("features " + index + " " + searchFeatures(index)));
    sorted(call("ACL", "LIST")).forEach(lines::add);
    for (Reply library : call("FUNCTION", "LIST", "WITHCODE").parts()) {
      lines.add("library " + text(library));
    }
    OPTIONS.forEach(option -> lines.add("option " + text(call("CONFIG", "GET", option))));
    return lines.stream().map(Contents::printable).sorted().toList();
  }

  /** The names and aliases of the indexes. A cluster below version 8 has none. */
  private List<String> indexes() {
    Reply list = client.call("FT._LIST");
    if (list.isError()) {
      return List.of();
    }
    return list.texts().stream()
        .flatMap(name -> Stream.of(name, name.replace("-hashes", "-alias")))
        .distinct()
        .toList();
  }

  private String search(String index) {
    Await.until(
        index + " is complete",
        Await.PATIENCE,
        () -> text(client.call("FT.INFO", index)).contains(" indexing, 0,"));
    String nearest = "*=>[KNN 2 @shape $v]";
    return text(call("FT.SEARCH", index, "fold @price:[10 40]", "NOCONTENT", "SORTBY", "price"))
        + text(
            call(
                "FT.SEARCH",
                index,
                nearest,
                "NOCONTENT",
                "SORTBY",
                "price",
                "PARAMS",
                "2",
                "v",
                "\0".repeat(8),
                "DIALECT",
                "2"));
  }

  /** Reads an index's search features, including the dictionary with the same name. */
  private List<String> searchFeatures(String index) {
    String shape =
        "FT.SEARCH;" + index + ";@area:[CONTAINS $p];PARAMS;2;p;POINT(1.2 1.2);DIALECT;2;NOCONTENT";
    return Stream.of(
            call(shape.split(";", -1)),
            call("FT.SEARCH", index, utf8("自行车"), "NOCONTENT", "SORTBY", "price"),
            call("FT.SEARCH", index, "crease", "NOCONTENT", "SORTBY", "price"),
            call("FT.SYNDUMP", index),
            call("FT.DICTDUMP", index))
        .map(Contents::text)
        .toList();
  }

  private static String utf8(String text) {
    return new String(text.getBytes(UTF_8), ISO_8859_1);
  }

  private String describe(String key) {
    String type = call("TYPE", key).text();
    String value =
        switch (type) {
          case "string" -> text(call("GET", key));
          case "list" -> text(call("LRANGE", key, "0", "-1"));
          case "set" -> sorted(call("SMEMBERS", key)).toString();
          case "zset" -> text(call("ZRANGE", key, "0", "-1", "WITHSCORES"));
          case "hash" -> hash(key);
          case "stream" -> stream(key);
          case "ReJSON-RL" -> text(call("JSON.GET", key));
          case "MBbloom--", "MBbloomCF", "CMSk-TYPE", "TopK-TYPE", "TDIS-TYPE", "array" ->
              text(call("DUMP", key));
          case "TSDB-TYPE" -> series(key);
          case "vectorset" -> vectorSet(key);
          case "trietype0" ->
              text(call("FT.SUGGET", key, "fo", "MAX", "999", "WITHSCORES", "WITHPAYLOADS"));
          default -> throw new IllegalStateException(key + " has the unknown type " + type);
        };
    String encoding = call("OBJECT", "ENCODING", key).text();
    return String.join(" ", key, type, encoding, shorten(value))
        + expiry(call("PEXPIRETIME", key).number());
  }

  private String hash(String key) {
    List<String> fields = call("HGETALL", key).texts();
    List<String> query = new ArrayList<>(List.of("HPEXPIRETIME", key, "FIELDS"));
    query.add(Integer.toString(fields.size() / 2));
    IntStream.range(0, fields.size() / 2).forEach(i -> query.add(fields.get(2 * i)));
    List<Reply> times = call(query.toArray(String[]::new)).parts();
    return IntStream.range(0, times.size())
        .mapToObj(
            i -> fields.get(2 * i) + "=" + fields.get(2 * i + 1) + expiry(times.get(i).number()))
        .sorted()
        .toList()
        .toString();
  }

  /** Reads a time series, with LATEST to show the open bucket of a rule. */
  private String series(String key) {
    return text(call("TS.RANGE", key, "-", "+", "LATEST"))
        + (call("TS.QUERYINDEX", "kind=fixture").texts().contains(key) ? " labelled" : "");
  }

  private String vectorSet(String key) {
    return call("VRANGE", key, "-", "+").texts().stream()
        .map(name -> name + text(call("VEMB", key, name)) + text(call("VGETATTR", key, name)))
        .toList()
        .toString();
  }

  private String stream(String key) {
    Reply groups = call("XINFO", "GROUPS", key);
    String pending = groups.parts().isEmpty() ? "" : text(call("XPENDING", key, "g"));
    return text(groups) + pending + text(call("XRANGE", key, "-", "+"));
  }

  /**
   * Formats an expiry time as whole minutes after a reference key's expiry. Absolute times cannot
   * be compared, because they shift on a machine whose clock is behind the log's time. The state
   * checksums cover the exact values.
   */
  private String expiry(long millis) {
    return millis < 0 ? "" : " expires=epoch+" + Math.round((millis - epoch) / 60_000.0) + "min";
  }

  private Reply call(String... words) {
    Reply reply = client.call(words);
    if (reply.isError()) {
      throw new IllegalStateException(String.join(" ", words) + ": " + reply);
    }
    return reply;
  }

  private static List<String> sorted(Reply array) {
    return array.texts().stream().sorted().toList();
  }

  private static String text(Reply reply) {
    return reply.parts() == null
        ? String.valueOf(reply.text())
        : reply.parts().stream().map(Contents::text).toList().toString();
  }

  private static String shorten(String value) {
    if (value.length() <= VALUE_CHARS_MAX) {
      return value;
    }
    CRC32 crc = new CRC32();
    crc.update(value.getBytes(ISO_8859_1));
    return "%s... length=%d crc=%08x"
        .formatted(value.substring(0, 40), value.length(), crc.getValue());
  }

  private static String printable(String line) {
    return line.chars()
        .mapToObj(c -> c >= ' ' && c <= '~' ? Character.toString(c) : "\\x%02x".formatted(c))
        .collect(Collectors.joining())
        .stripTrailing();
  }
}
