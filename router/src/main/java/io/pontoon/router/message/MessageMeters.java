package io.pontoon.router.message;

import io.pontoon.common.message.ChannelKind;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ObjLongConsumer;

/** What a router counts of messages and tracking, over all its loops. Any thread. */
public final class MessageMeters {
  final LongAdder delivered = new LongAdder();
  final LongAdder losses = new LongAdder();
  final LongAdder invalidations = new LongAdder();
  final LongAdder trackers = new LongAdder();
  final LongAdder trackedKeys = new LongAdder();
  final LongAdder trackedItems = new LongAdder();
  final LongAdder trackedPrefixes = new LongAdder();
  private final LongAdder slow = new LongAdder();
  private final LongAdder subscriptions = new LongAdder();

  /** The subscribers of each name, so that one which several loops have counts once. */
  private final Map<ChannelKind, Map<String, Integer>> names = new EnumMap<>(ChannelKind.class);

  public MessageMeters(Metrics metrics) {
    for (ChannelKind kind : ChannelKind.values()) {
      names.put(kind, new ConcurrentHashMap<>());
    }
    metrics.gauge(MetricName.SUBSCRIPTIONS, subscriptions::sum);
    metrics.reading(MetricName.MESSAGES_DELIVERED, "", delivered::sum);
    metrics.reading(MetricName.SLOW_SUBSCRIBERS, "", slow::sum);
    metrics.reading(MetricName.MAILBOXES_LOST, "", losses::sum);
    metrics.gauge(MetricName.TRACKING_CLIENTS, trackers::sum);
    metrics.gauge(MetricName.TRACKED_KEYS, trackedKeys::sum);
    metrics.reading(MetricName.INVALIDATIONS, "", invalidations::sum);
  }

  void subscribed(ChannelKind kind, String name, int more) {
    subscriptions.add(more);
    names.get(kind).merge(name, more, (had, added) -> had + added == 0 ? null : had + added);
  }

  /** A client was disconnected since it did not read what it was sent. */
  public void tooSlow() {
    slow.increment();
  }

  /** Names the fields of INFO's section {@code clients}. */
  public void clientFields(ObjLongConsumer<String> field) {
    field.accept("tracking_clients", trackers.sum());
  }

  /** Names the fields of INFO's section {@code stats}. */
  public void statsFields(ObjLongConsumer<String> field) {
    field.accept("pubsub_channels", names.get(ChannelKind.CHANNEL).size());
    field.accept("pubsub_patterns", names.get(ChannelKind.PATTERN).size());
    field.accept("pubsubshard_channels", names.get(ChannelKind.SHARD).size());
    field.accept("tracking_total_keys", trackedKeys.sum());
    field.accept("tracking_total_items", trackedItems.sum());
    field.accept("tracking_total_prefixes", trackedPrefixes.sum());
  }
}
