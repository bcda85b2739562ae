package io.pontoon.node.command.stream;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Work;
import io.pontoon.node.store.StreamGroups;
import io.pontoon.node.store.Streams;
import io.pontoon.node.store.encoding.StreamConsumer;
import io.pontoon.node.store.encoding.StreamGroup;
import io.pontoon.node.store.encoding.StreamId;
import io.pontoon.node.store.encoding.StreamPending;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * XCLAIM and XAUTOCLAIM: a consumer takes over what others have not acknowledged. What is pending
 * and not in the stream any more is forgotten on the way. First the reply is written, then all is
 * done, so that one that becomes too long has changed nothing.
 */
final class StreamClaims {
  private static final int CONSUMER = 2;

  /** Redis looks at so many pending entries for each that XAUTOCLAIM may return. */
  private static final int ATTEMPTS = 10;

  private final Execution x;
  private final Args args;
  private long idle;
  private boolean onlyIds;

  // XCLAIM alone.
  private long deliveredAt;
  private long deliveries = -1;
  private boolean force;
  private StreamId lastId;

  private Streams stream;
  private StreamGroup group;
  private int written;

  /** By id: one that is named twice is claimed twice. */
  private final Map<StreamId, StreamPending> claimed = new LinkedHashMap<>();

  private final List<StreamId> deleted = new ArrayList<>();

  private StreamClaims(Execution x) {
    this.x = x;
    this.args = x.args;
    this.deliveredAt = x.now;
  }

  static void bind(Binder binder) {
    binder.bind("xclaim", x -> new StreamClaims(x).claim());
    binder.bind("xautoclaim", x -> new StreamClaims(x).autoClaim());
  }

  /**
   * What XREADGROUP CLAIM takes: released entries in the order of their release, then those that
   * have been idle for longest. Null when the error is the reply.
   */
  static List<StreamPending> idlest(
      Execution x, Streams stream, StreamGroup group, long minIdle, long most) {
    StreamGroups groups = stream.groups();
    if (!x.mayLookAt(groups.pending(group))) {
      return null;
    }
    List<StreamPending> idle = new ArrayList<>();
    groups.visitPending(
        group,
        StreamId.MIN,
        pending -> (minIdle > 0 && !pending.isIdleFor(minIdle, x.now)) || idle.add(pending));
    x.spend(Work.ofSorting(idle.size()));
    idle.sort(
        Comparator.comparing((StreamPending pending) -> !pending.isReleased())
            .thenComparingLong(StreamPending::deliveredAt));
    return idle.stream().filter(pending -> stream.has(pending.id())).limit(most).toList();
  }

  private boolean readIdle() {
    if (x.parser.isInteger(
        CONSUMER + 1,
        Long.MIN_VALUE,
        "ERR Invalid min-idle-time argument for " + x.spec().title())) {
      idle = Math.max(0, x.parser.number);
      return true;
    }
    return false;
  }

  /** Whether the group is there; if not, the error is the reply. */
  private boolean findGroup() {
    stream = StreamGroupCommands.groupsStream(x);
    group = stream == null ? null : StreamGroupCommands.find(x, stream, 1);
    return group != null;
  }

  private void claim() {
    if (!findGroup() || !readIdle()) {
      return;
    }
    List<StreamId> ids = new ArrayList<>();
    int i = CONSUMER + 2;
    for (StreamId id = idOrNull(i); id != null; id = idOrNull(++i)) {
      ids.add(id);
    }
    while (i < args.count()) {
      i = option(i);
      if (i < 0) {
        return;
      }
    }
    int begin = x.reply.length();
    for (StreamId id : ids) {
      StreamPending pending = claimed.get(id);
      pending = pending == null ? stream.groups().pending(group, id) : pending;
      if (!stream.has(id)) {
        if (pending != null) {
          deleted.add(id);
        }
      } else if (pending != null ? isIdle(pending) : force) {
        if (!take(id, pending == null ? 1 : pending.deliveries())) {
          return;
        }
      }
    }
    int end = x.reply.length();
    x.reply.array(written);
    x.reply.bringForward(end, begin);
    note();
  }

  private StreamId idOrNull(int i) {
    return i < args.count() ? StreamIds.parseOrNull(args, i) : null;
  }

  /** Returns where the next one stands, or -1 when the error is the reply. */
  private int option(int i) {
    boolean more = i + 1 < args.count();
    if (args.is(i, "FORCE")) {
      force = true;
      return i + 1;
    }
    if (args.is(i, "JUSTID")) {
      onlyIds = true;
      return i + 1;
    }
    if (more && args.is(i, "IDLE")) {
      if (!x.parser.isInteger(
          i + 1, Long.MIN_VALUE, "ERR Invalid IDLE option argument for XCLAIM")) {
        return -1;
      }
      deliveredAt = notLater(x.now - x.parser.number);
      return i + 2;
    }
    if (more && args.is(i, "TIME")) {
      if (!x.parser.isInteger(
          i + 1, Long.MIN_VALUE, "ERR Invalid TIME option argument for XCLAIM")) {
        return -1;
      }
      deliveredAt = x.parser.number < 0 ? x.now : notLater(x.fromUnix(x.parser.number));
      return i + 2;
    }
    if (more && args.is(i, "RETRYCOUNT")) {
      if (!x.parser.isInteger(
          i + 1, Long.MIN_VALUE, "ERR Invalid RETRYCOUNT option argument for XCLAIM")) {
        return -1;
      }
      deliveries = x.parser.number;
      return i + 2;
    }
    if (more && args.is(i, "LASTID")) {
      lastId = StreamIds.parse(x, i + 1, 0);
      return lastId == null ? -1 : i + 2;
    }
    x.reply.error("ERR Unrecognized XCLAIM option '" + args.text(i) + "'");
    return -1;
  }

  private long notLater(long time) {
    return time < 0 || time > x.now ? x.now : time;
  }

  private boolean isIdle(StreamPending pending) {
    return idle == 0 || pending.isIdleFor(idle, x.now);
  }

  /** Writes an entry that the consumer gets; false when the error is the reply. */
  private boolean take(StreamId id, long before) {
    long now = deliveries >= 0 ? deliveries : onlyIds ? before : oneMore(x, before);
    claimed.put(id, new StreamPending(id, 0, deliveredAt, now));
    written++;
    if (onlyIds) {
      x.reply.bulk(id.toString());
      return x.result.fits(0);
    }
    boolean[] fits = {true};
    stream.visit(id, id, entry -> fits[0] = StreamCommands.replyEntry(x, entry));
    return fits[0];
  }

  /** The delivery count after another delivery. XNACK FATAL sets the largest, which stays. */
  static long oneMore(Execution x, long deliveries) {
    return deliveries == Long.MAX_VALUE && x.acceptsNewOptions() ? deliveries : deliveries + 1;
  }

  private void note() {
    StreamGroups groups = stream.groups();
    if (lastId != null && lastId.isAfter(group.lastId)) {
      group.lastId = lastId;
      groups.put(group, x.seed);
    }
    StreamConsumer consumer =
        groups.find(group, args.array(), args.offset(CONSUMER), args.length(CONSUMER));
    if (consumer == null) {
      consumer = groups.create(group, args.bytes(CONSUMER), x.now, StreamConsumer.NEVER, x.seed);
      x.changes.event("xgroup-createconsumer", 0);
    }
    consumer.seenAt = x.now;
    if (!claimed.isEmpty()) {
      consumer.activeAt = x.now;
    }
    groups.put(consumer, x.seed);
    for (StreamId id : deleted) {
      groups.acknowledge(group, id);
    }
    for (StreamPending pending : claimed.values()) {
      groups.deliver(consumer, pending.id(), pending.deliveredAt(), pending.deliveries(), x.seed);
    }
  }

  private void autoClaim() {
    StreamId from = readIdle() ? StreamIds.from(x, CONSUMER + 2) : null;
    if (from == null) {
      return;
    }
    long count = 100;
    for (int i = CONSUMER + 3; i < args.count(); i++) {
      if (args.is(i, "COUNT") && i + 1 < args.count()) {
        if (!x.parser.isInteger(++i, 1, "ERR COUNT must be > 0")
            || x.parser.number > Long.MAX_VALUE / 16) {
          x.result.fail("ERR COUNT must be > 0");
          return;
        }
        count = x.parser.number;
      } else if (args.is(i, "JUSTID")) {
        onlyIds = true;
      } else {
        x.reply.error(Errors.SYNTAX);
        return;
      }
    }
    if (findGroup()) {
      autoClaim(from, count);
    }
  }

  private void autoClaim(StreamId from, long count) {
    long most = count * ATTEMPTS;
    List<StreamPending> seen = new ArrayList<>();
    StreamId[] next = {StreamId.MIN};
    long[] left = {count};
    stream
        .groups()
        .visitPending(
            group,
            from,
            pending -> {
              if (seen.size() == most || left[0] == 0) {
                next[0] = pending.id();
                return false;
              }
              seen.add(pending);
              left[0] -= !stream.has(pending.id()) || isIdle(pending) ? 1 : 0;
              return true;
            });
    x.reply.array(3);
    x.reply.bulk(next[0].toString());
    int begin = x.reply.length();
    for (StreamPending pending : seen) {
      if (!stream.has(pending.id())) {
        deleted.add(pending.id());
      } else if (isIdle(pending) && !take(pending.id(), pending.deliveries())) {
        return;
      }
    }
    int end = x.reply.length();
    x.reply.array(written);
    x.reply.bringForward(end, begin);
    x.reply.array(deleted.size());
    deleted.forEach(id -> x.reply.bulk(id.toString()));
    if (x.result.fits(0)) {
      note();
    }
  }
}
