package io.pontoon.node.command.dump;

import io.pontoon.common.rdb.RdbException;
import io.pontoon.common.rdb.StreamVisitor;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.StreamConsumer;
import io.pontoon.node.store.StreamGroup;
import io.pontoon.node.store.StreamId;
import io.pontoon.node.store.Streams;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;

/** Makes of a dumped stream one that no key holds yet, as {@link ValueBuilder} does with others. */
final class StreamBuilder implements StreamVisitor {
  private record Delivery(long at, long count) {}

  private final Execution x;
  private final Streams stream;

  /** Is told how many bytes there are more. */
  private final IntConsumer counting;

  private StreamGroup group;
  private StreamConsumer consumer;

  /** What is pending in the group, until its consumer is known. */
  private final Map<StreamId, Delivery> pending = new LinkedHashMap<>();

  StreamBuilder(Execution x, IntConsumer counting) {
    Args args = x.args;
    this.x = x;
    this.counting = counting;
    this.stream = x.keyspace.streams();
    stream.draft(args.array(), args.offset(0), args.length(0), x.seed);
  }

  private static void check(boolean sound) {
    if (!sound) {
      throw new RdbException("a stream is damaged");
    }
  }

  @Override
  public void entry(long millis, long sequence, List<byte[]> content) {
    StreamId id = new StreamId(millis, sequence);
    check(id.isAfter(stream.lastId()) && !content.isEmpty());
    stream.begin(content.size() / 2);
    for (byte[] string : content) {
      counting.accept(string.length);
      stream.give(string, 0, string.length);
    }
    stream.append(id, x.seed);
  }

  @Override
  public void head(
      long lastMillis,
      long lastSequence,
      long maxDeletedMillis,
      long maxDeletedSequence,
      long entriesAdded) {
    StreamId last = new StreamId(lastMillis, lastSequence);
    check(!stream.lastId().isAfter(last) && entriesAdded >= stream.length());
    stream.lastId(last);
    stream.deletedId(new StreamId(maxDeletedMillis, maxDeletedSequence));
    stream.added(entriesAdded);
  }

  @Override
  public void group(byte[] name, long lastMillis, long lastSequence, long entriesRead) {
    end();
    counting.accept(name.length);
    check(stream.groups().find(name, 0, name.length) == null && entriesRead >= StreamGroup.UNKNOWN);
    StreamId last = new StreamId(lastMillis, lastSequence);
    group = stream.groups().create(name, last, entriesRead, x.seed);
  }

  @Override
  public void pending(long millis, long sequence, long deliveredAt, long deliveries) {
    Delivery delivery = new Delivery(x.fromUnix(Math.max(0, deliveredAt)), deliveries);
    check(pending.put(new StreamId(millis, sequence), delivery) == null);
  }

  @Override
  public void consumer(byte[] name, long seenAt, long activeAt) {
    counting.accept(name.length);
    check(stream.groups().find(group, name, 0, name.length) == null);
    long active = activeAt < 0 ? StreamConsumer.NEVER : x.fromUnix(activeAt);
    long seen = x.fromUnix(Math.max(0, seenAt));
    consumer = stream.groups().create(group, name, seen, active, x.seed);
  }

  @Override
  public void owned(long millis, long sequence) {
    StreamId id = new StreamId(millis, sequence);
    Delivery delivery = pending.remove(id);
    check(delivery != null);
    stream.groups().deliver(consumer, id, delivery.at, delivery.count, x.seed);
  }

  /** An entry without an owner goes to the consumer with the empty name. */
  @Override
  public void released(long millis, long sequence) {
    byte[] name = {};
    consumer = stream.groups().find(group, name, 0, 0);
    if (consumer == null) {
      consumer = stream.groups().create(group, name, x.now, StreamConsumer.NEVER, x.seed);
    }
    owned(millis, sequence);
  }

  /** Nothing may be pending for nobody. */
  void end() {
    check(pending.isEmpty());
  }
}
