package io.pontoon.ops.transfer.key;

import io.pontoon.common.rdb.StreamVisitor;
import java.util.List;

/** For a stream that nobody wants. */
public class IgnoredStream implements StreamVisitor {
  static final IgnoredStream INSTANCE = new IgnoredStream();

  @Override
  public void entry(long millis, long sequence, List<byte[]> content) {}

  @Override
  public void head(
      long lastMillis,
      long lastSequence,
      long maxDeletedMillis,
      long maxDeletedSequence,
      long entriesAdded) {}

  @Override
  public void group(byte[] name, long lastMillis, long lastSequence, long entriesRead) {}

  @Override
  public void pending(long millis, long sequence, long deliveredAt, long deliveries) {}

  @Override
  public void consumer(byte[] name, long seenAt, long activeAt) {}

  @Override
  public void owned(long millis, long sequence) {}
}
