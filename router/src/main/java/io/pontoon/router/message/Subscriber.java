package io.pontoon.router.message;

import io.pontoon.common.message.ChannelKind;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** What one client has subscribed to, as of the last command that it has sent. Used on its loop. */
public final class Subscriber {
  final Recipient recipient;
  private final Map<ChannelKind, Set<String>> names = new EnumMap<>(ChannelKind.class);

  private final Map<ChannelKind, Long> bytes = new EnumMap<>(ChannelKind.class);

  /** Whether it has left, and is to get nothing more. */
  boolean removed;

  public Subscriber(Recipient recipient) {
    this.recipient = recipient;
    for (ChannelKind kind : ChannelKind.values()) {
      names.put(kind, new LinkedHashSet<>());
    }
  }

  Set<String> names(ChannelKind kind) {
    return names.get(kind);
  }

  /** Adds or removes a subscription; returns whether that has changed anything. */
  boolean change(ChannelKind kind, String name, boolean subscribes) {
    boolean changes = subscribes ? names(kind).add(name) : names(kind).remove(name);
    if (changes) {
      bytes.merge(kind, (long) (subscribes ? name.length() : -name.length()), Long::sum);
    }
    return changes;
  }

  /** The bytes of the names of its subscriptions of one kind. */
  public long bytes(ChannelKind kind) {
    return removed ? 0 : bytes.getOrDefault(kind, 0L);
  }

  /** Whether the test holds for the name of each of its subscriptions of one kind. */
  public boolean all(ChannelKind kind, Predicate<String> test) {
    return names(kind).stream().allMatch(test);
  }

  /** Its subscriptions of one kind. */
  public int count(ChannelKind kind) {
    return names(kind).size();
  }

  /** The number in a confirmation: Redis counts shard channels apart from the others. */
  int countWith(ChannelKind kind) {
    return kind == ChannelKind.SHARD
        ? count(kind)
        : count(ChannelKind.CHANNEL) + count(ChannelKind.PATTERN);
  }

  /** Whether it has any subscription. */
  public boolean isSubscribed() {
    return countWith(ChannelKind.CHANNEL) + count(ChannelKind.SHARD) > 0;
  }
}
