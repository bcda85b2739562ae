package io.pontoon.node.command.dump;

import io.pontoon.common.rdb.StreamWriter;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.node.store.StreamConsumer;
import io.pontoon.node.store.StreamEntries;
import io.pontoon.node.store.StreamGroup;
import io.pontoon.node.store.StreamGroups;
import io.pontoon.node.store.StreamId;
import io.pontoon.node.store.Streams;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/** Writes a stream as {@link ValueDump} does with other values. */
final class StreamDump {
  private final Streams stream;
  private final StreamWriter writer;

  private final long unixAhead;
  private final IntPredicate fits;
  private byte[] scratch = new byte[256];

  private boolean isWhole = true;

  private StreamDump(Streams stream, ValueWriter writer, long unixAhead, IntPredicate fits) {
    this.stream = stream;
    this.writer = new StreamWriter(writer);
    this.unixAhead = unixAhead;
    this.fits = fits;
  }

  /** False when it does not fit: then the error is the reply. */
  static boolean write(Streams stream, ValueWriter writer, long unixAhead, IntPredicate fits) {
    StreamDump dump = new StreamDump(stream, writer, unixAhead, fits);
    stream.visit(StreamId.MIN, StreamId.MAX, dump::entry);
    if (dump.isWhole) {
      dump.rest();
    }
    return dump.isWhole;
  }

  private boolean fits(int bytes) {
    isWhole = isWhole && fits.test(bytes);
    return isWhole;
  }

  private boolean entry(StreamEntries entry) {
    int strings = 2 * entry.fields();
    writer.entry(entry.id().millis(), entry.id().sequence(), strings);
    for (int i = 0; i < strings; i++) {
      int length = entry.length(i);
      if (!fits(length)) {
        return false;
      }
      if (length > scratch.length) {
        scratch = new byte[Math.max(length, 2 * scratch.length)];
      }
      entry.read(i, scratch, 0);
      writer.add(scratch, 0, length);
    }
    writer.endEntry();
    return true;
  }

  private void rest() {
    StreamId first = stream.firstId();
    StreamId last = stream.lastId();
    StreamId deleted = stream.deletedId();
    writer.endEntries(stream.length());
    writer.id(last.millis(), last.sequence());
    writer.id(first.millis(), first.sequence());
    writer.id(deleted.millis(), deleted.sequence());
    writer.number(stream.added());
    List<StreamGroup> groups = new ArrayList<>();
    stream.groups().visit(groups::add);
    writer.number(groups.size());
    for (StreamGroup group : groups) {
      if (isWhole) {
        group(group);
      }
    }
  }

  private long unix(long logTime) {
    return Math.max(0, logTime + unixAhead);
  }

  private void group(StreamGroup group) {
    StreamGroups groups = stream.groups();
    writer.name(group.name());
    writer.id(group.lastId.millis(), group.lastId.sequence());
    writer.number(group.entriesRead);
    writer.number(groups.pending(group));
    groups.visitPending(
        group,
        StreamId.MIN,
        pending -> {
          writer.rawId(pending.id().millis(), pending.id().sequence());
          writer.time(unix(pending.deliveredAt()));
          writer.number(pending.deliveries());
          return fits(0);
        });
    List<StreamConsumer> consumers = new ArrayList<>();
    groups.visit(group, consumers::add);
    writer.number(consumers.size());
    for (StreamConsumer consumer : consumers) {
      writer.name(consumer.name());
      writer.time(unix(consumer.seenAt));
      writer.number(groups.pending(consumer));
      groups.visitPending(
          consumer,
          StreamId.MIN,
          id -> {
            writer.rawId(id.millis(), id.sequence());
            return fits(0);
          });
    }
  }
}
