package io.pontoon.node.message;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.message.ChannelKind;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * A group's subscriptions, grouped by the slot with which they migrate. Owned by the group's lane.
 */
@NullMarked
final class SlotSubscriptions {
  /** The minimum heap that the shard channel tables may use together. */
  private static final long HEAP_MIN = 16 << 20;

  /** The heap of a table without its subscriptions. */
  private static final long TABLE_BYTES = 512;

  /**
   * The subscriptions of the slot {@link ChannelKind#SLOT}, which holds all plain channels and
   * patterns.
   */
  private final SubscriptionTable channels = new SubscriptionTable();

  /**
   * The shard channel subscriptions of the slots other than {@link ChannelKind#SLOT}, by slot.
   * Empty tables are removed.
   */
  private final TreeMap<Integer, SubscriptionTable> shards = new TreeMap<>();

  private final SubscriptionTable none = new SubscriptionTable();
  private long shardBytes;

  /** The table of a slot. Only the table of {@link ChannelKind#SLOT} may be changed directly. */
  SubscriptionTable of(int slot) {
    return slot == ChannelKind.SLOT ? channels : shards.getOrDefault(slot, none);
  }

  /** Changes the table of a slot. */
  void change(int slot, Consumer<SubscriptionTable> change) {
    if (slot == ChannelKind.SLOT) {
      change.accept(channels);
      return;
    }
    SubscriptionTable table = shards.computeIfAbsent(slot, _ -> new SubscriptionTable());
    shardBytes -= heapBytes(table);
    change.accept(table);
    shardBytes += heapBytes(table);
    if (table.isEmpty()) {
      shards.remove(slot);
    }
  }

  private static long heapBytes(SubscriptionTable table) {
    return table.isEmpty() ? 0 : TABLE_BYTES + table.heapBytes();
  }

  /** See {@link SubscriptionTable#set(ChannelKind, String, long, int, long)}. */
  boolean set(int slot, ChannelKind kind, String name, long mailbox, int count, long heapMax) {
    if (slot == ChannelKind.SLOT) {
      return channels.set(kind, name, mailbox, count, heapMax);
    }
    boolean fits =
        count == 0
            || shardBytes + name.length() <= Math.max(HEAP_MIN, heapMax)
            || of(slot).has(kind, name, mailbox);
    if (fits) {
      change(slot, table -> table.set(kind, name, mailbox, count, Long.MAX_VALUE));
    }
    return fits;
  }

  void removeAll(LongPredicate mailboxes) {
    channels.removeAll(mailboxes);
    List.copyOf(shards.keySet()).forEach(slot -> change(slot, table -> table.removeAll(mailboxes)));
  }

  /** The shard channels of the slots other than {@link ChannelKind#SLOT}. */
  List<String> shardNames() {
    return shards.values().stream()
        .flatMap(table -> table.names(ChannelKind.SHARD).stream())
        .toList();
  }

  boolean isEmpty() {
    return channels.isEmpty() && shards.isEmpty();
  }

  void clear() {
    channels.clear();
    shards.clear();
    shardBytes = 0;
  }

  /**
   * Encodes all tables. If no other slot has shard channels, the encoding is that of cluster
   * version 5.
   */
  void write(ByteWriter to) {
    channels.write(to);
    shards.forEach((slot, table) -> {
      to.putVarint(slot);
      table.write(to);
    });
  }

  /** Adds what {@link #write} wrote, which ends the input. */
  void read(ByteReader from) {
    channels.read(from);
    while (from.hasMore()) {
      change((int) from.nextVarint(), table -> table.read(from));
    }
  }
}
