package io.pontoon.common.rdb;

import java.util.List;

/** Is told what a stream holds, in this order. An id is milliseconds and a sequence number. */
public interface StreamVisitor {
  /** An entry; ids rise. {@code content}: fields and values by turns. */
  void entry(long millis, long sequence, List<byte[]> content);

  /**
   * What the stream knows beside its entries.
   *
   * @param entriesAdded since the beginning; as many as there are when the dump does not say
   */
  void head(
      long lastMillis,
      long lastSequence,
      long maxDeletedMillis,
      long maxDeletedSequence,
      long entriesAdded);

  /**
   * A consumer group.
   *
   * @param entriesRead -1: not known
   */
  void group(byte[] name, long lastMillis, long lastSequence, long entriesRead);

  /** An entry that the group has delivered and nobody has acknowledged. */
  void pending(long millis, long sequence, long deliveredAt, long deliveries);

  /** A consumer of the group; -1: it never was active. */
  void consumer(byte[] name, long seenAt, long activeAt);

  /** An entry that this consumer has: one of the group's pending ones. */
  void owned(long millis, long sequence);

  /** A pending entry of the group that XNACK has released, in the order of redelivery. */
  default void released(long millis, long sequence) {}

  /** How long, and how many, ids of each idempotent producer are kept. Follows the last group. */
  default void idempotence(long durationSeconds, long maxSize) {}

  /** An id that a producer has used and the entry that it added, oldest first. */
  default void idempotentId(byte[] producer, byte[] id, long millis, long sequence) {}

  /** How many entries idempotent producers have added, and how many duplicates they sent. */
  default void idempotenceCounts(long added, long duplicates) {}
}
