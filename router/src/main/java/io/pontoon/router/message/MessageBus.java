package io.pontoon.router.message;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.message.ChannelKind;
import io.pontoon.common.message.Notice;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.ReplySink;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.LongConsumer;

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

  /** When last all that the groups tell was wanted. */
  private long wantedAt;

  public MessageBus(
      CommandTable table,
      ClusterClient cluster,
      MessageLoop loop,
      Randomness randomness,
      MessageMeters meters) {
    this.cluster = cluster;
    this.loop = loop;
    this.meters = meters;
    this.requests = new Requests(table, cluster, loop);
    this.inbox = new Inbox(cluster, requests, loop, randomness, new Delivery());
    this.channels = new Channels(meters);
    this.subscriptions =
        new Subscriptions(inbox, requests, channels, () -> loop.now() + cluster.deadline());
    cluster.notices(inbox::receive);
  }

  private final class Delivery implements Inbox.Listener {
    @Override
    public void onNotice(Notice notice) {
      switch (notice) {
        case Notice.Published message -> channels.deliver(message);
        case Notice.Subscribed(long number) -> subscriptions.confirmed(number);
        default -> {}
      }
    }

    @Override
    public void onUnreachable() {}

    @Override
    public void onLost() {
      meters.losses.increment();
      String why = "this router was too far behind a group, which has dropped its messages";
      subscriptions.disconnectAll(why);
    }
  }

  public OutputLimit outputLimit() {
    return OutputLimit.STANDARD;
  }

  public Subscriptions subscriptions() {
    return subscriptions;
  }

  /**
   * Sends an internal command to the group that has the channels; {@code words} follow the kind.
   */
  public void send(String command, ChannelKind kind, List<String> words, ReplySink sink) {
    requests.toChannels(command, kind, words, sink);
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
    inbox.tick();
  }

  /** About ten times a second. */
  public void onTimer() {
    subscriptions.onTimer(loop.now());
    inbox.onTimer();
    if (inbox.id() == 0 || !subscriptions.isEmpty()) {
      wantedAt = loop.now();
    } else if (loop.now() - wantedAt > LINGER_NANOS) {
      inbox.close();
    }
  }
}
