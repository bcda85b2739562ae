package io.pontoon.tests.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Target;
import java.io.ByteArrayOutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Several clients that say the same to redis-server and to Pontoon, and must hear the same: replies
 * and pushes, in one order. A line is a client's name, a colon, and pipelined commands with
 * semicolons between them. {@code @name} stands for a client's id.
 */
final class Conversation implements AutoCloseable {
  private static final String END = "that is all";
  private static final int ANSWER_MILLIS =
      Integer.getInteger("pontoon.answer.millis", RespConnection.ANSWER_WITHIN_MILLIS);

  private final Side redis;
  private final Side pontoon;

  private static final class Side {
    final int[] ports;
    final Map<String, RespConnection> clients = new LinkedHashMap<>();
    final Map<String, String> ids = new HashMap<>();

    Side(int... ports) {
      this.ports = ports;
    }

    void say(String name, String commands) {
      if (!clients.containsKey(name)) {
        RespConnection client =
            RespConnection.open(ports[clients.size() % ports.length]).within(ANSWER_MILLIS);
        clients.put(name, client);
        ids.put("@" + name, client.call("CLIENT", "ID").text());
        if (name.endsWith("3")) {
          client.call("HELLO", "3");
        }
      }
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      for (String command : commands.split("; ")) {
        bytes.writeBytes(
            RespConnection.encode(
                Stream.of(command.split(" ")).map(word -> ids.getOrDefault(word, word)).toList()));
      }
      clients.get(name).send(bytes.toByteArray());
    }

    /** Awaits so many values, and takes what else comes before the reply to a PING. */
    List<String> hear(String name, int count) {
      RespConnection client = clients.get(name);
      List<String> heard = new ArrayList<>();
      try {
        while (heard.size() < count) {
          heard.add(client.read().toString());
        }
        client.send("PING", END);
        for (String next = client.read().toString();
            !next.contains(END);
            next = client.read().toString()) {
          heard.add(next);
        }
      } catch (UncheckedIOException e) {
        heard.add(e.getMessage());
      }
      return heard;
    }
  }

  /** Clients take Pontoon's ports in turn; those whose names end in 3 speak RESP3. */
  Conversation(Target redis, int... ports) {
    this.redis = new Side(redis.port());
    this.pontoon = new Side(ports);
  }

  /** Says each line when all have heard what the one before has caused. */
  void compare(String lines) {
    for (String line : lines.lines().toList()) {
      String[] said = line.split(": ", 2);
      redis.say(said[0], said[1]);
      pontoon.say(said[0], said[1]);
      Set<String> names = new LinkedHashSet<>(List.of(said[0]));
      names.addAll(redis.clients.keySet());
      for (String name : names) {
        List<String> expected = redis.hear(name, name.equals(said[0]) ? 1 : 0);
        assertEquals(expected, pontoon.hear(name, expected.size()), name + " after " + line);
      }
    }
  }

  /** A client sends one command, whose reply is not compared; the listener must hear the same. */
  void compareEffect(String name, List<String> command, String listener) {
    String[] words = command.toArray(String[]::new);
    if (!redis.clients.get(name).call(words).isError()) {
      createConsumerAsRedis72(redis.clients.get(name), command);
    }
    pontoon.clients.get(name).call(words);
    List<String> expected = redis.hear(listener, 0);
    assertEquals(expected, pontoon.hear(listener, expected.size()), command::toString);
  }

  /**
   * Since Redis 7.2 these commands create their consumer even when they get no entry, as here.
   * Where it exists already this does nothing.
   */
  private static void createConsumerAsRedis72(RespConnection redis, List<String> command) {
    List<String> upper = command.stream().map(word -> word.toUpperCase(Locale.ROOT)).toList();
    switch (upper.getFirst()) {
      case "XCLAIM", "XAUTOCLAIM" ->
          redis.call("XGROUP", "CREATECONSUMER", command.get(1), command.get(2), command.get(3));
      case "XREADGROUP" -> {
        String stream = command.get(upper.indexOf("STREAMS") + 1);
        redis.call("XGROUP", "CREATECONSUMER", stream, command.get(2), command.get(3));
      }
      default -> {}
    }
  }

  /** Leaves no subscription behind for the next test to count. */
  @Override
  public void close() {
    redis.clients.values().forEach(RespConnection::close);
    pontoon.clients.values().forEach(RespConnection::close);
    try (RespConnection client = RespConnection.open(pontoon.ports[0])) {
      client.call("CONFIG", "SET", "notify-keyspace-events", "");
      Await.until(
          "nobody is subscribed",
          Await.PATIENCE,
          () ->
              client.call("PUBSUB", "NUMPAT").number() == 0
                  && client.call("PUBSUB", "CHANNELS").parts().isEmpty()
                  && client.call("PUBSUB", "SHARDCHANNELS").parts().isEmpty());
    }
  }
}
