package io.pontoon.tests.release;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.client.ServerException;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/** Sends conversations to a cluster, each on a connection of its own. */
final class Player {
  /** The maximum number of unread replies, so that neither client nor server blocks in a write. */
  private static final int PIPELINE_MAX = 200;

  /** The number of conversations with separate keys that run concurrently. */
  private static final int CLIENTS = 16;

  /** The defaults of the options that {@link FixtureWorkload} changes. */
  private static final List<String> OPTIONS =
      List.of(
          "hash-max-listpack-entries 128",
          "set-max-intset-entries 512",
          "list-max-listpack-size -2",
          "zset-max-listpack-entries 128",
          "slowlog-max-len 128",
          "maxmemory-samples 5",
          "tcp-keepalive 300",
          "hz 10");

  private Player() {}

  /**
   * Records the replies. Sends one command at a time, so that no fault in a release's pipelines
   * gets recorded.
   */
  static List<Conversation> record(int port, List<Conversation> all) {
    return play(port, all, 1);
  }

  static List<Conversation> replay(int port, List<Conversation> all) {
    return play(port, all, PIPELINE_MAX);
  }

  private static List<Conversation> play(int port, List<Conversation> all, int pipeline) {
    try (RespConnection operator = RespConnection.open(port);
        ExecutorService clients = Executors.newFixedThreadPool(CLIENTS)) {
      OPTIONS.forEach(option -> operator.call(("CONFIG SET " + option).split(" ", -1)));
      operator.ask("FLUSHALL");
      List<CompletableFuture<Conversation>> played = new ArrayList<>();
      for (Conversation each : all) {
        Supplier<Conversation> play =
            () -> new Conversation(each.name(), each.commands(), send(port, each, pipeline));
        if (each.hasOwnKeys()) {
          played.add(CompletableFuture.supplyAsync(play, clients));
          continue;
        }
        played.forEach(CompletableFuture::join);
        if (each.beginsEmpty()) {
          removeAllButKeys(operator, each);
        }
        played.add(CompletableFuture.completedFuture(play.get()));
      }
      return played.stream().map(CompletableFuture::join).toList();
    }
  }

  private static List<Reply> send(int port, Conversation conversation, int pipeline) {
    List<List<String>> commands = conversation.commands();
    List<Reply> replies = new ArrayList<>();
    try (RespConnection client = RespConnection.open(port).within(60_000)) {
      while (replies.size() < commands.size()) {
        int end = Math.min(commands.size(), replies.size() + pipeline);
        ByteArrayOutputStream batch = new ByteArrayOutputStream();
        commands
            .subList(replies.size(), end)
            .forEach(each -> batch.writeBytes(RespConnection.encode(each)));
        client.send(batch.toByteArray());
        while (replies.size() < end) {
          replies.add(client.read());
        }
      }
      return replies;
    } catch (ServerException lost) {
      throw new AssertionError(
          conversation.name() + ": no reply to " + commands.get(replies.size()), lost);
    }
  }

  /**
   * Removes all state except keys. Errors are ignored, because older releases lack some of these
   * commands.
   */
  private static void removeAllButKeys(RespConnection operator, Conversation next) {
    names(operator.call("FT._LIST")).forEach(index -> operator.call("FT.DROPINDEX", index));
    for (String user : names(operator.call("ACL", "USERS"))) {
      if (!user.equals("default")) {
        operator.call("ACL", "DELUSER", user);
      }
    }
    // SCRIPT FLUSH and FUNCTION FLUSH are slow, because they wait for all routers. Send them only
    // if the next conversation needs them.
    if (next.commands().stream()
        .map(Conversation::rowOf)
        .anyMatch(row -> row.matches("evalsha.*|fcall.*|script.*|function.*"))) {
      operator.call("FUNCTION", "FLUSH");
      operator.call("SCRIPT", "FLUSH");
    }
  }

  private static List<String> names(Reply list) {
    return list.isError() ? List.of() : list.texts();
  }
}
