package io.pontoon.router.request;

import io.pontoon.common.message.ChannelKind;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.message.OutputLimit;
import io.pontoon.router.message.Recipient;
import io.pontoon.router.message.Subscriber;
import io.pontoon.router.message.TrackingOptions;
import io.pontoon.router.request.state.ClientState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.function.Consumer;

/**
 * What one client is sent unasked: messages and invalidations. They leave with the replies of the
 * tick, behind them, and do not wait for commands that are still under way. Made when the client
 * first uses messages; used on its loop.
 */
public final class Pushes implements Recipient {
  private static final int QUEUE_KEPT = 1024;

  /** Null before its first subscription, and after RESET. */
  public Subscriber subscriber;

  /** Null while tracking is off. */
  public ClientTracking tracking;

  /** The number of its last change of subscriptions among its commands; -1 for none. */
  public long lastChange = -1;

  /** The same for its last PUBLISH, while the cluster version has no runs. */
  public long lastPublish = -1;

  private final ClientContext client;
  private final RouterLoop loop;
  private final ArrayList<byte[]> queue = new ArrayList<>();
  private long bytes;

  /** How many pushes have left the queue. */
  private long taken;

  private final ArrayDeque<Barrier> barriers = new ArrayDeque<>(0);

  /** Only the first {@code pushes} may leave before the reply to this command. */
  private record Barrier(long pushes, long command) {}

  private boolean aboveSoftLimit;
  private long aboveSince;

  /** Why it is disconnected at the end of the tick; null when it is not. */
  private String doomed;

  Pushes(ClientContext client) {
    this.client = client;
    this.loop = client.loop();
    client.state().listening = this::listening;
    client.state().onPartSent =
        (part, group) -> {
          if (tracking != null) {
            tracking.wrote(group, part);
          }
        };
  }

  private ClientState.Listening listening() {
    Subscriber of = subscriber == null ? new Subscriber(this) : subscriber;
    String flags =
        tracking == null
            ? ""
            : "t"
                + (tracking.broken ? "R" : "")
                + (tracking.options.has(TrackingOptions.Flag.BCAST) ? "B" : "");
    return new ClientState.Listening(
        of.count(ChannelKind.CHANNEL),
        of.count(ChannelKind.PATTERN),
        of.count(ChannelKind.SHARD),
        flags,
        ClientTracking.redirect(tracking));
  }

  @Override
  public boolean resp3() {
    return client.state().resp3;
  }

  @Override
  public boolean seesKey(String key) {
    return client.state().permissions().seesKey(key);
  }

  @Override
  public void push(byte[] value) {
    if (doomed == null && !client.isClosing()) {
      queue.add(value);
      bytes += value.length;
      client.transport().flushSoon();
    }
  }

  /**
   * Not at once: the caller may be going through a table that the client leaves when it is closed.
   */
  @Override
  public void disconnect(String why) {
    doomed = why;
    client.transport().flushSoon();
  }

  /** What is pushed from now on waits for this reply. */
  public void awaitReply(PendingReply reply) {
    barriers.add(new Barrier(taken + queue.size(), reply.whole().number));
  }

  /** Takes what is queued, and returns it with a reply that must not overtake it. */
  public byte[] before(byte[] reply, int offset, int length) {
    RespWriter all = new RespWriter(length + 2);
    if (admit()) {
      queue.forEach(all::raw);
    }
    clear();
    all.raw(reply, offset, length);
    return all.toBytes();
  }

  void clear() {
    boolean large = queue.size() > QUEUE_KEPT;
    taken += queue.size();
    queue.clear();
    if (large) {
      queue.trimToSize();
    }
    bytes = 0;
  }

  /** Ends its subscriptions and drops what is queued. */
  public void unsubscribe() {
    if (subscriber != null) {
      loop.bus().subscriptions().remove(subscriber);
      subscriber = null;
    }
    clear();
  }

  /** Turns tracking off. */
  public void endTracking() {
    if (tracking != null) {
      loop.bus().tracking().remove(tracking);
      tracking = null;
    }
  }

  /** Bytes that are queued. */
  public long bytes() {
    return bytes;
  }

  /** Checks the output limits; returns whether the client may stay. */
  public boolean admit() {
    if (doomed == null && bytes > 0 && isOverLimit(bytes + client.transport().unsentBytes())) {
      loop.clients().messageMeters().tooSlow();
      loop.counters().outputOverruns.increment();
      disconnect("its unread messages exceed its output buffer limit");
    }
    return doomed == null;
  }

  /** Why it may not stay. */
  public String whyDisconnected() {
    return doomed;
  }

  private boolean isOverLimit(long unread) {
    long all = loop.clients().unsentBytes();
    if (unread > loop.limits().outputMax()
        || all > loop.limits().unsentBytes() && unread >= all / loop.clients().count()) {
      return true;
    }
    if (!client.isSubscribed()) {
      return false;
    }
    OutputLimit limit = loop.bus().outputLimit();
    aboveSince = aboveSoftLimit ? aboveSince : loop.now();
    aboveSoftLimit = unread >= limit.soft();
    return unread >= limit.hard() || aboveSoftLimit && loop.now() - aboveSince > limit.softNanos();
  }

  /** Passes on what may leave, now that the replies that were ready have been written. */
  public void writeTo(Consumer<byte[]> out) {
    if (tracking != null) {
      tracking.replied(client.replied());
    }
    while (!barriers.isEmpty() && barriers.getFirst().command() <= client.replied()) {
      barriers.removeFirst();
    }
    long free = barriers.isEmpty() ? queue.size() : barriers.getFirst().pushes() - taken;
    int count = Math.clamp(free, 0, queue.size());
    for (int i = 0; i < count; i++) {
      out.accept(queue.get(i));
      bytes -= queue.get(i).length;
    }
    if (count == queue.size()) {
      clear();
    } else {
      queue.subList(0, count).clear();
      taken += count;
    }
  }
}
