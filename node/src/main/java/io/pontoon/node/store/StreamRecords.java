package io.pontoon.node.store;

import io.pontoon.node.store.encoding.OrderedBytes;
import io.pontoon.node.store.encoding.PackedBuffer;
import io.pontoon.node.store.encoding.ScoredMembers;
import io.pontoon.node.store.encoding.Scores;
import io.pontoon.node.store.encoding.StreamId;
import io.pontoon.node.store.memory.NativeMemory;
import io.pontoon.node.store.memory.ReusedBuffers;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.BooleanSupplier;

/**
 * What a stream holds beside its entries, as one ordered set of small records: which pages its
 * entries lie in, groups, consumers, and what is pending. A record is a kind and {@link
 * OrderedBytes}, of which the first values are its key. In a small stream they lie in its cell, in
 * a large one in a {@link ScoreTree} in which the kind is the score. Owned by one {@link Streams}.
 */
public final class StreamRecords {
  /** By the least id that may be in it: the number of a page of entries. */
  public static final int PAGES = 0;

  /** By name. */
  public static final int GROUPS = 1;

  /** By group and name. */
  public static final int CONSUMERS = 2;

  /** By group and consumer: its name. */
  public static final int NAMES = 3;

  /** By group, consumer and id; for a released entry by group, no consumer, position and id. */
  public static final int OF_CONSUMER = 4;

  /** By group and id: the consumer, and when and how often it got the entry. */
  public static final int PENDING = 5;

  /** One record: the limits and counters of {@link StreamProducers}. */
  public static final int IDEMPOTENCE = 6;

  /** By producer and idempotent id: the entry's id. */
  public static final int MESSAGES = 7;

  /** By producer, entry and idempotent id: nothing more. */
  public static final int OF_PRODUCER = 8;

  /** By entry, producer and idempotent id: nothing more. */
  public static final int BY_AGE = 9;

  private static final int STEPS_OF_SEARCH = 100;

  private final Keyspace keyspace;
  private final ScoredMembers members = new ScoredMembers();
  private final ScoreTree tree;
  private final PackedBuffer buffer;
  private final OrderedBytes record;

  StreamRecords(Keyspace keyspace) {
    this.keyspace = keyspace;
    this.tree = new ScoreTree(keyspace, members, Streams.PAGED_HEAD, true);
    this.buffer = new PackedBuffer(keyspace.buffers);
    this.record = new OrderedBytes(keyspace.buffers);
  }

  ReusedBuffers buffers() {
    return keyspace.buffers;
  }

  private boolean isPaged(long stream) {
    return NativeMemory.getByte(keyspace.valueAddress(stream)) == Pages.PAGED;
  }

  private long from(long stream) {
    return Streams.records(keyspace.valueAddress(stream));
  }

  private long endOf(long stream) {
    return keyspace.valueAddress(stream) + keyspace.valueLength(stream);
  }

  /** All pages of the tree have lower numbers. */
  int pageBound(long stream) {
    return tree.bound(keyspace.valueAddress(stream));
  }

  /** Whether there is a record with this key; {@link #found} tells it then. */
  boolean find(long stream, int kind, OrderedBytes key) {
    boolean any;
    if (isPaged(stream)) {
      any = tree.find(stream, kind, key.array(), key.length());
    } else {
      long end = endOf(stream);
      any = members.seek(from(stream), end, kind, key.array(), 0, key.length()) < end;
    }
    return any && members.score == kind && key.begins(members.memberAt, members.memberLength);
  }

  /** The record found, sought or visited last, to be read from its first value on. */
  OrderedBytes found() {
    return record.take(members.memberAt, members.memberLength);
  }

  int kind() {
    return (int) members.score;
  }

  /**
   * Adds a record, or puts it in the place of the one with the same key; returns the stream's
   * handle.
   *
   * @param key how many of its bytes are the key
   * @param there whether there is such a one
   */
  long put(long stream, int kind, OrderedBytes put, int key, boolean there) {
    if (isPaged(stream)) {
      tree.find(stream, kind, put.array(), there ? key : put.length());
    }
    return putFound(stream, kind, put, key, there);
  }

  /** As {@link #put}, right after {@link #find} of the same key: the tree is not searched again. */
  long putFound(long stream, int kind, OrderedBytes put, int key, boolean there) {
    if (isPaged(stream)) {
      return there
          ? tree.replaceHere(kind, put.array(), put.length())
          : tree.insertHere(kind, put.array(), 0, put.length());
    }
    long end = endOf(stream);
    long at = members.seek(from(stream), end, kind, put.array(), 0, key);
    long next = there ? members.read(at, end) : at;
    buffer.clear();
    buffer.addScore(kind);
    buffer.add(put.array(), 0, put.length());
    return splice(stream, at, next);
  }

  /** Puts what is in the buffer between two places of a cell. */
  private long splice(long stream, long from, long to) {
    int place = (int) (from - keyspace.valueAddress(stream));
    int replaced = (int) (to - from);
    long spliced =
        keyspace.writer().splice(stream, place, replaced, buffer.array(), 0, buffer.length());
    buffer.clear();
    return spliced;
  }

  /** Removes the record with this key, which is there; returns the stream's handle. */
  long remove(long stream, int kind, OrderedBytes key) {
    if (isPaged(stream)) {
      return tree.remove(stream, kind, key.array(), 0, key.length());
    }
    long end = endOf(stream);
    long at = members.seek(from(stream), end, kind, key.array(), 0, key.length());
    return splice(stream, at, members.read(at, end));
  }

  /** Removes records in a row; returns the stream's handle. */
  long remove(long stream, long rank, long count) {
    if (!isPaged(stream)) {
      long from = members.skip(from(stream), endOf(stream), rank);
      return splice(stream, from, members.skip(from, endOf(stream), count));
    }
    long rest = stream;
    for (long left = count; left > 0; ) {
      long before = tree.size(rest);
      rest = tree.removePart(rest, rank, left);
      left -= before - tree.size(rest);
    }
    return rest;
  }

  /** How many records stand before this key. */
  long rank(long stream, int kind, OrderedBytes key) {
    if (isPaged(stream)) {
      return tree.rank(stream, kind, key.array(), 0, key.length());
    }
    members.seek(from(stream), endOf(stream), kind, key.array(), 0, key.length());
    return members.passed;
  }

  /** Of a stream in pages: see {@link ScoreTree#seekBefore}. */
  long seekBefore(long stream, int kind, OrderedBytes key) {
    return tree.seekBefore(stream, kind, key.array(), key.length());
  }

  /** Reads the record of a rank. */
  void seek(long stream, long rank) {
    if (isPaged(stream)) {
      tree.seek(stream, rank);
    } else {
      members.skip(from(stream), endOf(stream), rank + 1);
    }
  }

  /** Reads records from a rank on, as many as the visitor wants; it must not change the stream. */
  void visit(long stream, long rank, BooleanSupplier visitor) {
    if (isPaged(stream)) {
      tree.visit(stream, rank, tree.size(stream), visitor);
      return;
    }
    long end = endOf(stream);
    boolean more = true;
    for (long at = members.skip(from(stream), end, rank); at < end && more; ) {
      at = members.read(at, end);
      more = visitor.getAsBoolean();
    }
  }

  // Between cell and tree.

  /**
   * Begins the tree of a stream whose value ends where the tree begins, with records that lay in
   * its cell and that of its only page of entries; returns its handle.
   */
  long toTree(long stream, byte[] records) {
    OrderedBytes first = new OrderedBytes().id(StreamId.MIN).number(0);
    buffer.clear();
    buffer.addScore(PAGES);
    buffer.add(first.array(), 0, first.length());
    buffer.addRaw(records, 0, records.length);
    byte[] all = java.util.Arrays.copyOf(buffer.array(), buffer.length());
    buffer.clear();
    return tree.create(stream, all, count(all));
  }

  private static long count(byte[] records) {
    long count = 0;
    ByteBuffer in = ByteBuffer.wrap(records).order(ByteOrder.LITTLE_ENDIAN);
    for (; in.hasRemaining(); count++) {
      Scores.read(in);
      PackedBuffer.skipString(in);
    }
    return count;
  }

  /** The tree's only page, or {@link Keyspace#ABSENT} when there are more. */
  long onlyPage(long stream) {
    return tree.onlyPage(stream);
  }

  /** How many bytes of the tree's only page are the first record, that of a page of entries. */
  int firstLength(long page) {
    long begin = keyspace.valueAddress(page);
    return (int) (members.read(begin, endOf(page)) - begin);
  }

  /** Counts searches that a command repeats for every group, and that may touch no page. */
  void countSearches(long count) {
    keyspace.effort().spend(count * STEPS_OF_SEARCH);
  }
}
