package io.pontoon.router.message;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.message.ChannelKind;
import io.pontoon.common.message.Notice;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.reply.ReplySink;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * One loop's way to publish, and to be told by the groups. Idle, and unknown to them, while no
 * client listens. Used on that loop only.
 */
public final class MessageBus {
  /** For so long the groups go on telling what nobody wants any more: clients come and go. */
  private static final long LINGER_NANOS = 5_000_000_000L;

  private final ClusterClient cluster;
  private final MessageLoop loop;
  private final MessageMeters meters;
  private final Requests requests;
  private final Inbox inbox;
  private final Channels channels;
  private final Subscriptions subscriptions;
  private final EventMerger merger;
  private final TrackingTable tracking;
  private ClusterSettings settings;
  private OutputLimit outputLimit;

  /** At a node's client port, the keys whose events it publishes; null at a router. */
  private Predicate<String> ownKeys;

  /** Whether a subscription to events was confirmed while they were off and a group was silent. */
  private boolean mayMissEvents;

  /** When last all that the groups tell was wanted. */
  private long wantedAt;

  /** {@code trackingBytes}: heap for the keys that clients have cached. */
  public MessageBus(
      CommandTable table,
      ClusterClient cluster,
      MessageLoop loop,
      Randomness randomness,
      MessageMeters meters,
      long trackingBytes) {
    this.cluster = cluster;
    this.loop = loop;
    this.meters = meters;
    this.requests = new Requests(table, cluster, loop);
    this.inbox = new Inbox(cluster, requests, loop, randomness, new Delivery());
    this.channels = new Channels(meters);
    this.subscriptions =
        new Subscriptions(inbox, requests, channels, () -> loop.now() + cluster.deadline());
    this.merger = new EventMerger(this::deliver);
    this.tracking = new TrackingTable(meters, trackingBytes);
    configure(ClusterSettings.DEFAULTS);
    cluster.notices(inbox::receive);
  }

  /**
   * Makes this loop speak for itself alone, as a master of a Redis Cluster does. Clients of such a
   * cluster add up what all masters count, and subscribe to keyspace events at each.
   */
  public void actAsMasterOf(Predicate<String> keys) {
    ownKeys = keys;
  }

  private void deliver(Notice.KeyEvent event) {
    if (ownKeys == null || ownKeys.test(event.key())) {
      channels.deliver(event);
    }
  }

  private void configure(ClusterSettings current) {
    if (current != settings) {
      settings = current;
      outputLimit = OutputLimit.of(current);
      tracking.keysMax(current.number("tracking-table-max-keys"));
    }
  }

  private final class Delivery implements Inbox.Listener {
    @Override
    public void onNotice(Notice notice) {
      switch (notice) {
        case Notice.Published message -> channels.deliver(message);
        case Notice.Subscribed(long number) -> subscriptions.confirmed(number);
        case Notice.KeyEvent event -> merger.add(event, loop.now());
        case Notice.PartEvents part -> merger.add(part, loop.now());
        case Notice.Invalidated(String key, long mailbox, long client) ->
            tracking.changed(key, mailbox == inbox.id() ? client : 0);
        case Notice.Flushed(long transaction) -> tracking.changedAll(transaction);
        case Notice.Following _, Notice.SlotArrived _ -> {} // the inbox's own
      }
    }

    @Override
    public void onUnreachable() {
      tracking.changedAll(0); // other routers may reach it, and write
    }

    @Override
    public void onLost() {
      meters.losses.increment();
      String why = "this router was too far behind a group, which has dropped its messages";
      subscriptions.disconnectAll(why);
      tracking.abandonAll(why);
      merger.clear();
    }
  }

  public OutputLimit outputLimit() {
    return outputLimit;
  }

  public TrackingTable tracking() {
    return tracking;
  }

  /** Whether all groups send their keyspace events here. */
  public boolean getsEvents() {
    return inbox.followsEvents() && inbox.isConfirmed();
  }

  /**
   * Runs {@code then} when they do. While events are off, a group that is down is no reason to
   * fail.
   */
  public void whenGettingEvents(Runnable then, Consumer<String> failed) {
    inbox.follow(true, inbox.followsInvalidations());
    inbox.whenFollowing(
        then,
        error -> {
          if (inbox.followsEvents() && !cluster.table().hasKeyspaceEvents()) {
            mayMissEvents = true;
            then.run();
          } else {
            failed.accept(error);
          }
        });
  }

  /** Runs {@code then} when all groups tell this loop of changed keys. */
  public void whenGettingInvalidations(Runnable then, Consumer<String> failed) {
    inbox.follow(inbox.followsEvents(), true);
    inbox.whenFollowing(then, failed);
  }

  /** Tells a group which client has sent the write that was added to its batch just now. */
  public void writtenBy(int group, long client) {
    requests.toGroup(group, "written_by", Requests.UNHEARD, inbox.id(), client);
  }

  public Subscriptions subscriptions() {
    return subscriptions;
  }

  /** Sends an internal command about all channels of a kind; {@code words} follow the kind. */
  public void ask(String command, ChannelKind kind, List<String> words, ReplySink sink) {
    if (ownKeys != null) {
      RespWriter reply = channels.describe(command, kind, words);
      sink.onReply(reply.array(), 0, reply.length());
    } else if (kind != ChannelKind.SHARD || !requests.hasShardSlots()) {
      requests.toChannels(ChannelKind.SLOT, command, kind, words, sink);
    } else if (command.equals("list_channels")) {
      ShardQueries.channels(requests, cluster.table(), words, sink);
    } else {
      ShardQueries.subscribers(requests, words, sink);
    }
  }

  /** Sends an internal command to the group of the channel that is the first of its words. */
  public void send(String command, ChannelKind kind, List<String> words, ReplySink sink) {
    requests.toChannels(slotOf(kind, words.getFirst()), command, kind, words, sink);
  }

  /** The slot that has the subscribers of a channel. */
  public int slotOf(ChannelKind kind, String channel) {
    return Requests.slotOf(kind, channel, requests.hasShardSlots());
  }

  /** The arguments of the internal row {@code publish}. */
  public static Args toPublish(int slot, ChannelKind kind, byte[] channel, byte[] message) {
    byte[] number = Integer.toString(kind.ordinal()).getBytes(StandardCharsets.US_ASCII);
    return Args.of(List.of(Requests.keyOf(slot), number, channel, message));
  }

  /**
   * Tells what PUBLISH, or with {@code shard} SPUBLISH, would answer now; -1 when the cluster does
   * not say within the deadline.
   */
  public void receivers(byte[] channel, boolean shard, LongConsumer then) {
    send(
        "count_receivers",
        shard ? ChannelKind.SHARD : ChannelKind.CHANNEL,
        List.of(new String(channel, StandardCharsets.ISO_8859_1)),
        Requests.sink(then, error -> then.accept(-1)));
  }

  /** At each tick of the loop, before batches and replies are sent. */
  public void tick() {
    if (inbox.id() != 0) {
      configure(cluster.table().map().settings());
      closeIfEventsMayBeMissed();
      inbox.tick();
      tracking.tick();
    }
  }

  private void closeIfEventsMayBeMissed() {
    if (mayMissEvents && cluster.table().hasKeyspaceEvents()) {
      mayMissEvents = false;
      subscriptions.disconnectFromEvents("a group had not confirmed its keyspace events");
    }
    mayMissEvents &= !inbox.isConfirmed();
  }

  /** About ten times a second. */
  public void onTimer() {
    subscriptions.onTimer(loop.now());
    inbox.onTimer();
    merger.expire(loop.now());
    boolean idle = subscriptions.isEmpty() && tracking.isEmpty();
    boolean tooMuch =
        idle
            || inbox.followsEvents() && !subscriptions.wantsEvents()
            || inbox.followsInvalidations() && tracking.isEmpty();
    if (inbox.id() == 0 || inbox.hasWaiters() || !tooMuch) {
      wantedAt = loop.now();
    } else if (loop.now() - wantedAt > LINGER_NANOS) {
      if (idle) {
        inbox.close();
      } else {
        inbox.follow(subscriptions.wantsEvents(), !tracking.isEmpty());
      }
    }
  }
}
