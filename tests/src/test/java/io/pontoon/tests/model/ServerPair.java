package io.pontoon.tests.model;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.fail;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.RedisServer;
import io.pontoon.tests.harness.Target;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A release of Redis or Valkey paired with Pontoon. Both get the same pipelines, and must agree.
 */
final class ServerPair implements AutoCloseable {
  private static final Pattern FRACTION =
      Pattern.compile("(?:\\$[0-9]+\r\n|,)(-?[0-9]+\\.[0-9]+(?:e-[0-9]+)?)(?=\r)");

  /** An idle time, which is followed by a delivery count. */
  private static final Pattern IDLE = Pattern.compile("\n:([0-9]+)(?=\r\n:[0-9]+\r\n)");

  private static final String SORTED_FIELDS =
      "local\tf=redis.call('HKEYS',KEYS[1])table.sort(f)for\ti,n\tin\tipairs(f)do"
          + "\tf[i]={n,redis.call('HGET',KEYS[1],n),redis.call('HPEXPIRETIME',KEYS[1],'FIELDS',1,n)}end"
          + "\treturn\tf";

  private static final String VECTORS =
      "local\te=redis.call('VRANGE',KEYS[1],'-','+')for\ti,n\tin\tipairs(e)do"
          + "\te[i]={n,redis.call('VEMB',KEYS[1],n,'RAW')[2],redis.call('VGETATTR',KEYS[1],n)}end"
          + "\treturn\te";

  /** The commands that read a whole value, by its type. */
  private static final Map<String, String> READS =
      Map.of(
          "none", "EXISTS %s",
          "string", "PEXPIRETIME %1$s; GET %1$s",
          "list", "PEXPIRETIME %1$s; LLEN %1$s; LRANGE %1$s 0 -1",
          "hash", "PEXPIRETIME %1$s; HLEN %1$s; EVAL " + SORTED_FIELDS + " 1 %1$s",
          "set", "PEXPIRETIME %1$s; SCARD %1$s; SORT_RO %1$s ALPHA",
          "zset", "PEXPIRETIME %1$s; ZCARD %1$s; ZRANGE %1$s 0 -1 WITHSCORES",
          "stream", "PEXPIRETIME %1$s; XLEN %1$s; XRANGE %1$s - +; XINFO GROUPS %1$s",
          "array", "PEXPIRETIME %1$s; ARCOUNT %1$s; ARNEXT %1$s; ARSCAN %1$s 0 9999999",
          "vectorset", "PEXPIRETIME %1$s; VCARD %1$s; EVAL " + VECTORS + " 1 %1$s");

  private final RedisServer server;
  final Side theirs;
  final Side ours;
  private final Deque<String> history = new ArrayDeque<>();

  ServerPair(String release, int protocol, Target target) {
    server = RedisServer.ofRelease(release);
    theirs = new Side(server, protocol);
    ours = new Side(target, protocol);
    if (release.startsWith("redis")) {
      compare("CONFIG SET notify-keyspace-events EAnoc");
    }
  }

  void compare(String line) {
    compare(NewerCommands.parse(line));
  }

  void compare(List<List<String>> commands) {
    List<String> expected = theirs.exchange(commands);
    List<String> actual = ours.exchange(commands);
    for (int i = 0; i < commands.size(); i++) {
      history.addFirst(excerpt(shorten(commands.get(i)), 0));
      assertAlike(expected.get(i), actual.get(i), "the reply");
    }
    assertAlike(expected.getLast(), actual.getLast(), "the events");
  }

  private void assertAlike(String expected, String actual, String what) {
    if (!expected.equals(actual)) {
      String theirText = shorten(expected);
      String ourText = shorten(actual);
      int from = Math.max(0, Arrays.mismatch(theirText.toCharArray(), ourText.toCharArray()) - 100);
      fail(
          "%s: expected <%s> but was <%s>; %s"
              .formatted(what, excerpt(theirText, from), excerpt(ourText, from), recent()));
    }
  }

  private static String excerpt(String text, int from) {
    return text.substring(from, Math.min(text.length(), from + 400));
  }

  private String recent() {
    return "newest first:\n" + String.join("\n", history.stream().limit(40).toList());
  }

  private static String shorten(Object text) {
    return text.toString()
        .replace("v".repeat(1000), "…")
        .replace("v".repeat(50), "·")
        .replace("\r\n", " ");
  }

  /** Asserts that both sides have the same values under these keys, in the first two databases. */
  void compareContents(List<String> keys) {
    for (String database : List.of("1", "0")) {
      compare("SELECT " + database);
      List<String> expected = theirs.contents(keys);
      List<String> actual = ours.contents(keys);
      for (int i = 0; i < keys.size(); i++) {
        assertAlike(expected.get(i), actual.get(i), keys.get(i) + " in database " + database);
      }
    }
  }

  /** Dumps the key on both servers, and restores each dump on the other server. */
  void swapDumps(String key) {
    String fromTheirs = theirs.dump(key);
    theirs.restore(key, ours.dump(key));
    ours.restore(key, fromTheirs);
  }

  @Override
  public void close() {
    theirs.close();
    server.close();
    ours.close();
  }

  /** One server with a client, and another that receives its keyspace events. */
  record Side(RespConnection client, RespConnection listener) {
    Side(Target server, int protocol) {
      this(server.connect(), server.connect());
      client.call("HELLO", "" + protocol);
      client.call("FLUSHALL");
      client.call("CONFIG", "SET", "notify-keyspace-events", "EAn");
      listener.call("PSUBSCRIBE", "__keyevent*");
    }

    /**
     * Returns the replies, and then all events ordered by key, because events of different groups
     * may be reordered.
     */
    List<String> exchange(List<List<String>> commands) {
      List<String> heard = new ArrayList<>();
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      commands.forEach(command -> bytes.writeBytes(RespConnection.encode(command)));
      client.send(bytes.toByteArray());
      boolean hasIdleTimes = false;
      for (List<String> command : commands) {
        String reply = new String(client.readRaw(), ISO_8859_1);
        reply = command.getFirst().startsWith("V") ? reprintFractions(reply) : reply;
        hasIdleTimes |= command.contains("XPENDING") || command.contains("XREADGROUP");
        heard.add(hasIdleTimes ? roundIdleTimes(reply) : reply);
        hasIdleTimes &= reply.equals("+QUEUED\r\n");
      }
      client.call("PUBLISH", "__keyevent", "no more");
      Map<String, String> events = new TreeMap<>();
      for (List<Reply> event = listener.read().parts();
          !event.get(3).text().equals("no more");
          event = listener.read().parts()) {
        events.merge(
            event.get(3).text(),
            event.get(2).text().split(":", 2)[1],
            (all, next) -> all + " " + next);
      }
      heard.add(events.toString());
      return heard;
    }

    /** Normalizes decimals, because Redis does not always print the shortest digits of a double. */
    private static String reprintFractions(String reply) {
      return FRACTION
          .matcher(reply)
          .replaceAll(found ->
              found.group().substring(0, 1).replace("$", "\\$")
                  + Double.parseDouble(found.group(1)));
    }

    /**
     * Rounds the idle times in a reply, and limits them to a maximum. The limit is needed because a
     * released stream entry counts as idle since 1970, so its idle time depends on the clock.
     */
    private static String roundIdleTimes(String reply) {
      return IDLE.matcher(reply)
          .replaceAll(idle ->
              "\n:" + Math.min(Long.parseLong(idle.group(1)) / NewerCommands.IDLE_UNIT, 150_000));
    }

    /** Each key's type, expiry and whole value, in an order that is the same on all servers. */
    List<String> contents(List<String> keys) {
      keys.forEach(key -> client.send("TYPE", key));
      List<String> types = keys.stream().map(_ -> client.read().text()).toList();
      List<List<List<String>>> reads =
          IntStream.range(0, keys.size())
              .mapToObj(i -> NewerCommands.parse(READS.get(types.get(i)).formatted(keys.get(i))))
              .toList();
      reads.forEach(ofKey -> ofKey.forEach(read -> client.send(RespConnection.encode(read))));
      List<String> contents = new ArrayList<>();
      for (int i = 0; i < keys.size(); i++) {
        StringBuilder content = new StringBuilder(types.get(i));
        for (List<String> read : reads.get(i)) {
          String reply = new String(client.readRaw(), ISO_8859_1);
          assertFalse(reply.startsWith("-"), () -> read + ": " + reply);
          content.append(reply);
        }
        contents.add(content.toString());
      }
      return contents;
    }

    String dump(String key) {
      client.send("DUMP", key);
      String reply = new String(client.readRaw(), ISO_8859_1);
      return reply.substring(reply.indexOf('\n') + 1, reply.length() - 2);
    }

    void restore(String key, String payload) {
      List<String> restore = List.of("RESTORE", key, "0", payload, "REPLACE");
      assertEquals("+OK\r\n", exchange(List.of(restore)).getFirst());
    }

    void close() {
      client.call("CONFIG", "SET", "notify-keyspace-events", "");
      client.close();
      listener.close();
    }
  }
}
