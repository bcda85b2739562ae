package io.pontoon.node.command.stream;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.index.ValueType.STREAM;

import io.pontoon.common.command.RedisVersion;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.StreamGroups;
import io.pontoon.node.store.StreamProducers;
import io.pontoon.node.store.Streams;
import io.pontoon.node.store.encoding.StreamConsumer;
import io.pontoon.node.store.encoding.StreamGroup;
import io.pontoon.node.store.encoding.StreamId;
import io.pontoon.node.store.encoding.StreamPending;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** XINFO: what Redis tells about a stream, its groups and their consumers. */
final class StreamInfo {
  private static final int KEY = 1; // argument 0 is the subcommand
  private static final long COUNT = 10;

  private StreamInfo() {}

  static void bind(Binder binder) {
    binder.bind("xinfo|stream", StreamInfo::stream);
    binder.bind("xinfo|groups", StreamInfo::groups);
    binder.bind("xinfo|consumers", StreamInfo::consumers);
  }

  /** Null when there is none: then the error is the reply. */
  private static Streams find(Execution x) {
    long entry = x.use(KEY, STREAM);
    if (entry == ABSENT) {
      x.reply.error(Errors.NO_SUCH_KEY);
    }
    return entry == ABSENT || entry == WRONG_TYPE ? null : x.keyspace.streams().open(entry);
  }

  private static void stream(Execution x) {
    int options = x.args.count() - 2;
    boolean full = options > 0 && x.args.is(2, "FULL");
    if (options != 0 && !(full && (options == 1 || options == 3 && x.args.is(3, "COUNT")))) {
      Streams stream = find(x);
      if (stream != null) {
        StreamGroupCommands.failSyntax(x, "XINFO");
      }
      return;
    }
    Streams stream = find(x);
    if (stream == null || options == 3 && !x.parser.integer(4)) {
      return;
    }
    long count = options == 3 && x.parser.number >= 0 ? x.parser.number : COUNT;
    boolean hasProducers = stream.producers().isUsed() || showsAllFields(x);
    x.reply.map((full ? 9 : 10) + (hasProducers ? 6 : 0));
    number(x, "length", stream.length());
    number(x, "radix-tree-keys", stream.length() == 0 ? 0 : stream.parts());
    number(x, "radix-tree-nodes", stream.length() == 0 ? 1 : stream.parts() + 1);
    text(x, "last-generated-id", stream.lastId());
    text(x, "max-deleted-entry-id", stream.deletedId());
    number(x, "entries-added", stream.added());
    text(x, "recorded-first-entry-id", stream.firstId());
    if (hasProducers) {
      producers(x, stream.producers());
    }
    if (full) {
      full(x, stream, count == 0 ? Long.MAX_VALUE : count);
      return;
    }
    number(x, "groups", stream.groups().size());
    x.reply.bulk("first-entry");
    if (replyEdge(x, stream, false)) {
      x.reply.bulk("last-entry");
      replyEdge(x, stream, true);
    }
  }

  /**
   * Older releases of go-redis reject unknown fields, so those of Redis 8 appear only in a stream
   * that uses them, or in a cluster that announces Redis 8.
   */
  private static boolean showsAllFields(Execution x) {
    return x.settings().redisVersion() == RedisVersion.V8_8;
  }

  private static void producers(Execution x, StreamProducers producers) {
    StreamProducers.State state = StreamIdempotence.state(x, producers);
    Set<ByteBuffer> names = new TreeSet<>();
    long[] ids = {0};
    producers.visit(
        state.oldestAt(x.toUnix(x.now)),
        message -> {
          names.add(ByteBuffer.wrap(message.producer()));
          ids[0]++;
          return true;
        });
    number(x, "idmp-duration", state.seconds());
    number(x, "idmp-maxsize", state.maxSize());
    number(x, "pids-tracked", names.size());
    number(x, "iids-tracked", ids[0]);
    number(x, "iids-added", state.added());
    number(x, "iids-duplicates", state.duplicates());
  }

  private static void number(Execution x, String name, long value) {
    x.reply.bulk(name);
    x.reply.integer(value);
  }

  private static void text(Execution x, String name, StreamId value) {
    x.reply.bulk(name);
    x.reply.bulk(value.toString());
  }

  /** Writes the first or the last entry; false when the error is the reply. */
  private static boolean replyEdge(Execution x, Streams stream, boolean last) {
    boolean[] fits = {true};
    if (stream.length() == 0) {
      x.reply.nil();
      return true;
    }
    Streams.EntryVisitor writing =
        entry -> {
          fits[0] = StreamCommands.replyEntry(x, entry);
          return false;
        };
    if (last) {
      stream.visitBack(StreamId.MAX, StreamId.MIN, writing);
    } else {
      stream.visit(StreamId.MIN, StreamId.MAX, writing);
    }
    return fits[0];
  }

  private static void groups(Execution x) {
    Streams stream = find(x);
    if (stream == null) {
      return;
    }
    StreamLag lag = new StreamLag(stream);
    List<StreamGroup> groups = all(stream);
    x.reply.array(groups.size());
    for (StreamGroup group : groups) {
      if (!x.result.fits(group.name().length)) {
        return;
      }
      x.reply.map(6);
      x.reply.bulk("name");
      x.reply.bulk(group.name());
      number(x, "consumers", stream.groups().consumers(group));
      number(x, "pending", stream.groups().pending(group));
      text(x, "last-delivered-id", group.lastId);
      read(x, lag, group);
    }
  }

  private static List<StreamGroup> all(Streams stream) {
    List<StreamGroup> groups = new ArrayList<>();
    stream.groups().visit(groups::add);
    return groups;
  }

  private static void read(Execution x, StreamLag lag, StreamGroup group) {
    x.reply.bulk("entries-read");
    numberOrNil(x, group.entriesRead, StreamGroup.UNKNOWN);
    x.reply.bulk("lag");
    numberOrNil(x, lag.of(group), StreamLag.UNKNOWN);
  }

  private static void numberOrNil(Execution x, long value, long unknown) {
    if (value == unknown) {
      x.reply.nil();
    } else {
      x.reply.integer(value);
    }
  }

  private static List<StreamConsumer> all(StreamGroups groups, StreamGroup group) {
    List<StreamConsumer> consumers = new ArrayList<>();
    groups.visit(group, consumers::add);
    return consumers;
  }

  private static void consumers(Execution x) {
    Streams stream = find(x);
    StreamGroup group = stream == null ? null : StreamGroupCommands.group(x, stream);
    if (group == null) {
      return;
    }
    List<StreamConsumer> consumers = all(stream.groups(), group);
    x.reply.array(consumers.size());
    for (StreamConsumer consumer : consumers) {
      if (!x.result.fits(consumer.name().length)) {
        return;
      }
      x.reply.map(4);
      x.reply.bulk("name");
      x.reply.bulk(consumer.name());
      number(x, "pending", stream.groups().pending(consumer));
      number(x, "idle", Math.max(0, x.now - consumer.seenAt));
      boolean never = consumer.activeAt == StreamConsumer.NEVER;
      number(x, "inactive", never ? -1 : Math.max(0, x.now - consumer.activeAt));
    }
  }

  // FULL.

  private static void full(Execution x, Streams stream, long count) {
    x.reply.bulk("entries");
    if (StreamCommands.replyRange(x, stream, StreamId.MIN, StreamId.MAX, count, false) < 0) {
      return;
    }
    StreamLag lag = new StreamLag(stream);
    List<StreamGroup> groups = all(stream);
    x.reply.bulk("groups");
    x.reply.array(groups.size());
    for (StreamGroup group : groups) {
      if (!full(x, stream.groups(), group, lag, count)) {
        return;
      }
    }
  }

  private static boolean full(
      Execution x, StreamGroups groups, StreamGroup group, StreamLag lag, long count) {
    if (!x.result.fits(group.name().length)) {
      return false;
    }
    long released = groups.released(group);
    boolean showsReleased = released > 0 || showsAllFields(x);
    x.reply.map(showsReleased ? 8 : 7);
    x.reply.bulk("name");
    x.reply.bulk(group.name());
    text(x, "last-delivered-id", group.lastId);
    read(x, lag, group);
    number(x, "pel-count", groups.pending(group));
    if (showsReleased) {
      number(x, "nacked-count", released);
    }
    List<StreamPending> pending = new ArrayList<>();
    groups.visitPending(group, StreamId.MIN, each -> pending.add(each) && pending.size() < count);
    x.reply.bulk("pending");
    x.reply.array(pending.size());
    for (StreamPending each : pending) {
      byte[] name = groups.nameOf(group, each.consumer());
      if (!x.result.fits(name.length)) {
        return false;
      }
      x.reply.array(4);
      x.reply.bulk(each.id().toString());
      x.reply.bulk(name);
      x.reply.integer(each.isReleased() ? 0 : x.toUnix(each.deliveredAt()));
      x.reply.integer(each.deliveries());
    }
    List<StreamConsumer> consumers = all(groups, group);
    x.reply.bulk("consumers");
    x.reply.array(consumers.size());
    for (StreamConsumer consumer : consumers) {
      if (!full(x, groups, group, consumer, count)) {
        return false;
      }
    }
    return true;
  }

  private static boolean full(
      Execution x, StreamGroups groups, StreamGroup group, StreamConsumer consumer, long count) {
    if (!x.result.fits(consumer.name().length)) {
      return false;
    }
    boolean never = consumer.activeAt == StreamConsumer.NEVER;
    x.reply.map(5);
    x.reply.bulk("name");
    x.reply.bulk(consumer.name());
    number(x, "seen-time", x.toUnix(consumer.seenAt));
    number(x, "active-time", never ? -1 : x.toUnix(consumer.activeAt));
    number(x, "pel-count", groups.pending(consumer));
    List<StreamId> ids = new ArrayList<>();
    groups.visitPending(consumer, StreamId.MIN, id -> ids.add(id) && ids.size() < count);
    x.reply.bulk("pending");
    x.reply.array(ids.size());
    for (StreamId id : ids) {
      StreamPending pending = groups.pending(group, id);
      x.reply.array(3);
      x.reply.bulk(id.toString());
      x.reply.integer(x.toUnix(pending.deliveredAt()));
      x.reply.integer(pending.deliveries());
    }
    return x.result.fits(0);
  }
}
