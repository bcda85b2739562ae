package io.pontoon.tests.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.pontoon.common.env.Clock;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Target;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Reads all keys of servers with ordinary commands, as a check that shares no code with the import.
 */
final class Contents {
  /**
   * The tolerance for TTLs. Old servers replicate relative TTLs, which arrive a little late, and
   * reading takes time.
   */
  private static final long TOLERANCE_MILLIS = 2_000;

  private final Map<String, String> values = new ConcurrentSkipListMap<>();
  private final Map<String, Long> deadlines = new ConcurrentSkipListMap<>();

  private Contents(List<Integer> ports) {
    for (int port : ports) {
      try (RespConnection server = RespConnection.open(port)) {
        for (int db = 0; db < 16 && !server.call("SELECT", "" + db).isError(); db++) {
          read(port, "" + db, new ConcurrentLinkedQueue<>(server.call("KEYS", "*").texts()));
        }
      }
    }
  }

  /** Reads the keys on several connections in parallel, for speed. */
  private void read(int port, String database, Queue<String> keys) {
    Runnable reader =
        () -> {
          try (RespConnection server = RespConnection.open(port)) {
            server.ask("SELECT", database);
            for (String key = keys.poll(); key != null; key = keys.poll()) {
              read(server, database + " " + key, key);
            }
          }
        };
    Stream.generate(() -> CompletableFuture.runAsync(reader, Thread::startVirtualThread))
        .limit(Math.min(16, keys.size()))
        .toList()
        .forEach(CompletableFuture::join);
  }

  /** Asserts that Pontoon has exactly the keys of these masters, with their values and TTLs. */
  static void assertEqual(List<Integer> masters, Target pontoon) {
    Contents expected = new Contents(masters);
    Contents actual = new Contents(List.of(pontoon.port()));
    assertFalse(expected.values.isEmpty(), "the source has keys");
    Set<String> names = new TreeSet<>(expected.values.keySet());
    names.addAll(actual.values.keySet());
    names.forEach(name -> assertEquals(expected.values.get(name), actual.values.get(name), name));
    assertEquals(expected.deadlines.keySet(), actual.deadlines.keySet(), "what expires");
    expected.deadlines.forEach((name, deadline) ->
        assertEquals(
            (double) deadline, actual.deadlines.get(name), (double) TOLERANCE_MILLIS, name));
  }

  private void read(RespConnection server, String name, String key) {
    String type = server.call("TYPE", key).text();
    Object value =
        switch (type) {
          case "none" -> null;
          case "string" -> string(server, key);
          case "list" -> server.call("LRANGE", key, "0", "-1").texts();
          case "set" -> new TreeSet<>(server.call("SMEMBERS", key).texts());
          case "zset" -> scores(server.call("ZRANGE", key, "0", "-1", "WITHSCORES").texts());
          case "hash" -> hash(server, name, key);
          case "stream" -> stream(server, key);
          default -> "unsupported";
        };
    if (value != null) {
      values.put(name, type + " " + value);
      deadline(name, () -> server.call("PTTL", key).number());
    }
  }

  /**
   * Records a key's expiry time, computed from its TTL and the clock. Reads the TTL again if the
   * read was so slow that the result would be imprecise.
   */
  private void deadline(String name, LongSupplier ttl) {
    long before;
    long left;
    do {
      before = Clock.system().wallMillis();
      left = ttl.getAsLong();
    } while (Clock.system().wallMillis() - before > TOLERANCE_MILLIS / 4);
    if (left >= 0) {
      deadlines.put(name, before + left);
    }
  }

  private static String string(RespConnection server, String key) {
    String text = String.valueOf(server.call("GET", key).text());
    return text.length() > 1000 ? text.length() + " bytes, hash " + text.hashCode() : text;
  }

  private static Map<String, Double> scores(List<String> pairs) {
    Map<String, Double> scores = new LinkedHashMap<>();
    for (int i = 0; i < pairs.size(); i += 2) {
      scores.put(pairs.get(i), Double.parseDouble(pairs.get(i + 1).replace("inf", "Infinity")));
    }
    return scores;
  }

  private Map<String, String> hash(RespConnection server, String name, String key) {
    List<String> pairs = server.call("HGETALL", key).texts();
    Map<String, String> fields = new TreeMap<>();
    for (int i = 0; i < pairs.size(); i += 2) {
      fields.put(pairs.get(i), pairs.get(i + 1));
    }
    List<String> names = List.copyOf(fields.keySet());
    List<String> ask = new ArrayList<>(List.of("HPEXPIRETIME", key, "FIELDS", "" + names.size()));
    ask.addAll(names);
    Reply times = server.call(ask.toArray(String[]::new));
    for (int i = 0; !times.isError() && i < names.size(); i++) {
      if (times.parts().get(i).number() >= 0) {
        deadlines.put(name + " " + names.get(i), times.parts().get(i).number());
      }
    }
    return fields.isEmpty() ? null : fields;
  }

  private static List<Object> stream(RespConnection server, String key) {
    List<Object> all = new ArrayList<>(server.call("XRANGE", key, "-", "+").parts());
    all.add(field(server.call("XINFO", "STREAM", key), "last-generated-id"));
    for (Reply group : server.call("XINFO", "GROUPS", key).parts()) {
      String name = field(group, "name");
      all.add(name + " " + field(group, "last-delivered-id"));
      for (Reply pending : server.call("XPENDING", key, name, "-", "+", "1000000").parts()) {
        all.add(pending.texts().subList(0, 2));
      }
    }
    return all;
  }

  private static String field(Reply pairs, String name) {
    return pairs.parts().get(pairs.texts().indexOf(name) + 1).text();
  }
}
