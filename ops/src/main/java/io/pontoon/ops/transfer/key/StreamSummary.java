package io.pontoon.ops.transfer.key;

import io.pontoon.common.rdb.StreamVisitor;
import java.util.ArrayList;
import java.util.List;

/**
 * Summarizes a stream. What every Redis replicates goes into the value's digest. The rest is its
 * <em>bookkeeping</em>, in which a replica may differ from its master: delivery counts and times,
 * consumers without pending entries, and the counters from which a group's lag is computed.
 */
final class StreamSummary implements StreamVisitor {
  private final Digest content;
  private final Digest bookkeeping = new Digest();

  /** This and the delivery times are known only from a dump. */
  private final Digest dumped = new Digest();

  private final ElementTimes deliveredAt = new ElementTimes();
  private byte[] group;
  private byte[] consumer;
  private long releases;

  StreamSummary(Digest content) {
    this.content = content;
  }

  boolean hasSameBookkeeping(StreamSummary other, boolean areDumps) {
    return bookkeeping.isSameAs(other.bookkeeping)
        && (!areDumps || (dumped.isSameAs(other.dumped) && deliveredAt.isAlike(other.deliveredAt)));
  }

  @Override
  public void entry(long millis, long sequence, List<byte[]> fields) {
    List<Object> parts = new ArrayList<>(List.of("entry", millis, sequence));
    parts.addAll(fields);
    content.add(parts.toArray());
  }

  @Override
  public void head(
      long lastMillis,
      long lastSequence,
      long maxDeletedMillis,
      long maxDeletedSequence,
      long entriesAdded) {
    content.add("last", lastMillis, lastSequence);
    bookkeeping.add("head", maxDeletedMillis, maxDeletedSequence, entriesAdded);
  }

  @Override
  public void group(byte[] name, long lastMillis, long lastSequence, long entriesRead) {
    group = name;
    releases = 0;
    content.add("group", name, lastMillis, lastSequence);
    bookkeeping.add("read", name, entriesRead);
  }

  @Override
  public void pending(long millis, long sequence, long deliveredAt, long deliveries) {
    bookkeeping.add("deliveries", group, millis, sequence, deliveries);
    this.deliveredAt.add(deliveredAt, group, millis, sequence);
  }

  /**
   * Its times are left out, because every poll changes them. The empty name is left out, because a
   * dump for an older server invents that consumer for released entries.
   */
  @Override
  public void consumer(byte[] name, long seenAt, long activeAt) {
    consumer = name;
    if (name.length > 0) {
      bookkeeping.add("consumer", group, name);
    }
  }

  @Override
  public void owned(long millis, long sequence) {
    content.add("pending", group, consumer, millis, sequence);
  }

  @Override
  public void released(long millis, long sequence) {
    content.add("released", group, millis, sequence);
    dumped.add("released", group, releases++, millis, sequence);
  }

  /** The producers' IDs are left out, because each side expires them by itself. */
  @Override
  public void idempotence(long durationSeconds, long maxSize) {
    if (durationSeconds != StreamPieces.IDEMPOTENCE_DEFAULT
        || maxSize != StreamPieces.IDEMPOTENCE_DEFAULT) {
      dumped.add("idempotence", durationSeconds, maxSize);
    }
  }
}
