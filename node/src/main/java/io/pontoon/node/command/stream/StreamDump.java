package io.pontoon.node.command.stream;

import io.pontoon.common.rdb.RdbWriter;
import io.pontoon.common.rdb.StreamWriter;
import io.pontoon.common.rdb.TargetSpecific;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.node.command.type.DumpOutput;
import io.pontoon.node.store.StreamGroups;
import io.pontoon.node.store.StreamProducers;
import io.pontoon.node.store.StreamProducers.Message;
import io.pontoon.node.store.Streams;
import io.pontoon.node.store.encoding.StreamConsumer;
import io.pontoon.node.store.encoding.StreamEntries;
import io.pontoon.node.store.encoding.StreamGroup;
import io.pontoon.node.store.encoding.StreamId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/** Writes a stream in Redis's dump format. */
public final class StreamDump {
  private final Streams stream;
  private final StreamWriter writer;

  private final long unixAhead;
  private final IntPredicate fits;
  private byte[] scratch = new byte[256];

  private boolean isWhole = true;

  /**
   * Whether the dump has the format of Redis 8.8, which includes idempotent producers and the
   * entries that XNACK has released.
   */
  private boolean isExtended;

  private StreamDump(Streams stream, ValueWriter writer, long unixAhead, IntPredicate fits) {
    this.stream = stream;
    List<StreamGroup> groups = new ArrayList<>();
    stream.groups().visit(groups::add);
    if (stream.producers().isUsed()
        || groups.stream().anyMatch(each -> stream.groups().released(each) > 0)) {
      writer.note(TargetSpecific.STREAM_EXTENSIONS);
      isExtended = writer.target().hasStreamExtensions();
    }
    this.writer = new StreamWriter(writer, isExtended);
    this.unixAhead = unixAhead;
    this.fits = fits;
  }

  /** Returns false after writing an error reply if the dump does not fit. */
  static boolean write(Streams stream, ValueWriter writer, long unixAhead, IntPredicate fits) {
    return new StreamDump(stream, writer, unixAhead, fits).writeAll();
  }

  /** Counts the dump's listpacks first, so that the output can be drained meanwhile. */
  static boolean writeDrained(Streams stream, DumpOutput to) {
    ValueWriter discarded = new ValueWriter(256, to.writer().target());
    IntPredicate discard =
        _ -> {
          discarded.taken();
          return true;
        };
    StreamDump counting = new StreamDump(stream, discarded, 0, discard);
    stream.visit(StreamId.MIN, StreamId.MAX, counting::entry);
    StreamDump dump = new StreamDump(stream, to.writer(), to.unixAhead(), to::fits);
    dump.writer.countLike(counting.writer);
    return dump.writeAll();
  }

  private boolean writeAll() {
    stream.visit(StreamId.MIN, StreamId.MAX, this::entry);
    if (isWhole) {
      rest();
    }
    return isWhole;
  }

  /**
   * When each consumer was last active, in the order of the dump, for {@link
   * RdbWriter#ACTIVE_TIMES}; empty if the stream has no consumer.
   */
  public static String activeTimes(Streams stream, long unixAhead) {
    StringJoiner times = new StringJoiner(" ");
    StreamGroups groups = stream.groups();
    List<StreamGroup> all = new ArrayList<>();
    groups.visit(all::add);
    for (StreamGroup group : all) {
      if (groups.released(group) > 0 && groups.find(group, new byte[0], 0, 0) == null) {
        times.add("-1"); // the consumer added for released entries
      }
      List<StreamConsumer> consumers = new ArrayList<>();
      groups.visit(group, consumers::add);
      for (StreamConsumer each : consumers) {
        long unix = Math.max(0, each.activeAt + unixAhead);
        times.add(Long.toString(each.activeAt == StreamConsumer.NEVER ? -1 : unix));
      }
    }
    return times.toString();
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
    if (isExtended && isWhole) {
      producers();
    }
  }

  private void producers() {
    SortedMap<ByteBuffer, List<Message>> byProducer = new TreeMap<>();
    long[] bytes = {0};
    stream
        .producers()
        .visit(
            StreamId.MIN,
            each -> {
              ByteBuffer name = ByteBuffer.wrap(each.producer());
              byProducer.computeIfAbsent(name, none -> new ArrayList<>()).add(each);
              bytes[0] += each.idempotentId().length;
              return fits((int) Math.min(bytes[0], Integer.MAX_VALUE));
            });
    StreamProducers.State state = stream.producers().state();
    writer.number(state.seconds());
    writer.number(state.maxSize());
    writer.number(byProducer.size());
    for (List<Message> messages : byProducer.values()) {
      writer.name(messages.getFirst().producer());
      writer.number(messages.size());
      for (Message message : messages) {
        writer.name(message.idempotentId());
        writer.id(message.entry().millis(), message.entry().sequence());
      }
    }
    writer.number(state.added());
    writer.number(state.duplicates());
    fits(0);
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
          writer.time(pending.isReleased() ? 0 : unix(pending.deliveredAt()));
          writer.number(pending.deliveries());
          return fits(0);
        });
    List<StreamConsumer> consumers = new ArrayList<>();
    groups.visit(group, consumers::add);
    // Formats before Redis 8.8 require a consumer for every pending entry. Entries that XNACK has
    // released have none, so the dump assigns them to a consumer with an empty name.
    long orphans = isExtended ? 0 : groups.released(group);
    boolean addsOwner = orphans > 0 && groups.find(group, new byte[0], 0, 0) == null;
    writer.number(consumers.size() + (addsOwner ? 1 : 0));
    if (addsOwner) {
      writer.name(new byte[0]);
      writer.time(0);
      released(group, 0);
    }
    for (StreamConsumer consumer : consumers) {
      writer.name(consumer.name());
      writer.time(unix(consumer.seenAt));
      if (isExtended) {
        writer.time(consumer.activeAt == StreamConsumer.NEVER ? -1 : unix(consumer.activeAt));
      }
      if (orphans > 0 && consumer.name().length == 0) {
        released(group, groups.pending(consumer));
      } else {
        writer.number(groups.pending(consumer));
      }
      groups.visitPending(consumer, StreamId.MIN, this::rawId);
    }
    if (isExtended) {
      released(group, 0);
    }
  }

  /**
   * Starts a list of pending ids, and writes the ids that XNACK has released. The caller must then
   * write {@code others} more ids.
   */
  private void released(StreamGroup group, long others) {
    writer.number(stream.groups().released(group) + others);
    stream.groups().visitReleased(group, this::rawId);
  }

  private boolean rawId(StreamId id) {
    writer.rawId(id.millis(), id.sequence());
    return fits(0);
  }
}
