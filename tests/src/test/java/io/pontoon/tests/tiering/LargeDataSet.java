package io.pontoon.tests.tiering;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * 320 MB of incompressible values, which are derived from their names. A queue, a stream and a hash
 * share one slot, and each of them is larger than a node's memory and a tool's heap.
 */
@NullMarked
final class LargeDataSet {
  static final String QUEUE = "{large}queue";
  private static final String STREAM = "{large}stream";
  private static final String HASH = "{large}hash";
  private static final int VALUE_BYTES = 1 << 10;
  private static final int STRINGS = 80 << 10;
  private static final int SMALL_HASHES = 8 << 10;
  private static final int FIELDS_OF_SMALL = 4;
  private static final int ELEMENTS = 72 << 10;
  private static final int ENTRIES = 68 << 10;
  private static final int FIELDS = 68 << 10;

  /** The values of one command on a collection, and the commands that are sent together. */
  private static final int BATCH = 32;

  private static final int PIPELINED = 512;

  /** Every thousandth element of the queue is this one, for {@code LREM}. */
  private static final String CANCELLED = "cancelled";

  private int generation;

  private static String value(String name, int number) {
    byte[] bytes = new byte[VALUE_BYTES];
    new SplittableRandom(((long) name.hashCode() << 32) + number).split().nextBytes(bytes);
    return new String(bytes, ISO_8859_1);
  }

  private static String element(int index) {
    return index % 1000 == 999 ? CANCELLED : value(QUEUE, index);
  }

  /** Sends {@code count} commands, {@code depth} at a time, none of which may fail. */
  private static void send(
      RespConnection to,
      int count,
      int depth,
      IntFunction<List<String>> command,
      ObjIntConsumer<Reply> check) {
    for (int first = 0; first < count; first += depth) {
      int end = Math.min(count, first + depth);
      ByteArrayOutputStream commands = new ByteArrayOutputStream();
      for (int i = first; i < end; i++) {
        commands.writeBytes(RespConnection.encode(command.apply(i)));
      }
      to.send(commands.toByteArray());
      for (int i = first; i < end; i++) {
        Reply reply = to.read();
        assertFalse(reply.isError(), reply::toString);
        check.accept(reply, i);
      }
    }
  }

  private static void write(RespConnection to, int count, IntFunction<List<String>> command) {
    send(to, count, PIPELINED, command, (_, _) -> {});
  }

  private static void writeBatches(
      RespConnection to, int count, String name, String key, IntFunction<List<String>> words) {
    send(to, count / BATCH, BATCH, i -> command(name, key, i * BATCH, BATCH, words), (_, _) -> {});
  }

  /** A command whose further words belong to {@code count} numbers from {@code first} on. */
  private static List<String> command(
      String name, String key, int first, int count, IntFunction<List<String>> words) {
    List<String> command = new ArrayList<>(List.of(name, key));
    IntStream.range(first, first + count).mapToObj(words).forEach(command::addAll);
    return command;
  }

  private static List<String> field(String key, int number) {
    return List.of("f" + number, value(key, number));
  }

  void load(RespConnection to) {
    rewriteStrings(to);
    write(
        to,
        SMALL_HASHES,
        i -> command("HSET", "h" + i, 0, FIELDS_OF_SMALL, f -> field("h" + i, f)));
    writeBatches(to, ELEMENTS, "RPUSH", QUEUE, i -> List.of(element(i)));
    write(to, ENTRIES, i -> List.of("XADD", STREAM, "1-" + i, "job", value(STREAM, i)));
    writeBatches(to, FIELDS, "HSET", HASH, i -> field(HASH, i));
  }

  void rewriteStrings(RespConnection to) {
    generation++;
    write(to, STRINGS, i -> List.of("SET", "s" + i, value("s" + generation, i)));
  }

  /** Reads every value. */
  void verify(RespConnection from) {
    send(
        from,
        STRINGS,
        PIPELINED,
        i -> List.of("GET", "s" + i),
        (reply, i) -> assertTrue(value("s" + generation, i).equals(reply.text()), "s" + i));
    send(
        from,
        SMALL_HASHES,
        PIPELINED,
        i -> command("HMGET", "h" + i, 0, FIELDS_OF_SMALL, f -> List.of("f" + f)),
        (reply, i) -> assertValues(reply.texts(), "h" + i, 0, FIELDS_OF_SMALL));
    verifyList(from, QUEUE, IntStream.range(0, ELEMENTS).toArray());
    verifyStream(from);
    assertEquals(FIELDS, from.ask("HLEN", HASH).number());
    send(
        from,
        FIELDS / BATCH,
        BATCH,
        i -> command("HMGET", HASH, i * BATCH, BATCH, f -> List.of("f" + f)),
        (reply, i) -> assertValues(reply.texts(), HASH, i * BATCH, BATCH));
  }

  private static void assertValues(List<String> values, String key, int first, int count) {
    assertEquals(count, values.size(), key);
    for (int i = 0; i < count; i++) {
      assertTrue(value(key, first + i).equals(values.get(i)), key + " at " + (first + i));
    }
  }

  private static void verifyStream(RespConnection from) {
    assertEquals(ENTRIES, from.ask("XLEN", STREAM).number());
    send(
        from,
        ENTRIES / BATCH,
        BATCH,
        i -> List.of("XRANGE", STREAM, "1-" + i * BATCH, "+", "COUNT", Integer.toString(BATCH)),
        (reply, i) ->
            assertValues(
                reply.parts().stream().map(entry -> entry.parts().get(1).texts().get(1)).toList(),
                STREAM,
                i * BATCH,
                BATCH));
  }

  private static void verifyList(RespConnection from, String key, int[] elements) {
    assertEquals(elements.length, from.ask("LLEN", key).number());
    for (int first = 0; first < elements.length; first += PIPELINED) {
      int end = Math.min(elements.length, first + PIPELINED);
      List<String> expected =
          IntStream.range(first, end).mapToObj(i -> element(elements[i])).toList();
      Reply range = from.ask("LRANGE", key, Integer.toString(first), Integer.toString(end - 1));
      assertTrue(expected.equals(range.texts()), key + " from " + first);
    }
  }

  /** Copies the queue, removes elements all over the copy, verifies it, and deletes it. */
  static void copyAndRemove(RespConnection client) {
    String copy = QUEUE + ":copy";
    int[] kept = IntStream.range(0, ELEMENTS).filter(i -> !element(i).equals(CANCELLED)).toArray();
    assertEquals(1, client.ask("COPY", QUEUE, copy).number());
    assertEquals(ELEMENTS - kept.length, client.ask("LREM", copy, "0", CANCELLED).number());
    verifyList(client, copy, kept);
    assertEquals(1, client.ask("DEL", copy).number());
  }

  /**
   * Writes so many megabytes of keys with an expiry, and takes them back; returns how many were
   * gone.
   */
  static int passThroughCache(RespConnection client, int megabytes) {
    int count = megabytes << 8;
    write(client, count, i -> List.of("SET", "c" + i, value("c", i).repeat(4), "EX", "86400"));
    int[] gone = {0};
    send(
        client,
        count,
        PIPELINED,
        i -> List.of("GETDEL", "c" + i),
        (reply, i) -> {
          assertTrue(reply.isNil() || value("c", i).repeat(4).equals(reply.text()), "c" + i);
          gone[0] += reply.isNil() ? 1 : 0;
        });
    return gone[0];
  }
}
