package io.pontoon.node.store;

import io.pontoon.node.store.encoding.DamagedValueException;
import io.pontoon.node.store.encoding.OrderedBytes;
import io.pontoon.node.store.encoding.StreamConsumer;
import io.pontoon.node.store.encoding.StreamGroup;
import io.pontoon.node.store.encoding.StreamId;
import io.pontoon.node.store.encoding.StreamPending;
import java.util.function.Predicate;

/**
 * The consumer groups of the stream that is open in {@link Streams}, their consumers, and the
 * entries that these have got and not acknowledged. Groups and consumers are ordered by name,
 * pending entries by id; what is counted is counted by the tree in which all of them lie ({@link
 * StreamRecords}). Times are those of the log.
 */
public final class StreamGroups {
  private final Streams stream;
  private final StreamRecords records;
  private final OrderedBytes key;

  StreamGroups(Streams stream, StreamRecords records) {
    this.stream = stream;
    this.records = records;
    this.key = new OrderedBytes(records.buffers());
  }

  private long rank(int kind, OrderedBytes of) {
    return records.rank(stream.handle(), kind, of);
  }

  // Groups.

  /** The number of groups. */
  public long size() {
    return rank(StreamRecords.CONSUMERS, key.clear()) - rank(StreamRecords.GROUPS, key.clear());
  }

  /** The group of this name; null when there is none. */
  public StreamGroup find(byte[] name, int offset, int length) {
    key.clear().name(name, offset, length);
    return records.find(stream.handle(), StreamRecords.GROUPS, key) ? readGroup() : null;
  }

  private StreamGroup readGroup() {
    OrderedBytes record = records.found();
    byte[] name = record.nextName();
    int number = (int) record.nextNumber();
    int nextConsumer = (int) record.nextNumber();
    StreamId lastId = record.nextId();
    return new StreamGroup(name, number, nextConsumer, lastId, record.nextNumber() - 1);
  }

  /**
   * Makes a group; there must be none of this name.
   *
   * @param chance as for {@link Streams#append}
   */
  public StreamGroup create(byte[] name, StreamId lastId, long entriesRead, long chance) {
    StreamGroup group = new StreamGroup(name, stream.takeGroupNumber(), 0, lastId, entriesRead);
    put(group, false, chance);
    return group;
  }

  /** Stores a group that has changed. */
  public void put(StreamGroup group, long chance) {
    put(group, true, chance);
  }

  private void put(StreamGroup group, boolean there, long chance) {
    key.clear().name(group.name(), 0, group.name().length);
    int length = key.length();
    key.number(group.number).number(group.nextConsumer).id(group.lastId);
    stream.put(StreamRecords.GROUPS, key.number(group.entriesRead + 1), length, there, chance);
  }

  /** Removes a group with all that belongs to it. */
  public void remove(StreamGroup group) {
    for (int kind = StreamRecords.PENDING; kind >= StreamRecords.CONSUMERS; kind--) {
      long from = rank(kind, key.clear().number(group.number));
      stream.remove(from, rank(kind, key.clear().number(group.number + 1)) - from);
    }
    stream.remove(StreamRecords.GROUPS, key.clear().name(group.name(), 0, group.name().length));
  }

  /** Shows groups; the visitor must not change the stream. */
  public void visit(Predicate<StreamGroup> visitor) {
    records.visit(
        stream.handle(),
        rank(StreamRecords.GROUPS, key.clear()),
        () -> records.kind() == StreamRecords.GROUPS && visitor.test(readGroup()));
  }

  // Consumers.

  /** The number of a group's consumers. */
  public long consumers(StreamGroup group) {
    return count(StreamRecords.CONSUMERS, group.number);
  }

  private long count(int kind, int group) {
    long from = rank(kind, key.clear().number(group));
    return rank(kind, key.clear().number(group + 1)) - from;
  }

  /** The consumer of this name; null when there is none. */
  public StreamConsumer find(StreamGroup group, byte[] name, int offset, int length) {
    key.clear().number(group.number).name(name, offset, length);
    return records.find(stream.handle(), StreamRecords.CONSUMERS, key) ? readConsumer() : null;
  }

  private StreamConsumer readConsumer() {
    OrderedBytes record = records.found();
    int group = (int) record.nextNumber();
    byte[] name = record.nextName();
    int number = (int) record.nextNumber();
    long seenAt = record.nextNumber();
    return new StreamConsumer(name, group, number, seenAt, record.nextNumber() - 1);
  }

  /** Makes a consumer; there must be none of this name. */
  public StreamConsumer create(
      StreamGroup group, byte[] name, long seenAt, long activeAt, long chance) {
    int number = group.nextConsumer++;
    put(group, chance);
    StreamConsumer consumer = new StreamConsumer(name, group.number, number, seenAt, activeAt);
    put(consumer, false, chance);
    key.clear().number(group.number).number(number);
    int length = key.length();
    stream.put(StreamRecords.NAMES, key.name(name, 0, name.length), length, false, chance);
    return consumer;
  }

  /** Stores a consumer that has changed. */
  public void put(StreamConsumer consumer, long chance) {
    put(consumer, true, chance);
  }

  /** Stores a consumer that has just been found: nothing else of the stream was used since. */
  public void putFound(StreamConsumer consumer, long chance) {
    stream.putFound(StreamRecords.CONSUMERS, key, write(consumer), true, chance);
  }

  private void put(StreamConsumer consumer, boolean there, long chance) {
    stream.put(StreamRecords.CONSUMERS, key, write(consumer), there, chance);
  }

  /** Writes its record; returns the length of that record's key. */
  private int write(StreamConsumer consumer) {
    key.clear().number(consumer.group).name(consumer.name(), 0, consumer.name().length);
    int length = key.length();
    key.number(consumer.number).number(consumer.seenAt).number(consumer.activeAt + 1);
    return length;
  }

  /** The name of the consumer with this number; empty for that of a released entry. */
  public byte[] nameOf(StreamGroup group, int consumer) {
    if (consumer == StreamPending.NOBODY) {
      return new byte[0];
    }
    key.clear().number(group.number).number(consumer);
    if (!records.find(stream.handle(), StreamRecords.NAMES, key)) {
      throw new DamagedValueException("consumer " + consumer + " of a group is missing");
    }
    return records.found().skip(key.length()).nextName();
  }

  /** Removes a consumer and what is pending for it. */
  public void remove(StreamGroup group, StreamConsumer consumer) {
    long from = rank(StreamRecords.OF_CONSUMER, of(consumer, 0));
    long count = rank(StreamRecords.OF_CONSUMER, of(consumer, 1)) - from;
    for (long i = 0; i < count; i++) {
      records.seek(stream.handle(), from + i);
      OrderedBytes record = records.found();
      record.nextNumber();
      record.nextNumber();
      stream.remove(StreamRecords.PENDING, of(group, record.nextId()));
    }
    stream.remove(from, count);
    stream.remove(StreamRecords.NAMES, of(consumer, 0));
    key.clear().number(group.number).name(consumer.name(), 0, consumer.name().length);
    stream.remove(StreamRecords.CONSUMERS, key);
  }

  /** Shows a group's consumers; the visitor must not change the stream. */
  public void visit(StreamGroup group, Predicate<StreamConsumer> visitor) {
    records.visit(
        stream.handle(),
        rank(StreamRecords.CONSUMERS, key.clear().number(group.number)),
        () -> {
          if (records.kind() != StreamRecords.CONSUMERS) {
            return false;
          }
          StreamConsumer consumer = readConsumer();
          return consumer.group == group.number && visitor.test(consumer);
        });
  }

  // Pending entries.

  private OrderedBytes of(StreamGroup group, StreamId id) {
    return key.clear().number(group.number).id(id);
  }

  /** The beginning of all that is pending for a consumer, or for the one that is {@code next}. */
  private OrderedBytes of(StreamConsumer consumer, int next) {
    return key.clear().number(consumer.group).number(consumer.number + next);
  }

  /** How many entries of a group are pending. */
  public long pending(StreamGroup group) {
    return count(StreamRecords.PENDING, group.number);
  }

  /** The id of the first pending entry of a group that has any. */
  public StreamId firstPending(StreamGroup group) {
    records.seek(stream.handle(), rank(StreamRecords.PENDING, key.clear().number(group.number)));
    return readPending().id();
  }

  /** The id of the last pending entry of a group that has any. */
  public StreamId lastPending(StreamGroup group) {
    long behind = rank(StreamRecords.PENDING, key.clear().number(group.number + 1));
    records.seek(stream.handle(), behind - 1);
    return readPending().id();
  }

  /** How many entries are pending for a consumer. */
  public long pending(StreamConsumer consumer) {
    long from = rank(StreamRecords.OF_CONSUMER, of(consumer, 0));
    return rank(StreamRecords.OF_CONSUMER, of(consumer, 1)) - from;
  }

  /** The pending entry with this id; null when there is none. */
  public StreamPending pending(StreamGroup group, StreamId id) {
    records.countSearches(1);
    return records.find(stream.handle(), StreamRecords.PENDING, of(group, id))
        ? readPending()
        : null;
  }

  /** Counts the work of a command that has read so many groups without replying with them. */
  public void countVisits(int groups) {
    records.countSearches(groups);
  }

  private StreamPending readPending() {
    OrderedBytes record = records.found();
    record.nextNumber();
    StreamId id = record.nextId();
    int consumer = (int) record.nextNumber();
    long deliveredAt = record.nextNumber();
    return new StreamPending(id, consumer, deliveredAt, record.nextNumber());
  }

  /** Makes an entry pending for a consumer, whoever had it before. */
  public void deliver(
      StreamConsumer consumer, StreamId id, long deliveredAt, long deliveries, long chance) {
    key.clear().number(consumer.group).id(id);
    int length = key.length();
    boolean there = records.find(stream.handle(), StreamRecords.PENDING, key);
    StreamPending before = there ? readPending() : null;
    key.number(consumer.number).number(deliveredAt).number(deliveries);
    stream.putFound(StreamRecords.PENDING, key, length, there, chance);
    if (there && !consumer.has(before)) {
      stream.remove(StreamRecords.OF_CONSUMER, ofOwner(consumer.group, before));
    }
    if (!there || !consumer.has(before)) {
      key.clear().number(consumer.group).number(consumer.number).id(id);
      stream.put(StreamRecords.OF_CONSUMER, key, key.length(), false, chance);
    }
  }

  /** An entry is pending no longer; returns whether it was. */
  public boolean acknowledge(StreamGroup group, StreamId id) {
    StreamPending pending = pending(group, id);
    if (pending == null) {
      return false;
    }
    stream.remove(StreamRecords.PENDING, of(group, id));
    stream.remove(StreamRecords.OF_CONSUMER, ofOwner(group.number, pending));
    return true;
  }

  private OrderedBytes ofOwner(int group, StreamPending pending) {
    key.clear().number(group).number(pending.consumer());
    return (pending.isReleased() ? key.number(pending.deliveredAt()) : key).id(pending.id());
  }

  /** Makes an entry pending for no consumer, after all that were released before. */
  public void release(StreamGroup group, StreamId id, long deliveries, long seed) {
    acknowledge(group, id);
    long position = 0;
    long released = released(group);
    if (released > 0) {
      records.seek(stream.handle(), firstReleased(group) + released - 1);
      position = records.found().skip(key.length()).nextNumber() + 1;
    }
    int length = of(group, id).length();
    key.number(StreamPending.NOBODY).number(position).number(deliveries);
    stream.put(StreamRecords.PENDING, key, length, false, seed);
    ofOwner(group.number, new StreamPending(id, StreamPending.NOBODY, position, deliveries));
    stream.put(StreamRecords.OF_CONSUMER, key, key.length(), false, seed);
  }

  /** How many of a group's pending entries are released. */
  public long released(StreamGroup group) {
    return rank(StreamRecords.OF_CONSUMER, key.clear().number(group.number + 1))
        - firstReleased(group);
  }

  private long firstReleased(StreamGroup group) {
    key.clear().number(group.number).number(StreamPending.NOBODY);
    return rank(StreamRecords.OF_CONSUMER, key);
  }

  /** Visits released entries, the earliest first; the visitor must not change the stream. */
  public void visitReleased(StreamGroup group, Predicate<StreamId> visitor) {
    records.visit(
        stream.handle(),
        firstReleased(group),
        () -> {
          OrderedBytes record = records.found();
          if (records.kind() != StreamRecords.OF_CONSUMER || record.nextNumber() != group.number) {
            return false;
          }
          record.nextNumber();
          record.nextNumber();
          return visitor.test(record.nextId());
        });
  }

  /** Shows what is pending in a group, from an id on; the visitor must not change the stream. */
  public void visitPending(StreamGroup group, StreamId from, Predicate<StreamPending> visitor) {
    records.visit(
        stream.handle(),
        rank(StreamRecords.PENDING, of(group, from)),
        () -> {
          OrderedBytes record = records.found();
          return records.kind() == StreamRecords.PENDING
              && record.nextNumber() == group.number
              && visitor.test(readPending());
        });
  }

  /** Shows the ids of what is pending for a consumer, from one on. */
  public void visitPending(StreamConsumer consumer, StreamId from, Predicate<StreamId> visitor) {
    records.visit(
        stream.handle(),
        rank(StreamRecords.OF_CONSUMER, of(consumer, 0).id(from)),
        () -> {
          if (records.kind() != StreamRecords.OF_CONSUMER) {
            return false;
          }
          OrderedBytes record = records.found();
          return record.nextNumber() == consumer.group
              && record.nextNumber() == consumer.number
              && visitor.test(record.nextId());
        });
  }
}
