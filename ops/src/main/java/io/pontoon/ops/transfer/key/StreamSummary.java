package io.pontoon.ops.transfer.key;

import io.pontoon.common.rdb.StreamVisitor;
import io.pontoon.ops.client.CommandBytes;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.function.Consumer;

/** Tells what a stream holds as strings, each for itself, whose order does not matter. */
final class StreamSummary implements StreamVisitor {
  private final Consumer<byte[]> to;
  private String group;
  private byte[] consumer;

  StreamSummary(Consumer<byte[]> to) {
    this.to = to;
  }

  private void tell(byte[] name, Object... rest) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (Object one : rest) {
      all.writeBytes(CommandBytes.utf8(one + " "));
    }
    all.writeBytes(name);
    to.accept(all.toByteArray());
  }

  @Override
  public void entry(long millis, long sequence, List<byte[]> content) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (byte[] string : content) {
      all.writeBytes(CommandBytes.utf8(string.length + " "));
      all.writeBytes(string);
    }
    tell(all.toByteArray(), "entry", millis, sequence);
  }

  @Override
  public void head(
      long lastMillis,
      long lastSequence,
      long maxDeletedMillis,
      long maxDeletedSequence,
      long entriesAdded) {
    tell(new byte[0], "last", lastMillis, lastSequence);
  }

  @Override
  public void group(byte[] name, long lastMillis, long lastSequence, long entriesRead) {
    group = new String(name, java.nio.charset.StandardCharsets.ISO_8859_1);
    tell(name, "group", lastMillis, lastSequence);
  }

  @Override
  public void pending(long millis, long sequence, long deliveredAt, long deliveries) {
    // Its consumer tells it. Redis does not replicate every change of the time and the count.
  }

  @Override
  public void consumer(byte[] name, long seenAt, long activeAt) {
    // Only its pending entries count: Redis does not replicate a consumer that has read nothing.
    consumer = name;
  }

  @Override
  public void owned(long millis, long sequence) {
    tell(consumer, "pending", millis, sequence, group);
  }

  @Override
  public void released(long millis, long sequence) {
    tell(new byte[0], "released", millis, sequence, group);
  }
}
