package io.pontoon.node.store;

import io.pontoon.node.store.encoding.OrderedBytes;
import io.pontoon.node.store.encoding.StreamId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The idempotent producers of the stream that is open in {@link Streams}: for each producer, the
 * idempotent IDs under which it has recently added entries. A stream that never had such a producer
 * stores nothing here.
 */
@NullMarked
public final class StreamProducers {
  /**
   * The limits and counters of a stream.
   *
   * @param seconds how long an id is remembered, counted from the time in its entry's id
   * @param maxSize how many ids of one producer are remembered
   * @param added ids ever remembered
   * @param duplicates entries that were not added again
   */
  public record State(long seconds, long maxSize, long added, long duplicates) {
    public static final State DEFAULT = new State(100, 100, 0, 0);
    public static final int SECONDS_MAX = 86_400;
    public static final int SIZE_MAX = 10_000;

    public State withLimits(long newSeconds, long newMaxSize) {
      return new State(newSeconds, newMaxSize, added, duplicates);
    }

    public State plus(long moreAdded, long moreDuplicates) {
      return new State(seconds, maxSize, added + moreAdded, duplicates + moreDuplicates);
    }

    /** The lowest entry id whose idempotent ID is still remembered at this Unix time. */
    public StreamId oldestAt(long unixMillis) {
      return new StreamId(Math.max(0, unixMillis - seconds * 1000 + 1), 0);
    }
  }

  /** An entry that a producer has added under an idempotent id. */
  @SuppressWarnings("ArrayRecordComponent") // the record is never compared
  public record Message(byte[] producer, byte[] idempotentId, StreamId entry) {}

  private final Streams stream;
  private final StreamRecords records;
  private final OrderedBytes key;

  StreamProducers(Streams stream, StreamRecords records) {
    this.stream = stream;
    this.records = records;
    this.key = new OrderedBytes(records.buffers());
  }

  /** Whether the stream has had an idempotent producer, or limits of its own. */
  public boolean isUsed() {
    return records.find(stream.handle(), StreamRecords.IDEMPOTENCE, key.clear().number(0));
  }

  public State state() {
    if (!isUsed()) {
      return State.DEFAULT;
    }
    OrderedBytes found = records.found().skip(key.length());
    return new State(
        found.nextNumber(), found.nextNumber(), found.nextNumber(), found.nextNumber());
  }

  /** {@code seed} is used as in {@link Streams#append}. */
  public void put(State state, long seed) {
    boolean there = isUsed();
    int length = key.length();
    key.number(state.seconds).number(state.maxSize).number(state.added).number(state.duplicates);
    stream.put(StreamRecords.IDEMPOTENCE, key, length, there, seed);
  }

  /** The entry that was added under this id, even if the id has expired; null if there is none. */
  public @Nullable StreamId find(byte[] producer, byte[] idempotentId) {
    return records.find(stream.handle(), StreamRecords.MESSAGES, byName(producer, idempotentId))
        ? records.found().skip(key.length()).nextId()
        : null;
  }

  /**
   * Remembers a message. It replaces one with the same id, or the producer's oldest if the producer
   * is at its limit.
   */
  public void add(Message message, long maxSize, long seed) {
    StreamId earlier = find(message.producer, message.idempotentId);
    if (earlier != null) {
      remove(new Message(message.producer, message.idempotentId, earlier));
    }
    long first = rank(StreamRecords.OF_PRODUCER, of(message.producer));
    if (rank(StreamRecords.OF_PRODUCER, of(message.producer).id(StreamId.MAX)) - first >= maxSize) {
      records.seek(stream.handle(), first);
      OrderedBytes oldest = records.found().skip(of(message.producer).length());
      StreamId entry = oldest.nextId();
      remove(new Message(message.producer, oldest.nextName(), entry));
    }
    int length = byName(message.producer, message.idempotentId).length();
    stream.put(StreamRecords.MESSAGES, key.id(message.entry), length, false, seed);
    stream.put(StreamRecords.OF_PRODUCER, byProducer(message), key.length(), false, seed);
    stream.put(StreamRecords.BY_AGE, byAge(message), key.length(), false, seed);
  }

  /** Forgets at most {@code most} messages whose entry ids are lower than {@code oldest}. */
  public void removeBefore(StreamId oldest, int most) {
    List<Message> expired = new ArrayList<>();
    visit(
        StreamId.MIN,
        message -> oldest.isAfter(message.entry) && expired.add(message) && expired.size() < most);
    expired.forEach(this::remove);
  }

  /** Forgets all messages. */
  public void clear() {
    long from = rank(StreamRecords.MESSAGES, key.clear());
    stream.remove(from, rank(StreamRecords.BY_AGE + 1, key.clear()) - from);
  }

  /** Visits messages in the order of their entries; the visitor must not change the stream. */
  public void visit(StreamId from, Predicate<Message> visitor) {
    records.visit(
        stream.handle(),
        rank(StreamRecords.BY_AGE, key.clear().id(from)),
        () -> {
          OrderedBytes found = records.found();
          StreamId entry = found.nextId();
          return visitor.test(new Message(found.nextName(), found.nextName(), entry));
        });
  }

  private void remove(Message message) {
    byName(message.producer, message.idempotentId).id(message.entry);
    stream.remove(StreamRecords.MESSAGES, key);
    stream.remove(StreamRecords.OF_PRODUCER, byProducer(message));
    stream.remove(StreamRecords.BY_AGE, byAge(message));
  }

  private long rank(int kind, OrderedBytes of) {
    return records.rank(stream.handle(), kind, of);
  }

  private OrderedBytes of(byte[] producer) {
    return key.clear().name(producer, 0, producer.length);
  }

  private OrderedBytes byName(byte[] producer, byte[] idempotentId) {
    return of(producer).name(idempotentId, 0, idempotentId.length);
  }

  private OrderedBytes byProducer(Message message) {
    byte[] id = message.idempotentId;
    return of(message.producer).id(message.entry).name(id, 0, id.length);
  }

  private OrderedBytes byAge(Message message) {
    key.clear().id(message.entry).name(message.producer, 0, message.producer.length);
    return key.name(message.idempotentId, 0, message.idempotentId.length);
  }
}
