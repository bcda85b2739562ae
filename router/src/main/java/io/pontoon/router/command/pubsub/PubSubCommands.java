package io.pontoon.router.command.pubsub;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.message.ChannelKind;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.limit.Holdings;
import io.pontoon.router.message.MessageBus;
import io.pontoon.router.message.Subscriber;
import io.pontoon.router.message.Subscriptions;
import io.pontoon.router.pipeline.Pipelines;
import io.pontoon.router.pipeline.Step;
import io.pontoon.router.pipeline.StepTrait;
import io.pontoon.router.pipeline.StepTraits;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.Handlers;
import io.pontoon.router.request.PendingReply;
import io.pontoon.router.request.Pushes;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.TenantAdmission;
import java.util.ArrayList;
import java.util.List;

/**
 * SUBSCRIBE, PUBLISH, PUBSUB and their like: https://redis.io/docs/latest/develop/pubsub/. Each
 * begins when the client's earlier commands have their replies, so that no message tells of a write
 * that cannot be read yet. PUBLISH is a step of the pipeline, and changes of subscriptions follow
 * each other without waiting. One for each loop.
 */
public final class PubSubCommands {
  private static final int NAME_MAX = 1 << 20;

  /** With more bytes of messages under way from this loop, each publisher sends one at a time. */
  private static final long PUBLISHING_MAX = 4 << 20;

  private final MessageBus bus;
  private final Pipelines pipelines;
  private final CommandSpec publish;
  private long publishing;

  public PubSubCommands(CommandTable table, MessageBus bus, Pipelines pipelines) {
    this.bus = bus;
    this.pipelines = pipelines;
    this.publish = table.internal("publish");
  }

  public void register(Handlers handlers) {
    handlers.bind("publish", request -> publish(request, ChannelKind.CHANNEL));
    handlers.bind("spublish", request -> publish(request, ChannelKind.SHARD));
    handlers.bind("subscribe", request -> change(request, ChannelKind.CHANNEL, true));
    handlers.bind("psubscribe", request -> change(request, ChannelKind.PATTERN, true));
    handlers.bind("ssubscribe", request -> change(request, ChannelKind.SHARD, true));
    handlers.bind("unsubscribe", request -> change(request, ChannelKind.CHANNEL, false));
    handlers.bind("punsubscribe", request -> change(request, ChannelKind.PATTERN, false));
    handlers.bind("sunsubscribe", request -> change(request, ChannelKind.SHARD, false));
    handlers.bind("pubsub|channels", request -> list(request, ChannelKind.CHANNEL));
    handlers.bind("pubsub|shardchannels", request -> list(request, ChannelKind.SHARD));
    handlers.bind("pubsub|numpat", request -> ask(request, "count_channels", ChannelKind.PATTERN));
    handlers.bind(
        "pubsub|numsub", request -> ask(request, "count_subscribers", ChannelKind.CHANNEL));
    handlers.bind(
        "pubsub|shardnumsub", request -> ask(request, "count_subscribers", ChannelKind.SHARD));
  }

  private static List<String> words(Args args) {
    List<String> words = new ArrayList<>(args.count());
    for (int i = 0; i < args.count(); i++) {
      words.add(args.text(i));
    }
    return words;
  }

  private void list(Request request, ChannelKind kind) {
    if (request.args().count() > 2) {
      String name = request.args().text(0);
      request.fail(
          "ERR unknown subcommand or wrong number of arguments for '"
              + name
              + "'. Try PUBSUB HELP.");
    } else {
      ask(request, "list_channels", kind);
    }
  }

  private void ask(Request request, String command, ChannelKind kind) {
    List<String> words = words(request.args());
    request.afterEarlier(own ->
        bus.ask(
            command,
            kind,
            words.subList(1, words.size()),
            VisibleChannels.of(own.client().state().permissions(), own.holdUntilReply())));
  }

  /** A script or a transaction that publishes is in its place already. */
  private void publish(Request request, ChannelKind kind) {
    ClientContext client = request.client();
    PendingReply reply = request.reply();
    if (reply.parts() != null) {
      if (client.isSubscribed()) {
        client.pushes().awaitReply(reply); // as in Redis 7.2, its own message follows the reply
      }
      send(request, kind, reply);
    } else if (client.clusterClient().table().map().version() >= ClusterVersion.RUNS) {
      pipelines.add(new Publish(request, kind));
    } else { // without runs, steps would leave one at a time
      Request own = request.keep();
      Runnable send =
          () -> send(own, kind, publishing > PUBLISHING_MAX ? own.holdUntilReply() : reply);
      client.pushes().lastPublish = inTurn(client, client.pushes().lastPublish, reply, send);
    }
  }

  private void send(Request request, ChannelKind kind, ReplySink sink) {
    List<String> words = words(request.args());
    int bytes = words.get(0).length() + words.get(1).length();
    bus.send("publish", kind, words, new Publication(bytes, sink));
  }

  /** PUBLISH or SPUBLISH as a step of a pipeline: a write to the group of its channel. */
  private final class Publish extends Step {
    private final ChannelKind kind;
    private final int slot;
    private final Request command;

    Publish(Request request, ChannelKind kind) {
      super(request);
      this.kind = kind;
      Args args = request.args();
      this.slot = kind == ChannelKind.SHARD ? bus.slotOf(kind, args.text(0)) : ChannelKind.SLOT;
      this.command =
          request.with(publish, MessageBus.toPublish(slot, kind, args.bytes(0), args.bytes(1)));
    }

    @Override
    protected int route(RouteTable routes) {
      return publishing > PUBLISHING_MAX ? ALONE : routes.groupOf(slot);
    }

    @Override
    protected void runAlone() {
      PubSubCommands.this.send(request, kind, request.reply());
    }

    @Override
    protected Request command(boolean reserved) {
      publishing += bytes();
      return command;
    }

    @Override
    protected void landed() {
      publishing -= bytes();
    }

    @Override
    protected int bytes() {
      return CommandCodec.sizeBound(command.args());
    }

    @Override
    protected StepTraits describe() {
      return StepTraits.of(request.spec())
          .with(StepTrait.PLAIN, true)
          .with(StepTrait.CERTAIN, true)
          .with(StepTrait.FOLLOWS_RUN, true);
    }

    @Override
    protected void finish() {
      runAlone();
    }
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
      ClientContext client, long last, PendingReply pendingReply, Runnable command) {
    long number = pendingReply.parts() == null ? client.state().commands : -1;
    if (number == last + 1) {
      command.run();
    } else {
      client.afterAll(pendingReply, command);
    }
    return number;
  }

  private void change(Request request, ChannelKind kind, boolean subscribes) {
    ClientContext client = request.client();
    PendingReply pendingReply = request.reply();
    List<String> names = words(request.args());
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
            pushes.awaitReply(pendingReply);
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
      ClientContext client,
      ChannelKind kind,
      boolean subscribes,
      List<String> names,
      ReplySink sink) {
    Pushes pushes = client.pushes();
    if (client.isClosed()) {
      sink.onError(Failure.of("ERR the connection is closed"));
      return;
    }
    String refusal =
        subscribes && client.state().keyspace() != null ? hold(client, kind, names) : null;
    if (refusal != null) {
      sink.onError(Failure.of(refusal));
      return;
    }
    if (pushes.subscriber == null) {
      pushes.subscriber = new Subscriber(pushes);
    }
    bus.subscriptions().change(pushes.subscriber, kind, subscribes, names, sink);
  }

  /** Counts new subscriptions for a private keyspace; returns the error if it has too many. */
  private static String hold(ClientContext client, ChannelKind kind, List<String> names) {
    TenantAdmission tenant = client.admission().tenant();
    long bytes = names.stream().mapToLong(String::length).sum();
    String refusal =
        kind == ChannelKind.PATTERN ? tenant.hold(Holdings.Kind.PATTERNS, bytes) : null;
    return refusal != null
        ? refusal
        : tenant.hold(Holdings.Kind.SUBSCRIBED, Holdings.Kind.SUBSCRIBED.size(names.size(), bytes));
  }

  /** Puts the confirmations of a change in their place among the messages. */
  private static final class Confirmation implements ReplySink {
    private final ClientContext client;
    private final PendingReply pendingReply;

    Confirmation(ClientContext client, PendingReply pendingReply) {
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
      client.pushes().unsubscribe();
      client.closeWhenWritten();
    }
  }
}
