package io.pontoon.node.message;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.Glob;
import io.pontoon.common.message.ChannelKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/** For each channel and pattern, how many subscribers each router loop has, in one slot. */
public final class SubscriptionTable {
  /** A table of this size fits one log entry when the slot moves. It is always allowed. */
  private static final long ENTRY_BYTES_MAX = 16 << 20;

  /** Charged for each subscription of a loop beside its name. */
  private static final int OVERHEAD = 32;

  /** The heap that a subscription takes beside its name. */
  private static final int HEAP_OVERHEAD = 160;

  private static final int PIECE_BYTES = 2 << 20;
  private static final long[] NONE = {};

  /** By kind and name: pairs of a mailbox and its count, in ascending order of mailboxes. */
  private final Map<ChannelKind, Map<String, long[]>> counts = new EnumMap<>(ChannelKind.class);

  private long bytes;
  private long size;
  private long patternBytes;

  SubscriptionTable() {
    clear();
  }

  void clear() {
    for (ChannelKind kind : ChannelKind.values()) {
      counts.put(kind, new LinkedHashMap<>());
    }
    bytes = 0;
    size = 0;
    patternBytes = 0;
  }

  boolean isEmpty() {
    return size == 0;
  }

  /** As {@link #set(ChannelKind, String, long, int, long)}, within what fits one log entry. */
  public boolean set(ChannelKind kind, String name, long mailbox, int count) {
    return set(kind, name, mailbox, count, 0);
  }

  /**
   * Sets the number of a loop's subscribers; false, and nothing is done, when the table is full.
   *
   * @param heapMax the heap that the table may take
   */
  public boolean set(ChannelKind kind, String name, long mailbox, int count, long heapMax) {
    Map<String, long[]> names = counts.get(kind);
    long[] loops = names.getOrDefault(name, NONE);
    int at = 0;
    while (at < loops.length && loops[at] < mailbox) {
      at += 2;
    }
    boolean had = at < loops.length && loops[at] == mailbox;
    if (had == count > 0) {
      if (had) {
        loops[at + 1] = count;
      }
      return true;
    }
    long after = bytes + name.length() + OVERHEAD;
    if (!had
        && after > ENTRY_BYTES_MAX
        && after + (size + 1) * (HEAP_OVERHEAD - OVERHEAD) > heapMax) {
      return false;
    }
    int change = had ? -1 : 1;
    long[] next = Arrays.copyOf(loops, loops.length + 2 * change);
    if (had) {
      System.arraycopy(loops, at + 2, next, at, next.length - at);
    } else {
      System.arraycopy(loops, at, next, at + 2, loops.length - at);
      next[at] = mailbox;
      next[at + 1] = count;
    }
    if (next.length == 0) {
      names.remove(name);
    } else {
      names.put(name, next);
    }
    size += change;
    bytes += (long) change * (name.length() + OVERHEAD);
    if (kind == ChannelKind.PATTERN && (next.length == 0 || loops.length == 0)) {
      patternBytes += (long) change * name.length();
    }
    return true;
  }

  /** Removes the subscriptions of these mailboxes. */
  void removeAll(LongPredicate mailboxes) {
    record Ended(String name, long mailbox) {}
    for (ChannelKind kind : ChannelKind.values()) {
      List<Ended> ended = new ArrayList<>();
      for (Map.Entry<String, long[]> name : counts.get(kind).entrySet()) {
        long[] loops = name.getValue();
        for (int at = 0; at < loops.length; at += 2) {
          if (mailboxes.test(loops[at])) {
            ended.add(new Ended(name.getKey(), loops[at]));
          }
        }
      }
      ended.forEach(each -> set(kind, each.name, each.mailbox, 0));
    }
  }

  /** Those that have subscribers, the oldest first. Not to be changed. */
  public Set<String> names(ChannelKind kind) {
    return counts.get(kind).keySet();
  }

  /** How many have subscribed to exactly this name. */
  public long subscribers(ChannelKind kind, String name) {
    return sum(counts.get(kind).getOrDefault(name, NONE), mailbox -> {});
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
    long receivers = sum(counts.get(kind).getOrDefault(channel, NONE), mailboxes);
    if (kind == ChannelKind.CHANNEL) {
      for (var pattern : counts.get(ChannelKind.PATTERN).entrySet()) {
        if (Glob.matches(pattern.getKey(), channel)) {
          receivers += sum(pattern.getValue(), mailboxes);
        }
      }
    }
    return receivers;
  }

  private static long sum(long[] loops, LongConsumer mailboxes) {
    long sum = 0;
    for (int at = 0; at < loops.length; at += 2) {
      mailboxes.accept(loops[at]);
      sum += loops[at + 1];
    }
    return sum;
  }

  long heapBytes() {
    return bytes + size * (HEAP_OVERHEAD - OVERHEAD);
  }

  /** Whether this mailbox has subscribed to the name. */
  boolean has(ChannelKind kind, String name, long mailbox) {
    long[] loops = counts.get(kind).getOrDefault(name, NONE);
    for (int at = 0; at < loops.length; at += 2) {
      if (loops[at] == mailbox) {
        return true;
      }
    }
    return false;
  }

  /** The mailboxes that have subscribed to a shard channel. */
  Set<Long> shardMailboxes() {
    Set<Long> mailboxes = new TreeSet<>();
    counts.get(ChannelKind.SHARD).values().forEach(loops -> sum(loops, mailboxes::add));
    return mailboxes;
  }

  boolean fitsOneEntry() {
    return bytes <= ENTRY_BYTES_MAX;
  }

  void write(ByteWriter to) {
    for (var names : counts.values()) {
      to.putVarint(names.size());
      names.forEach((name, loops) -> write(name, loops, to));
    }
  }

  private static void write(String name, long[] loops, ByteWriter to) {
    to.putText(name);
    to.putVarint(loops.length / 2);
    for (long number : loops) {
      to.putVarint(number);
    }
  }

  /** The table as several tables in the form of {@link #write}, each of which fits a log entry. */
  List<byte[]> pieces() {
    List<byte[]> pieces = new ArrayList<>();
    ByteWriter names = new ByteWriter(256);
    for (ChannelKind kind : ChannelKind.values()) {
      for (var each = counts.get(kind).entrySet().iterator(); each.hasNext(); ) {
        int count = 0;
        for (names.clear(); each.hasNext() && names.length() < PIECE_BYTES; count++) {
          Map.Entry<String, long[]> name = each.next();
          write(name.getKey(), name.getValue(), names);
        }
        pieces.add(piece(kind, count, names));
      }
    }
    return pieces;
  }

  private static byte[] piece(ChannelKind kind, int count, ByteWriter names) {
    ByteWriter to = new ByteWriter(names.length() + 16);
    for (ChannelKind each : ChannelKind.values()) {
      to.putVarint(each == kind ? count : 0);
      if (each == kind) {
        int at = to.extend(names.length());
        System.arraycopy(names.array(), 0, to.array(), at, names.length());
      }
    }
    return to.toBytes();
  }

  /** Adds what {@link #write} wrote, however much it is. */
  void read(ByteReader from) {
    for (ChannelKind kind : ChannelKind.values()) {
      for (long names = from.nextVarint(); names > 0; names--) {
        String name = from.nextText();
        for (long loops = from.nextVarint(); loops > 0; loops--) {
          set(kind, name, from.nextVarint(), (int) from.nextVarint(), Long.MAX_VALUE);
        }
      }
    }
  }
}
