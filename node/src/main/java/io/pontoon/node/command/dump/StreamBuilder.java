package io.pontoon.node.command.dump;

import io.pontoon.common.rdb.RdbException;
import io.pontoon.common.rdb.StreamVisitor;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.StreamProducers.Message;
import io.pontoon.node.store.StreamProducers.State;
import io.pontoon.node.store.Streams;
import io.pontoon.node.store.encoding.StreamConsumer;
import io.pontoon.node.store.encoding.StreamGroup;
import io.pontoon.node.store.encoding.StreamId;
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
  private State limits = State.DEFAULT;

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

  @Override
  public void released(long millis, long sequence) {
    StreamId id = new StreamId(millis, sequence);
    Delivery delivery = pending.remove(id);
    check(delivery != null);
    stream.groups().release(group, id, delivery.count, x.seed);
  }

  @Override
  public void idempotence(long durationSeconds, long maxSize) {
    limits = State.DEFAULT.withLimits(durationSeconds, maxSize);
    check(durationSeconds > 0 && durationSeconds <= State.SECONDS_MAX);
    check(maxSize > 0 && maxSize <= State.SIZE_MAX);
  }

  @Override
  public void idempotentId(byte[] producer, byte[] id, long millis, long sequence) {
    counting.accept(producer.length + id.length);
    Message message = new Message(producer, id, new StreamId(millis, sequence));
    stream.producers().add(message, limits.maxSize(), x.seed);
    stream.producers().put(limits, x.seed);
  }

  /** Redis writes this state for every stream; it is stored only for one that has used it. */
  @Override
  public void idempotenceCounts(long added, long duplicates) {
    State state = limits.plus(added, duplicates);
    if (!state.equals(State.DEFAULT)) {
      stream.producers().put(state, x.seed);
    }
  }

  /** Nothing may be pending for nobody. */
  void end() {
    check(pending.isEmpty());
  }
}
