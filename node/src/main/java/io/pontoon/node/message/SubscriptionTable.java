package io.pontoon.node.message;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.Glob;
import io.pontoon.common.message.ChannelKind;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * For each channel and pattern, how many subscribers each router loop has. Empty but in the group
 * that holds {@link ChannelKind#SLOT}.
 */
public final class SubscriptionTable {
  /** It has to fit one log entry when the slot moves. */
  private static final long BYTES_MAX = 16 << 20;

  /** Charged for each subscription of a loop beside its name. */
  private static final int OVERHEAD = 32;

  /** By kind, name and mailbox. */
  private final Map<ChannelKind, Map<String, Map<Long, Integer>>> counts =
      new EnumMap<>(ChannelKind.class);

  private long bytes;
  private long patternBytes;

  SubscriptionTable() {
    clear();
  }

  void clear() {
    for (ChannelKind kind : ChannelKind.values()) {
      counts.put(kind, new LinkedHashMap<>());
    }
    bytes = 0;
    patternBytes = 0;
  }

  /**
   * Sets the number of a loop's subscribers; false, and nothing is done, when the table is full.
   */
  public boolean set(ChannelKind kind, String name, long mailbox, int count) {
    Map<String, Map<Long, Integer>> names = counts.get(kind);
    boolean had = names.getOrDefault(name, Map.of()).containsKey(mailbox);
    long more = ((count > 0 ? 1L : 0L) - (had ? 1 : 0)) * (name.length() + OVERHEAD);
    if (bytes + more > BYTES_MAX) {
      return false;
    }
    bytes += more;
    int before = names.size();
    Map<Long, Integer> loops = names.computeIfAbsent(name, none -> new TreeMap<>());
    if (count > 0) {
      loops.put(mailbox, count);
    } else {
      loops.remove(mailbox);
    }
    if (loops.isEmpty()) {
      names.remove(name);
    }
    if (kind == ChannelKind.PATTERN) {
      patternBytes += (long) (names.size() - before) * name.length();
    }
    return true;
  }

  void removeAll(long mailbox) {
    for (ChannelKind kind : ChannelKind.values()) {
      List.copyOf(names(kind)).forEach(name -> set(kind, name, mailbox, 0));
    }
  }

  /** Those that have subscribers, the oldest first. Not to be changed. */
  public Set<String> names(ChannelKind kind) {
    return counts.get(kind).keySet();
  }

  /** How many have subscribed to exactly this name. */
  public long subscribers(ChannelKind kind, String name) {
    return sum(counts.get(kind).getOrDefault(name, Map.of()), mailbox -> {});
  }

  /** Whether matching a channel of this length with all patterns takes a bearable time. */
  public boolean canMatch(int channelLength) {
    return matchSteps(channelLength) <= ChannelKind.MATCH_STEPS_MAX;
  }

  /** The most steps that matching a channel of this length with all patterns takes. */
  public long matchSteps(int channelLength) {
    return patternBytes * channelLength;
  }

  /** Counts the subscriptions that a message meets, and names their mailboxes, some repeatedly. */
  public long receivers(ChannelKind kind, String channel, LongConsumer mailboxes) {
    long receivers = sum(counts.get(kind).getOrDefault(channel, Map.of()), mailboxes);
    if (kind == ChannelKind.CHANNEL) {
      for (var pattern : counts.get(ChannelKind.PATTERN).entrySet()) {
        if (Glob.matches(pattern.getKey(), channel)) {
          receivers += sum(pattern.getValue(), mailboxes);
        }
      }
    }
    return receivers;
  }

  private static long sum(Map<Long, Integer> loops, LongConsumer mailboxes) {
    long sum = 0;
    for (Map.Entry<Long, Integer> loop : loops.entrySet()) {
      mailboxes.accept(loop.getKey());
      sum += loop.getValue();
    }
    return sum;
  }

  void write(ByteWriter to) {
    for (var names : counts.values()) {
      to.putVarint(names.size());
      for (var name : names.entrySet()) {
        to.putText(name.getKey());
        to.putVarint(name.getValue().size());
        name.getValue()
            .forEach(
                (mailbox, count) -> {
                  to.putVarint(mailbox);
                  to.putVarint(count);
                });
      }
    }
  }

  /** Replaces all by what {@link #write} wrote, as far as the mailboxes exist. */
  void read(ByteReader from, Set<Long> mailboxes) {
    clear();
    for (ChannelKind kind : ChannelKind.values()) {
      for (long names = from.nextVarint(); names > 0; names--) {
        String name = from.nextText();
        for (long loops = from.nextVarint(); loops > 0; loops--) {
          long mailbox = from.nextVarint();
          int count = (int) from.nextVarint();
          set(kind, name, mailbox, mailboxes.contains(mailbox) ? count : 0);
        }
      }
    }
  }
}
