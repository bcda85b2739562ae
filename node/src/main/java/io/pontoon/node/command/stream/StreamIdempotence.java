package io.pontoon.node.command.stream;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.index.ValueType.STREAM;

import com.dynatrace.hash4j.hashing.HashValue128;
import com.dynatrace.hash4j.hashing.Hashing;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.StreamProducers;
import io.pontoon.node.store.StreamProducers.Message;
import io.pontoon.node.store.StreamProducers.State;
import io.pontoon.node.store.Streams;
import io.pontoon.node.store.encoding.StreamId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Idempotent producers: the options IDMP and IDMPAUTO of one XADD, and the commands XCFGSET and
 * XIDMPRECORD. An expired idempotent ID is ignored immediately, but such IDs are removed only a few
 * at a time as new ones arrive.
 */
@NullMarked
final class StreamIdempotence {
  private static final int REMOVED_PER_ADD = 8;

  private final Execution x;
  private final byte[] producer;

  /** The idempotent ID. For IDMPAUTO it is empty until the fields have been hashed. */
  private byte[] id;

  private StreamIdempotence(Execution x, byte[] producer, byte[] id) {
    this.x = x;
    this.producer = producer;
    this.id = id;
  }

  static void bind(Binder binder) {
    binder.bind("xcfgset", StreamIdempotence::configure);
    binder.bind("xidmprecord", StreamIdempotence::record);
  }

  /**
   * The number of arguments of the IDMP or IDMPAUTO option at {@code i}, including its name; 0 if
   * there is no complete such option.
   */
  static int optionLength(Args args, int i) {
    int length = args.is(i, "IDMP") ? 3 : args.is(i, "IDMPAUTO") ? 2 : 0;
    return i + length <= args.count() ? length : 0;
  }

  /** Parses the option at {@code i}. Returns null after writing an error reply. */
  static @Nullable StreamIdempotence parse(Execution x, int i) {
    boolean isAuto = x.args.is(i, "IDMPAUTO");
    byte[] producer = x.args.bytes(i + 1);
    byte[] id = isAuto ? new byte[0] : x.args.bytes(i + 2);
    if (producer.length == 0 || (!isAuto && id.length == 0)) {
      x.reply.error(
          "ERR syntax error, "
              + (isAuto ? "IDMPAUTO" : "IDMP")
              + " requires a non-empty "
              + (producer.length == 0 ? "producer ID" : "idempotent ID"));
      return null;
    }
    return new StreamIdempotence(x, producer, id);
  }

  /**
   * Computes the id for IDMPAUTO by hashing the fields from argument {@code first} on, regardless
   * of their order.
   */
  void fieldsAt(int first) {
    if (id.length > 0) {
      return;
    }
    Args args = x.args;
    long low = 0;
    long high = 0;
    long lowXor = 0;
    long highXor = 0;
    for (int i = first; i < args.count(); i += 2) {
      HashValue128 pair =
          Hashing.xxh3_128()
              .hashStream()
              .putBytes(args.array(), args.offset(i), args.length(i))
              .putLong(args.length(i))
              .putBytes(args.array(), args.offset(i + 1), args.length(i + 1))
              .get();
      low += pair.getLeastSignificantBits();
      high += pair.getMostSignificantBits();
      lowXor ^= pair.getLeastSignificantBits();
      highXor ^= pair.getMostSignificantBits();
    }
    // The same id as Redis computes, so that a retry after an import is recognized.
    low ^= Long.rotateLeft(highXor, 1);
    high ^= Long.rotateLeft(lowXor, 1);
    id = ByteBuffer.allocate(16).order(ByteOrder.LITTLE_ENDIAN).putLong(low).putLong(high).array();
  }

  /**
   * If the stream has seen this message before, replies with the id of its entry and returns true.
   */
  boolean replyIfDuplicate(Streams stream) {
    StreamId entry = find(stream.producers());
    if (entry != null) {
      stream.producers().put(stream.producers().state().plus(0, 1), x.seed);
      x.reply.bulk(entry.toString());
    }
    return entry != null;
  }

  private @Nullable StreamId find(StreamProducers producers) {
    StreamId entry = producers.find(producer, id);
    return entry == null || producers.state().oldestAt(x.toUnix(x.now)).isAfter(entry)
        ? null
        : entry;
  }

  /**
   * Returns the stream's limits and counters for idempotent producers. A stream that has none yet
   * gets the cluster's default limits.
   */
  static State state(Execution x, StreamProducers producers) {
    var limits = x.settings().streamLimits();
    return limits.isEmpty() || producers.isUsed() ? producers.state() : limits.get();
  }

  /**
   * Records the id of the stream entry that was added for this message, so that later duplicates
   * are detected.
   */
  void remember(Streams stream, StreamId entry) {
    StreamProducers producers = stream.producers();
    State state = state(x, producers);
    producers.removeBefore(state.oldestAt(x.toUnix(x.now)), REMOVED_PER_ADD);
    producers.add(new Message(producer, id, entry), state.maxSize(), x.seed);
    producers.put(state.plus(1, 0), x.seed);
  }

  /** Returns null after writing an error reply. */
  private static @Nullable Streams existing(Execution x) {
    long entry = x.use(0, STREAM);
    if (entry == ABSENT) {
      x.reply.error(Errors.NO_SUCH_KEY);
    }
    return entry == ABSENT || entry == WRONG_TYPE ? null : x.keyspace.streams().open(entry);
  }

  private static void record(Execution x) {
    StreamId entry = StreamIds.parse(x, 3, 0);
    if (entry == null) {
      return;
    }
    if (x.args.length(1) == 0 || x.args.length(2) == 0) {
      String which = x.args.length(1) == 0 ? "producer" : "idempotent";
      x.reply.error("ERR " + which + " ID must be non-empty");
      return;
    }
    Streams stream = existing(x);
    if (stream == null) {
      return;
    }
    StreamIdempotence message = new StreamIdempotence(x, x.args.bytes(1), x.args.bytes(2));
    StreamId earlier = message.find(stream.producers());
    if (!stream.has(entry)) {
      x.reply.error("ERR No such message in stream");
    } else if (earlier != null && !earlier.equals(entry)) {
      x.reply.error("ERR IID already exists for this producer with a different stream ID");
    } else {
      if (earlier == null) {
        message.remember(stream, entry);
      }
      x.reply.ok();
    }
  }

  private static void configure(Execution x) {
    Streams stream = existing(x);
    if (stream == null) {
      return;
    }
    long seconds = 0;
    long maxSize = 0;
    for (int i = 1; i < x.args.count() && seconds >= 0 && maxSize >= 0; i += 2) {
      boolean more = i + 1 < x.args.count();
      if (more && x.args.is(i, "IDMP-DURATION")) {
        seconds = limit(x, i + 1, seconds, "IDMP-DURATION", State.SECONDS_MAX, "seconds");
      } else if (more && x.args.is(i, "IDMP-MAXSIZE")) {
        maxSize = limit(x, i + 1, maxSize, "IDMP-MAXSIZE", State.SIZE_MAX, "entries");
      } else {
        x.reply.error(Errors.SYNTAX);
        return;
      }
    }
    if (seconds == 0 && maxSize == 0) {
      x.reply.error("ERR At least one parameter must be specified");
    } else if (seconds >= 0 && maxSize >= 0) {
      State before = state(x, stream.producers());
      State after =
          before.withLimits(
              seconds == 0 ? before.seconds() : seconds, maxSize == 0 ? before.maxSize() : maxSize);
      if (!after.equals(before)) {
        stream.producers().clear();
      }
      stream.producers().put(after, x.seed);
      x.reply.ok();
    }
  }

  /** Parses the value in argument {@code i}. Returns -1 after writing an error reply. */
  private static long limit(Execution x, int i, long earlier, String name, int max, String unit) {
    if (earlier != 0) {
      x.reply.error("ERR " + name + " specified multiple times");
    } else if (x.parser.integer(i)) {
      if (x.parser.number >= 1 && x.parser.number <= max) {
        return x.parser.number;
      }
      x.reply.error("ERR " + name + " must be between 1 and " + max + " " + unit);
    }
    return -1;
  }
}
