package io.pontoon.router.client;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.message.ChannelKind;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.Failure;
import io.pontoon.router.cluster.ReplySink;
import io.pontoon.router.message.MessageBus;
import io.pontoon.router.message.Subscriber;
import io.pontoon.router.message.Subscriptions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * SUBSCRIBE, PUBLISH, PUBSUB and their like: https://redis.io/docs/latest/develop/pubsub/. Each
 * begins when the client's earlier commands have their replies, so that no message tells of a write
 * that cannot be read yet. Only those that go through the same log follow each other without
 * waiting. One for each loop.
 */
final class PubSubCommands {
  private static final int NAME_MAX = 1 << 20;

  /** With more bytes of messages under way from this loop, publishers wait for their replies. */
  private static final long PUBLISHING_MAX = 4 << 20;

  private final MessageBus bus;
  private long publishing;

  PubSubCommands(MessageBus bus) {
    this.bus = bus;
  }

  MessageBus bus() {
    return bus;
  }

  /** The error for a command that a subscriber may not send in RESP2; null for the others. */
  static String refusal(CommandSpec spec) {
    String name = spec.name();
    return name.endsWith("subscribe")
            || name.equals("ping")
            || name.equals("quit")
            || name.equals("reset")
        ? null
        : "ERR Can't execute '"
            + name
            + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this"
            + " context";
  }

  /** PING of a subscriber in RESP2. */
  static void pong(Args args, PendingReply pendingReply) {
    RespWriter reply = new RespWriter(64);
    reply.array(2);
    reply.bulk("pong");
    reply.bulk(args.count() == 0 ? "" : args.text(0));
    pendingReply.onReply(reply.array(), 0, reply.length());
  }

  void run(ClientConnection client, CommandSpec spec, Args args, PendingReply pendingReply) {
    List<String> words = new ArrayList<>(args.count());
    for (int i = 0; i < args.count(); i++) {
      words.add(args.text(i));
    }
    switch (spec.name()) {
      case "publish" -> publish(client, ChannelKind.CHANNEL, words, pendingReply);
      case "spublish" -> publish(client, ChannelKind.SHARD, words, pendingReply);
      case "subscribe" -> change(client, ChannelKind.CHANNEL, true, words, pendingReply);
      case "psubscribe" -> change(client, ChannelKind.PATTERN, true, words, pendingReply);
      case "ssubscribe" -> change(client, ChannelKind.SHARD, true, words, pendingReply);
      case "unsubscribe" -> change(client, ChannelKind.CHANNEL, false, words, pendingReply);
      case "punsubscribe" -> change(client, ChannelKind.PATTERN, false, words, pendingReply);
      case "sunsubscribe" -> change(client, ChannelKind.SHARD, false, words, pendingReply);
      case "pubsub|channels" -> list(client, ChannelKind.CHANNEL, words, pendingReply);
      case "pubsub|shardchannels" -> list(client, ChannelKind.SHARD, words, pendingReply);
      case "pubsub|numpat" ->
          ask(client, "count_channels", ChannelKind.PATTERN, words, pendingReply);
      case "pubsub|numsub" ->
          ask(client, "count_subscribers", ChannelKind.CHANNEL, words, pendingReply);
      case "pubsub|shardnumsub" ->
          ask(client, "count_subscribers", ChannelKind.SHARD, words, pendingReply);
      default -> throw new IllegalArgumentException("nothing runs '" + spec.name() + "'");
    }
  }

  private void list(
      ClientConnection client, ChannelKind kind, List<String> words, PendingReply pendingReply) {
    if (words.size() > 2) {
      String name = words.getFirst();
      client.fail(
          pendingReply,
          "ERR unknown subcommand or wrong number of arguments for '"
              + name
              + "'. Try PUBSUB HELP.");
    } else {
      ask(client, "list_channels", kind, words, pendingReply);
    }
  }

  private void ask(
      ClientConnection client,
      String command,
      ChannelKind kind,
      List<String> words,
      PendingReply pendingReply) {
    client.afterAll(
        pendingReply,
        () ->
            bus.send(
                command,
                kind,
                words.subList(1, words.size()),
                client.blocked().until(pendingReply)));
  }

  private void publish(
      ClientConnection client, ChannelKind kind, List<String> words, PendingReply pendingReply) {
    Pushes pushes = client.pushes();
    Runnable send =
        () -> {
          if (pendingReply.parts() != null && client.replied() + 1 == client.state().commands) {
            pushes.awaitReply(); // as in Redis 7.2, its own message comes behind the reply to EXEC
          }
          ReplySink sink =
              publishing > PUBLISHING_MAX ? client.blocked().until(pendingReply) : pendingReply;
          bus.send(
              "publish",
              kind,
              words,
              new Publication(words.get(0).length() + words.get(1).length(), sink));
        };
    pushes.lastPublish = inTurn(client, pushes.lastPublish, pendingReply, send);
  }

  /** Tells what this PUBLISH or SPUBLISH would answer now; 0 when the cluster does not say. */
  void receivers(CommandSpec spec, Args args, LongConsumer then) {
    bus.receivers(args.bytes(0), spec.hasShardChannels(), count -> then.accept(Math.max(0, count)));
  }

  /** Counts a message while it is under way. */
  private final class Publication implements ReplySink {
    private final int bytes;
    private final ReplySink sink;

    Publication(int bytes, ReplySink sink) {
      this.bytes = bytes;
      this.sink = sink;
      publishing += bytes;
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      publishing -= bytes;
      sink.onReply(from, offset, length);
    }

    @Override
    public void onError(Failure failure) {
      publishing -= bytes;
      sink.onError(failure);
    }
  }

  /**
   * Runs a command at once when it directly follows one of its sort, else after all before it.
   *
   * @param last the number of the client's last command of this sort
   * @return that number from now on
   */
  private static long inTurn(
      ClientConnection client, long last, PendingReply pendingReply, Runnable command) {
    long number = pendingReply.parts() == null ? client.state().commands : -1;
    if (number == last + 1) {
      command.run();
    } else {
      client.afterAll(pendingReply, command);
    }
    return number;
  }

  private void change(
      ClientConnection client,
      ChannelKind kind,
      boolean subscribes,
      List<String> names,
      PendingReply pendingReply) {
    if (names.stream().anyMatch(name -> name.length() > NAME_MAX)) {
      client.fail(pendingReply, "ERR the name of a channel or a pattern is longer than 1 MiB");
      return;
    }
    if (subscribes && kind == ChannelKind.SHARD && pendingReply.parts() != null) {
      client.fail(pendingReply, "ERR SSUBSCRIBE isn't allowed for a DENY BLOCKING client");
      return;
    }
    Pushes pushes = client.pushes();
    pendingReply.silent = false; // confirmations are pushes, which CLIENT REPLY does not turn off
    Runnable command =
        () -> {
          if (pendingReply.parts() != null) {
            pushes.awaitReply();
          }
          ReplySink sink = new Confirmation(client, pendingReply);
          if (subscribes
              && !bus.getsEvents()
              && names.stream().anyMatch(name -> Subscriptions.mayGetEvents(kind, name))) {
            ReplySink holding = client.blocked().until(sink);
            bus.whenGettingEvents(
                () -> begin(client, kind, true, names, holding),
                error -> holding.onError(Failure.of(error)));
          } else {
            begin(client, kind, subscribes, names, sink);
          }
        };
    pushes.lastChange = inTurn(client, pushes.lastChange, pendingReply, command);
  }

  private void begin(
      ClientConnection client,
      ChannelKind kind,
      boolean subscribes,
      List<String> names,
      ReplySink sink) {
    Pushes pushes = client.pushes();
    if (client.isClosed()) {
      sink.onError(Failure.of("ERR the connection is closed"));
      return;
    }
    if (pushes.subscriber == null) {
      pushes.subscriber = new Subscriber(pushes);
    }
    bus.subscriptions().change(pushes.subscriber, kind, subscribes, names, sink);
  }

  /** Puts the confirmations of a change in their place among the messages. */
  private final class Confirmation implements ReplySink {
    private final ClientConnection client;
    private final PendingReply pendingReply;

    Confirmation(ClientConnection client, PendingReply pendingReply) {
      this.client = client;
      this.pendingReply = pendingReply;
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      if (pendingReply.parts() == null) {
        byte[] all = client.pushes().before(from, offset, length);
        pendingReply.onReply(all, 0, all.length);
      } else {
        pendingReply.onReply(from, offset, length);
      }
    }

    /** Clients do not expect SUBSCRIBE to fail, but all subscribe again on a new connection. */
    @Override
    public void onError(Failure failure) {
      pendingReply.onError(failure);
      end(client);
      client.closeWhenWritten();
    }
  }

  /** The client has left, or has sent RESET. */
  void end(ClientConnection client) {
    Pushes pushes = client.pushes();
    if (pushes.subscriber != null) {
      bus.subscriptions().remove(pushes.subscriber);
      pushes.subscriber = null;
    }
    pushes.clear();
  }
}
