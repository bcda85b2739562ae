package io.pontoon.node.store.check;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.node.store.StreamRecords;
import io.pontoon.node.store.Streams;
import io.pontoon.node.store.encoding.DamagedValueException;
import io.pontoon.node.store.encoding.OrderedBytes;
import io.pontoon.node.store.encoding.StreamEntries;
import io.pontoon.node.store.encoding.StreamId;
import io.pontoon.node.store.encoding.StreamPending;
import io.pontoon.node.store.memory.KeyHash;
import io.pontoon.node.store.memory.ReusedBuffers;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Checks the entries of {@link Streams} and their {@link StreamRecords}. Kinds of records that
 * index the same things are compared by sums of hashes.
 */
@NullMarked
public final class StreamCheck {
  private final StoredValue stream;
  private final ByteBuffer cell;
  private final StreamEntries entries = new StreamEntries(new ReusedBuffers());
  private final OrderedBytes record = new OrderedBytes();
  private final long[] sums = new long[StreamRecords.BY_AGE + 1];

  /** The next consumer number of each group, by group number. */
  private final Map<Long, Long> groups = new TreeMap<>();

  /** Each element has a group number in its high half, and a consumer number in its low half. */
  private final Set<Long> consumers = new TreeSet<>();

  private @Nullable StreamId lastEntry;
  private long length;
  private int parts;

  /**
   * Whether the stream's header names the correct last page, judged by the pages checked so far. It
   * is true if the named page has been visited, and no later page has had an entry.
   */
  private boolean endsInLastPage;

  private StreamCheck(StoredValue stream) {
    this.stream = stream;
    cell = stream.cell();
  }

  public static void run(StoredValue stream) {
    new StreamCheck(stream).run();
  }

  private void run() {
    if (stream.isPaged()) {
      TreeCheck.run(stream, cell.position(Streams.PAGED_HEAD), this::record);
      require(
          parts > 0 && parts == cell.getInt(Streams.PAGES) && endsInLastPage,
          "its head disagrees with the list of its pages");
    } else {
      require(cell.get(0) == Streams.IN_CELL, "its encoding is unknown");
      int bytes = cell.getInt(Streams.ENTRY_BYTES);
      cell.position(Streams.HEAD + bytes);
      entries(StreamId.MIN, cell, Streams.HEAD, bytes);
      TreeCheck.run(stream, cell, this::record);
    }
    require(length == cell.getLong(Streams.LENGTH), "its count of entries is wrong");
    StreamId last = new StreamId(cell.getLong(Streams.LAST_ID), cell.getLong(Streams.LAST_ID + 8));
    require(lastEntry == null || !lastEntry.isAfter(last), "an entry lies after its last ID");
    require(
        sums[StreamRecords.CONSUMERS] == sums[StreamRecords.NAMES],
        "the indexes of its consumers disagree");
    require(
        sums[StreamRecords.PENDING] == sums[StreamRecords.OF_CONSUMER],
        "the indexes of its pending entries disagree");
    require(
        sums[StreamRecords.MESSAGES] == sums[StreamRecords.OF_PRODUCER]
            && sums[StreamRecords.MESSAGES] == sums[StreamRecords.BY_AGE],
        "the indexes of its idempotent IDs disagree");
  }

  /**
   * Checks the entries of one page or cell. {@code least} is the lower bound of their IDs, but only
   * the milliseconds are compared with it. A sequence number can be below the bound in an intact
   * stream, after a trim and an XSETID to a lower ID.
   */
  private void entries(StreamId least, ByteBuffer part, int from, int count) {
    entries.take(StoredValue.bytes(part), from, count);
    require(
        entries.isEmpty() || lastEntry == null || least.isAfter(lastEntry),
        "its pages are out of order");
    for (; entries.next(); length++) {
      require(
          Long.compareUnsigned(entries.id().millis(), least.millis()) >= 0
              && (lastEntry == null || entries.isAfter(lastEntry)),
          "its entries are out of order");
      lastEntry = entries.id();
    }
  }

  private void record(double score, byte[] bytes, int from, int count) {
    int kind = (int) score;
    require(kind == score, "a record is of an unknown kind");
    record.take(bytes, from, count);
    long hash =
        switch (kind) {
          case StreamRecords.PAGES -> page(record.nextId(), record.nextNumber());
          case StreamRecords.GROUPS -> group();
          case StreamRecords.CONSUMERS -> consumer();
          case StreamRecords.NAMES ->
              hash(owner(record.nextNumber(), record.nextNumber()), record.nextName());
          case StreamRecords.OF_CONSUMER -> pendingOfConsumer();
          case StreamRecords.PENDING -> pending();
          case StreamRecords.IDEMPOTENCE -> skipNumbers(5);
          case StreamRecords.MESSAGES, StreamRecords.OF_PRODUCER, StreamRecords.BY_AGE ->
              message(kind);
          default -> throw new DamagedValueException("a record is of an unknown kind");
        };
    require(!record.hasNext(), "a record is too long");
    sums[kind] += hash;
  }

  private long page(StreamId least, long number) {
    long before = length;
    parts++;
    ByteBuffer page = stream.page(Math.multiplyExact(2, Math.toIntExact(number)));
    entries(least, page, 0, page.limit());
    endsInLastPage =
        number == cell.getInt(Streams.LAST_PAGE) || (endsInLastPage && length == before);
    return 0;
  }

  private long group() {
    record.nextName();
    long number = record.nextNumber();
    require(
        groups.put(number, record.nextNumber()) == null && number < cell.getInt(Streams.NEXT_GROUP),
        "a group has an impossible number");
    return skipNumbers(3);
  }

  private long consumer() {
    long group = record.nextNumber();
    byte[] name = record.nextName();
    long number = record.nextNumber();
    require(
        number >= 0
            && number < groups.getOrDefault(group, 0L)
            && consumers.add(group << 32 | number),
        "a consumer has an impossible number");
    skipNumbers(2);
    return hash(owner(group, number), name);
  }

  private long owner(long group, long consumer) {
    require(
        consumer == StreamPending.NOBODY
            ? groups.containsKey(group)
            : consumers.contains(group << 32 | consumer),
        "a record names no consumer");
    return hash(group, consumer);
  }

  private long pendingOfConsumer() {
    long group = record.nextNumber();
    long consumer = record.nextNumber();
    long position = consumer == StreamPending.NOBODY ? record.nextNumber() : 0;
    return hash(hash(owner(group, consumer), position), record.nextId());
  }

  private long pending() {
    long group = record.nextNumber();
    StreamId id = record.nextId();
    long consumer = record.nextNumber();
    long position = record.nextNumber();
    skipNumbers(1);
    return hash(hash(owner(group, consumer), consumer == StreamPending.NOBODY ? position : 0), id);
  }

  /**
   * Reads a record of an idempotent message, and returns a hash of its content. Depending on the
   * kind of record, the entry's ID comes before, between or after the producer's name and the
   * idempotent ID.
   */
  private long message(int kind) {
    StreamId entry = kind == StreamRecords.BY_AGE ? record.nextId() : StreamId.MIN;
    byte[] producer = record.nextName();
    entry = kind == StreamRecords.OF_PRODUCER ? record.nextId() : entry;
    byte[] idempotentId = record.nextName();
    entry = kind == StreamRecords.MESSAGES ? record.nextId() : entry;
    return hash(hash(hash(0, producer), idempotentId), entry);
  }

  private long skipNumbers(int count) {
    for (int i = 0; i < count; i++) {
      record.nextNumber();
    }
    return 0;
  }

  private static long hash(long seed, long number) {
    return KeyHash.mix(KeyHash.mix(seed + 1) + number);
  }

  private static long hash(long seed, StreamId id) {
    return hash(hash(seed, id.millis()), id.sequence());
  }

  private static long hash(long seed, byte[] name) {
    return KeyHash.of(name, 0, name.length, seed);
  }
}
