package io.pontoon.node.command.stream;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.index.ValueType.STREAM;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.StreamGroups;
import io.pontoon.node.store.Streams;
import io.pontoon.node.store.encoding.StreamConsumer;
import io.pontoon.node.store.encoding.StreamGroup;
import io.pontoon.node.store.encoding.StreamId;
import io.pontoon.node.store.encoding.StreamPending;
import java.util.ArrayList;
import java.util.List;

/**
 * XGROUP, XACK and XPENDING. As in Redis, what a group knows is no part of the key for those who
 * watch it.
 */
final class StreamGroupCommands {
  private static final int KEY = 1; // argument 0 is the subcommand
  private static final int GROUP = 2;
  private static final int CONSUMER = 3;
  private static final int ID = 3;

  private StreamGroupCommands() {}

  static void bind(Binder binder) {
    binder.bind("xgroup|create", StreamGroupCommands::create);
    binder.bind("xgroup|setid", StreamGroupCommands::setId);
    binder.bind("xgroup|destroy", StreamGroupCommands::destroy);
    binder.bind("xgroup|createconsumer", StreamGroupCommands::createConsumer);
    binder.bind("xgroup|delconsumer", StreamGroupCommands::deleteConsumer);
    binder.bind("xack", StreamGroupCommands::ack);
    binder.bind("xpending", StreamGroupCommands::pending);
  }

  /** For a subcommand with arguments that it does not know. */
  static void failSyntax(Execution x, String container) {
    String word = x.args.text(0);
    x.result.fail(
        "ERR unknown subcommand or wrong number of arguments for '"
            + word.substring(0, Math.min(128, word.length()))
            + "'. Try "
            + container
            + " HELP.");
  }

  /** The options of CREATE and SETID. */
  private static final class Options {
    private boolean makesStream;
    private long entriesRead = StreamGroup.UNKNOWN;

    long entriesRead(Execution x, Streams stream) {
      return x.settings().repliesAsRedis8() ? Math.min(entriesRead, stream.added()) : entriesRead;
    }
  }

  /** Null when the error is the reply. */
  private static Options options(Execution x, boolean creates) {
    Options options = new Options();
    for (int i = 4; i < x.args.count(); i++) {
      if (creates && x.args.is(i, "MKSTREAM")) {
        options.makesStream = true;
      } else if (x.args.is(i, "ENTRIESREAD") && i + 1 < x.args.count()) {
        if (!x.parser.integer(++i)) {
          return null;
        }
        options.entriesRead = x.parser.number;
        if (x.parser.number < 0 && x.parser.number != StreamGroup.UNKNOWN) {
          x.reply.error("ERR value for ENTRIESREAD must be positive or -1");
          return null;
        }
      } else {
        failSyntax(x, "XGROUP");
        return null;
      }
    }
    return options;
  }

  /** The stream whose groups are to change; null when there is none: the error is the reply. */
  private static Streams stream(Execution x) {
    long entry = x.use(KEY, STREAM);
    if (entry == ABSENT) {
      x.reply.error(
          "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want"
              + " to use the MKSTREAM option to create an empty stream automatically.");
    }
    return entry == ABSENT || entry == WRONG_TYPE ? null : x.keyspace.streams().open(entry);
  }

  static StreamGroup find(Execution x, Streams stream, int i) {
    return stream.groups().find(x.args.array(), x.args.offset(i), x.args.length(i));
  }

  /** As {@link #find}; when there is none the error is the reply. */
  static StreamGroup group(Execution x, Streams stream) {
    StreamGroup group = find(x, stream, GROUP);
    if (group == null) {
      x.reply.error(
          "NOGROUP No such consumer group '"
              + x.args.text(GROUP)
              + "' for key name '"
              + x.parser.keyText(KEY)
              + "'");
    }
    return group;
  }

  private static StreamId createdAt(Execution x, StreamId last) {
    return x.args.is(ID, "$") ? last : StreamIds.parse(x, ID, 0);
  }

  private static void create(Execution x) {
    Options options = options(x, true);
    if (options == null) {
      return;
    }
    Streams stream = x.keyspace.streams();
    boolean makes = options.makesStream && x.find(KEY) == ABSENT;
    if (!makes) {
      stream = stream(x);
    }
    StreamId last = stream == null ? null : createdAt(x, makes ? StreamId.MIN : stream.lastId());
    if (last == null) {
      return;
    }
    Args args = x.args;
    if (makes) {
      stream.create(args.array(), args.offset(KEY), args.length(KEY));
      x.changes.changed(KEY);
    } else if (find(x, stream, GROUP) != null) {
      x.reply.error("BUSYGROUP Consumer Group name already exists");
      return;
    }
    stream.groups().create(args.bytes(GROUP), last, options.entriesRead(x, stream), x.seed);
    x.changes.event("xgroup-create", KEY);
    x.reply.ok();
  }

  private static void setId(Execution x) {
    Options options = options(x, false);
    Streams stream = options == null ? null : stream(x);
    StreamGroup group = stream == null ? null : group(x, stream);
    if (group == null) {
      return;
    }
    StreamId last = x.args.is(ID, "$") ? stream.lastId() : StreamIds.bound(x, ID, 0);
    if (last != null) {
      group.lastId = last;
      group.entriesRead = options.entriesRead(x, stream);
      stream.groups().put(group, x.seed);
      x.changes.event("xgroup-setid", KEY);
      x.reply.ok();
    }
  }

  private static void destroy(Execution x) {
    Streams stream = stream(x);
    if (stream == null) {
      return;
    }
    StreamGroup group = find(x, stream, GROUP);
    if (group != null) {
      stream.groups().remove(group);
      x.changes.signalReady(KEY);
      x.changes.event("xgroup-destroy", KEY);
    }
    x.reply.integer(group == null ? 0 : 1);
  }

  private static StreamConsumer consumer(Execution x, Streams stream, StreamGroup group) {
    Args args = x.args;
    return stream.groups().find(group, args.array(), args.offset(CONSUMER), args.length(CONSUMER));
  }

  private static void createConsumer(Execution x) {
    Streams stream = stream(x);
    StreamGroup group = stream == null ? null : group(x, stream);
    if (group == null) {
      return;
    }
    boolean there = consumer(x, stream, group) != null;
    if (!there) {
      stream.groups().create(group, x.args.bytes(CONSUMER), x.now, StreamConsumer.NEVER, x.seed);
      x.changes.event("xgroup-createconsumer", KEY);
    }
    x.reply.integer(there ? 0 : 1);
  }

  private static void deleteConsumer(Execution x) {
    Streams stream = stream(x);
    StreamGroup group = stream == null ? null : group(x, stream);
    if (group == null) {
      return;
    }
    StreamConsumer consumer = consumer(x, stream, group);
    long pending = 0;
    if (consumer != null) {
      pending = stream.groups().pending(consumer);
      stream.groups().remove(group, consumer);
      x.changes.event("xgroup-delconsumer", KEY);
    }
    x.reply.integer(pending);
  }

  private static void ack(Execution x) {
    long entry = x.use(0, STREAM);
    if (entry == WRONG_TYPE) {
      return;
    }
    Streams stream = entry == ABSENT ? null : x.keyspace.streams().open(entry);
    StreamGroup group = stream == null ? null : find(x, stream, 1);
    if (group == null) {
      x.reply.integer(0);
      return;
    }
    StreamId[] ids = StreamCommands.ids(x, 2);
    if (ids == null) {
      return;
    }
    long acknowledged = 0;
    for (StreamId id : ids) {
      acknowledged += stream.groups().acknowledge(group, id) ? 1 : 0;
    }
    x.reply.integer(acknowledged);
  }

  // XPENDING.

  private static void pending(Execution x) {
    Args args = x.args;
    boolean summary = args.count() == 2;
    if (!summary && (args.count() < 5 || args.count() > 8)) {
      x.reply.error(Errors.SYNTAX);
      return;
    }
    int start = 2;
    long idle = 0;
    if (!summary && args.is(2, "IDLE")) {
      if (!x.parser.integer(3)) {
        return;
      }
      if (args.count() < 7) {
        x.reply.error(Errors.SYNTAX);
        return;
      }
      idle = x.parser.number;
      start = 4;
    }
    StreamId from = null;
    StreamId to = null;
    long count = 0;
    if (!summary) {
      if (!x.parser.integer(start + 2)) {
        return;
      }
      count = Math.max(0, x.parser.number);
      from = StreamIds.from(x, start);
      to = from == null ? null : StreamIds.to(x, start + 1);
      if (to == null) {
        return;
      }
    }
    Streams stream = groupsStream(x);
    if (stream == null) {
      return;
    }
    StreamGroup group = find(x, stream, 1);
    if (summary) {
      summary(x, stream.groups(), group);
    } else {
      int consumer = args.count() > start + 3 ? start + 3 : -1;
      list(x, stream.groups(), group, consumer, from, to, count, idle);
    }
  }

  /**
   * The stream of argument 0 if it has the group of argument 1; null when not: the error is the
   * reply.
   */
  static Streams groupsStream(Execution x) {
    long entry = x.use(0, STREAM);
    if (entry == WRONG_TYPE) {
      return null;
    }
    Streams stream = entry == ABSENT ? null : x.keyspace.streams().open(entry);
    if (stream == null || find(x, stream, 1) == null) {
      x.reply.error(
          "NOGROUP No such key '"
              + x.parser.keyText(0)
              + "' or consumer group '"
              + x.args.text(1)
              + "'");
      return null;
    }
    return stream;
  }

  private static void summary(Execution x, StreamGroups groups, StreamGroup group) {
    long pending = groups.pending(group);
    x.reply.array(4);
    x.reply.integer(pending);
    if (pending == 0) {
      x.reply.nil();
      x.reply.nil();
      x.reply.nilArray();
      return;
    }
    x.reply.bulk(groups.firstPending(group).toString());
    x.reply.bulk(groups.lastPending(group).toString());
    List<StreamConsumer> consumers = new ArrayList<>();
    groups.visit(group, consumers::add);
    consumers.removeIf(consumer -> groups.pending(consumer) == 0);
    x.reply.array(consumers.size());
    for (StreamConsumer consumer : consumers) {
      if (!x.result.fits(consumer.name().length)) {
        return;
      }
      x.reply.array(2);
      x.reply.bulk(consumer.name());
      x.reply.bulk(Long.toString(groups.pending(consumer)));
    }
  }

  private static void list(
      Execution x,
      StreamGroups groups,
      StreamGroup group,
      int consumerAt,
      StreamId from,
      StreamId to,
      long count,
      long idle) {
    List<StreamPending> found = new ArrayList<>();
    if (count > 0 && consumerAt < 0) {
      groups.visitPending(
          group,
          from,
          pending -> {
            if (!pending.id().isAfter(to) && pending.isIdleFor(idle, x.now)) {
              found.add(pending);
            }
            return !pending.id().isAfter(to) && found.size() < count;
          });
    } else if (count > 0) {
      Args args = x.args;
      StreamConsumer consumer =
          groups.find(group, args.array(), args.offset(consumerAt), args.length(consumerAt));
      if (consumer != null) {
        groups.visitPending(
            consumer,
            from,
            id -> {
              StreamPending pending = id.isAfter(to) ? null : groups.pending(group, id);
              if (pending != null && x.now - pending.deliveredAt() >= idle) {
                found.add(pending);
              }
              return pending != null && found.size() < count;
            });
      }
    }
    x.reply.array(found.size());
    for (StreamPending pending : found) {
      byte[] name = groups.nameOf(group, pending.consumer());
      if (!x.result.fits(name.length)) {
        return;
      }
      x.reply.array(4);
      x.reply.bulk(pending.id().toString());
      x.reply.bulk(name);
      x.reply.integer(pending.isReleased() ? -1 : Math.max(0, x.now - pending.deliveredAt()));
      x.reply.integer(pending.deliveries());
    }
  }
}
