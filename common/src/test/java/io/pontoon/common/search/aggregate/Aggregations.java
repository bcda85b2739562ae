package io.pontoon.common.search.aggregate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.query.Match;
import io.pontoon.common.search.row.MemoryAccount;
import io.pontoon.common.search.row.MemoryPool;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/** Runs aggregations over documents that all match, divided among groups, in short slices. */
final class Aggregations {
  record Document(String key, Map<String, Object> fields) implements Match {
    @Override
    public double score() {
      return 2;
    }

    @Override
    public double distance(int position) {
      return (Double) fields.get("n");
    }

    @Override
    public Object value(String name) {
      return fields.get(name);
    }

    @Override
    public String load(String name) {
      return fields.containsKey(name) ? "[\"" + fields.get(name) + "\"]" : null;
    }

    @Override
    public void loadAll(BiConsumer<String, String> visitor) {
      new TreeMap<>(fields).forEach((name, value) -> visitor.accept(name, value.toString()));
    }

    @Override
    public List<String> matchedTerms() {
      return List.of("red", "bike");
    }

    @Override
    public void charge(long units) {}
  }

  static final long SLICE = 2000;

  private Aggregations() {}

  static AggregateRequest request(String schema, String arguments) {
    IndexDefinition definition = IndexDefinition.parse(words("index " + schema));
    return AggregateRequest.parse(words(arguments), definition, 2);
  }

  /** Splits at spaces; {@code ~} represents a space within a word. */
  static List<String> words(String text) {
    return Arrays.stream(text.split(" ", -1)).map(word -> word.replace('~', ' ')).toList();
  }

  static List<byte[]> parts(
      AggregateRequest request, List<Document> documents, int groups, MemoryPool pool) {
    List<Document> shuffled = new ArrayList<>(documents);
    Collections.shuffle(shuffled, new Random(groups));
    List<byte[]> parts = new ArrayList<>();
    for (int group = 0; group < groups; group++) {
      MemoryAccount memory = new MemoryAccount(pool);
      GroupAggregation aggregation = new GroupAggregation(request, memory);
      for (int i = group; i < shuffled.size(); i += groups) {
        aggregation.accept(shuffled.get(i));
        if (i % 100 == 0) {
          aggregation.spill();
        }
      }
      boolean done = false;
      while (!done) {
        done = aggregation.finish(SLICE);
      }
      assertEquals(aggregation.result().length, memory.bytes());
      memory.release();
      parts.add(aggregation.result());
    }
    return parts;
  }

  static ResultRows rows(AggregateRequest request, List<Document> documents, int groups) {
    MemoryPool pool = new MemoryPool(64 << 20);
    RouterAggregation aggregation =
        new RouterAggregation(
            request, parts(request, documents, groups, pool), new MemoryAccount(pool));
    ResultRows rows = null;
    while (rows == null) {
      rows = aggregation.step(SLICE);
    }
    return rows;
  }

  static String bytes(AggregateReply reply) {
    RespWriter out = null;
    while (out == null) {
      out = reply.step(SLICE);
    }
    return ByteStrings.of(out.toBytes());
  }

  /** A RESP2 reply as nested lists. */
  static String printed(AggregateReply reply) {
    return String.valueOf(read(Arrays.asList(bytes(reply).split("\r\n", -1)).iterator()));
  }

  private static Object read(Iterator<String> lines) {
    String line = lines.next();
    int number = Integer.parseInt(line.substring(1));
    return switch (line.charAt(0)) {
      case '*' -> IntStream.range(0, number).mapToObj(_ -> read(lines)).toList();
      case '$' -> number < 0 ? "nil" : lines.next();
      default -> number;
    };
  }
}
