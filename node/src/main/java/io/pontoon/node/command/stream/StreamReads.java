package io.pontoon.node.command.stream;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.index.ValueType.STREAM;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.StreamGroups;
import io.pontoon.node.store.Streams;
import io.pontoon.node.store.encoding.StreamConsumer;
import io.pontoon.node.store.encoding.StreamEntries;
import io.pontoon.node.store.encoding.StreamGroup;
import io.pontoon.node.store.encoding.StreamId;
import io.pontoon.node.store.encoding.StreamPending;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * XREAD and XREADGROUP, which may wait for entries. First all is read and written to the reply, and
 * only then it is noted what was delivered: a reply that becomes too long has changed nothing.
 */
public final class StreamReads {
  /** In place of an id: what no consumer of the group has got yet. */
  private static final StreamId NEW = StreamId.MAX;

  /** One of the streams that are read. */
  private static final class Part {
    private final int key;
    private StreamId behind;
    private StreamGroup group;
    private StreamLag lag;

    /** Whether the command has named this stream before: then it claims nothing again. */
    private boolean isRepeated;

    /** What is delivered, and how often it has been then. */
    private final List<StreamId> delivered = new ArrayList<>();

    private final List<Long> deliveries = new ArrayList<>();

    /** How many of the first that were delivered are claimed from the pending list. */
    private int claimed;

    Part(int key) {
      this.key = key;
    }

    void deliver(StreamId id, long count) {
      delivered.add(id);
      deliveries.add(count);
    }
  }

  private final Execution x;
  private final Args args;
  private final boolean byGroup;
  private long count;
  private boolean waits;
  private boolean withoutAck;

  /** The argument of CLAIM; -1 without that option. */
  private long minIdle = -1;

  private int group = -1;
  private int streams = -1;

  private StreamReads(Execution x, boolean byGroup) {
    this.x = x;
    this.args = x.args;
    this.byGroup = byGroup;
  }

  public static void bind(Binder binder, CommandTable table) {
    binder.bind(table.internal("await_group"), x -> new StreamReads(x, true).run());
    binder.bind("xread", x -> new StreamReads(x, false).run());
    binder.bind("xreadgroup", x -> new StreamReads(x, true).run());
  }

  private void run() {
    List<Part> parts = readOptions() ? parts() : null;
    if (parts == null) {
      return;
    }
    boolean onlyLooks = x.spec().isInternal();
    count = onlyLooks ? 1 : count;
    int begin = x.reply.length();
    int written = 0;
    for (Part part : parts) {
      int served = byGroup ? readForGroup(part) : read(part);
      if (served < 0) {
        return;
      }
      if (served > 0 && onlyLooks && x.settings().givesConsumersTurns()) {
        x.reply.truncate(begin);
        x.reply.bulk(args.bytes(part.key));
        return;
      }
      written += served;
    }
    if (byGroup && !onlyLooks) {
      for (Part part : parts) {
        note(part);
      }
    }
    if (written == 0) {
      x.reply.nilArray();
      if (waits) {
        x.blocking.findNothing();
        x.blocking.waitsAs(withIds(parts));
      }
      return;
    }
    int end = x.reply.length();
    if (x.reply.resp3()) {
      x.reply.map(written);
    } else {
      x.reply.array(written);
    }
    x.reply.bringForward(end, begin);
  }

  // What is asked.

  private boolean readOptions() {
    int i = 0;
    while (i < args.count() && streams < 0) {
      int more = args.count() - i - 1;
      if (more > 0 && args.is(i, "BLOCK")) {
        if (!x.parser.isTimeoutInMillis(i + 1)) {
          return false;
        }
        waits = true;
        i += 2;
      } else if (more > 0 && args.is(i, "COUNT")) {
        if (!x.parser.integer(i + 1)) {
          return false;
        }
        count = Math.max(0, x.parser.number);
        i += 2;
      } else if (more > 0 && args.is(i, "CLAIM") && x.acceptsNewOptions()) {
        if (!readMinIdle(i + 1)) {
          return false;
        }
        i += 2;
      } else if (more > 0 && args.is(i, "STREAMS")) {
        streams = i + 1;
      } else if (more > 1 && args.is(i, "GROUP")) {
        group = i + 1;
        i += 3;
      } else if (args.is(i, "NOACK")) {
        withoutAck = true;
        i++;
      } else {
        return fail(Errors.SYNTAX);
      }
      if (!byGroup && (group >= 0 || withoutAck)) {
        return fail(
            "ERR The "
                + (group >= 0 ? "GROUP" : "NOACK")
                + " option is only supported by XREADGROUP. You called XREAD instead.");
      }
    }
    return isWhole();
  }

  private boolean readMinIdle(int i) {
    if (!byGroup) {
      return fail(
          "ERR The CLAIM option is only supported by XREADGROUP. You called XREAD instead.");
    }
    if (!x.parser.isInteger(
        i, Long.MIN_VALUE, "ERR min-idle-time is not an integer or out of range")) {
      return false;
    }
    minIdle = x.parser.number;
    return minIdle >= 0 || fail("ERR min-idle-time must be a positive integer");
  }

  private boolean isWhole() {
    if (streams < 0) {
      return fail(Errors.SYNTAX);
    }
    if ((args.count() - streams) % 2 != 0) {
      return fail(
          "ERR Unbalanced "
              + x.spec().quoted()
              + " list of streams: for each stream key an ID"
              + (byGroup ? " or '>'" : x.settings().repliesAsRedis8() ? ", '+', or '$'" : " or '$'")
              + " must be specified.");
    }
    return !byGroup || group >= 0 || fail("ERR Missing GROUP option for XREADGROUP");
  }

  private boolean fail(String error) {
    x.result.fail(error);
    return false;
  }

  /** The streams with their groups and ids; null when the error is the reply. */
  private List<Part> parts() {
    List<Part> parts = new ArrayList<>();
    int keys = (args.count() - streams) / 2;
    for (int i = 0; i < keys; i++) {
      Part part = new Part(streams + i);
      long entry = x.use(part.key, STREAM);
      if (entry == WRONG_TYPE || byGroup && !findGroup(part, entry, parts)) {
        return null;
      }
      part.behind = id(part.key + keys, entry);
      if (part.behind == null) {
        return null;
      }
      parts.add(part);
    }
    return parts;
  }

  private boolean findGroup(Part part, long entry, List<Part> others) {
    for (Part other : others) {
      if (x.parser.sameArgument(other.key, part.key)) {
        part.group = other.group; // goes on where that one ends
        part.isRepeated = true;
        return true;
      }
    }
    if (entry != ABSENT) {
      part.group = groupsOf(entry).find(args.array(), args.offset(group), args.length(group));
    }
    return part.group != null
        || fail(
            "NOGROUP No such key '"
                + x.parser.keyText(part.key)
                + "' or consumer group '"
                + args.text(group)
                + "' in XREADGROUP with GROUP option");
  }

  private StreamGroups groupsOf(long entry) {
    return x.keyspace.streams().open(entry).groups();
  }

  private StreamId id(int i, long entry) {
    boolean wantsLast = args.is(i, "+") && x.acceptsNewOptions();
    if (wantsLast || args.is(i, "$")) {
      if (!byGroup) {
        Streams stream = entry == ABSENT ? null : x.keyspace.streams().open(entry);
        if (wantsLast) {
          boolean isEmpty = stream == null || stream.length() == 0;
          return isEmpty ? StreamId.MIN : stream.lastEntryId().previous();
        }
        return stream == null ? StreamId.MIN : stream.lastId();
      }
      fail(
          "ERR The "
              + args.text(i)
              + " ID is meaningless in the context of XREADGROUP: you want to read the history"
              + " of this consumer by specifying a proper ID, or use the > ID to get new messages."
              + " The "
              + args.text(i)
              + " ID would just return an empty result set.");
      return null;
    }
    if (args.is(i, ">")) {
      if (byGroup) {
        return NEW;
      }
      fail(
          "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group>"
              + " <consumer> option.");
      return null;
    }
    return StreamIds.parse(x, i, 0);
  }

  /**
   * The command as it is to wait: {@code $} means the end as it is now. Null when it can wait as it
   * is.
   */
  private Args withIds(List<Part> parts) {
    boolean hasEnd = false;
    List<String> waitsBehind = new ArrayList<>();
    for (Part part : parts) {
      boolean wantsLast = args.is(part.key + parts.size(), "+");
      // A woken + gets only the last of several new entries, so it must stay unresolved.
      boolean stays = wantsLast && x.settings().followsRedis8();
      hasEnd |= args.is(part.key + parts.size(), "$") || (wantsLast && !stays);
      waitsBehind.add(stays ? "+" : part.behind.toString());
    }
    if (!hasEnd) {
      return null;
    }
    String ids = String.join("", waitsBehind);
    Args own = args.copy();
    int end = own.offset(own.count() - 1) + own.length(own.count() - 1);
    byte[] all = java.util.Arrays.copyOf(own.array(), end + ids.length());
    byte[] added = ids.getBytes(StandardCharsets.US_ASCII);
    System.arraycopy(added, 0, all, end, added.length);
    Args changed = new Args();
    changed.reset(all);
    for (int i = 0; i < streams + parts.size(); i++) {
      changed.add(own.offset(i), own.length(i));
    }
    for (String id : waitsBehind) {
      changed.add(end, id.length());
      end += id.length();
    }
    return changed;
  }

  // What is read: 1 when the reply has something of the stream, 0 when not, -1 when it is an error.

  private int read(Part part) {
    long entry = x.find(part.key);
    if (entry == ABSENT || part.behind.equals(StreamId.MAX)) {
      return 0;
    }
    Streams stream = x.keyspace.streams().open(entry);
    if (!stream.lastId().isAfter(part.behind) || !stream.lastEntryId().isAfter(part.behind)) {
      return 0;
    }
    long most = count == 0 ? Long.MAX_VALUE : count;
    return begin(part)
            && StreamCommands.replyRange(x, stream, part.behind.next(), StreamId.MAX, most, false)
                >= 0
        ? 1
        : -1;
  }

  private boolean begin(Part part) {
    int length = args.length(part.key);
    if (!x.result.fits(length)) {
      return false;
    }
    if (!x.reply.resp3()) {
      x.reply.array(2);
    }
    x.result.key(part.key);
    return true;
  }

  private int readForGroup(Part part) {
    Streams stream = x.keyspace.streams().open(x.find(part.key));
    if (!part.behind.equals(NEW)) {
      return begin(part) && readAgain(part, stream) ? 1 : -1;
    }
    StreamId last = part.group.lastId;
    long most = count == 0 ? Long.MAX_VALUE : count;
    List<StreamPending> idle =
        minIdle < 0 || part.isRepeated
            ? List.of()
            : StreamClaims.idlest(x, stream, part.group, minIdle, most);
    if (idle == null) {
      return -1;
    }
    boolean hasNew = stream.lastId().isAfter(last) && idle.size() < most;
    if (!hasNew && idle.isEmpty()) {
      return 0;
    }
    int before = x.reply.length();
    part.lag = new StreamLag(stream);
    if (!begin(part)) {
      return -1;
    }
    int start = x.reply.length();
    boolean[] fits = {true};
    for (StreamPending pending : idle) {
      long since = pending.isReleased() ? x.unixBegan() : pending.deliveredAt();
      part.deliver(pending.id(), StreamClaims.oneMore(x, pending.deliveries()));
      stream.visit(
          pending.id(),
          pending.id(),
          entry -> fits[0] = replyEntry(entry, Math.max(0, x.now - since), pending.deliveries()));
      if (!fits[0]) {
        return -1;
      }
    }
    part.claimed = idle.size();
    if (hasNew) {
      stream.visit(
          last.next(),
          StreamId.MAX,
          entry -> {
            StreamId id = entry.id();
            part.lag.read(part.group, id);
            part.deliver(id, 1);
            fits[0] = replyEntry(entry, 0, 0);
            return fits[0] && part.delivered.size() < most;
          });
    }
    if (part.delivered.isEmpty()) {
      x.reply.truncate(before); // all that was new has been deleted
      return 0;
    }
    return fits[0] && bringCount(part.delivered.size(), start) ? 1 : -1;
  }

  /** With CLAIM each entry also has its idle time and its earlier deliveries. */
  private boolean replyEntry(StreamEntries entry, long idleMillis, long deliveries) {
    if (minIdle < 0) {
      return StreamCommands.replyEntry(x, entry);
    }
    x.reply.array(4);
    if (!StreamCommands.replyIdAndFields(x, entry)) {
      return false;
    }
    x.reply.integer(idleMillis);
    x.reply.integer(deliveries);
    return true;
  }

  private boolean bringCount(int entries, int start) {
    int end = x.reply.length();
    x.reply.array(entries);
    x.reply.bringForward(end, start);
    return true;
  }

  /** What the consumer has got before and not acknowledged. */
  private boolean readAgain(Part part, Streams stream) {
    StreamConsumer consumer = consumer(part.group);
    List<StreamId> ids = new ArrayList<>();
    if (consumer != null) {
      stream
          .groups()
          .visitPending(
              consumer,
              part.behind.next(),
              id -> {
                ids.add(id);
                return count == 0 || ids.size() < count;
              });
    }
    x.reply.array(ids.size());
    for (StreamId id : ids) {
      boolean[] fits = {true};
      boolean[] there = {false};
      stream.visit(
          id,
          id,
          entry -> {
            there[0] = true;
            fits[0] = StreamCommands.replyEntry(x, entry);
            return false;
          });
      if (!fits[0] || !x.result.fits(0)) {
        return false;
      }
      if (there[0]) {
        StreamPending pending = stream.groups().pending(part.group, id);
        part.deliver(id, StreamClaims.oneMore(x, pending.deliveries()));
      } else {
        x.reply.array(2);
        x.reply.bulk(id.toString());
        x.reply.nilArray();
      }
    }
    return true;
  }

  private StreamConsumer consumer(StreamGroup of) {
    int name = group + 1;
    return x.keyspace
        .streams()
        .groups()
        .find(of, args.array(), args.offset(name), args.length(name));
  }

  // What was delivered.

  private void note(Part part) {
    Streams stream = x.keyspace.streams().open(x.find(part.key));
    StreamGroups groups = stream.groups();
    StreamConsumer consumer = consumer(part.group);
    boolean isNew = part.behind.equals(NEW);
    // NOACK applies to new entries only.
    int pending = isNew && withoutAck ? part.claimed : part.delivered.size();
    boolean gets = isNew && pending > 0;
    boolean isKnown = consumer != null;
    if (!isKnown) {
      consumer =
          groups.create(part.group, args.bytes(group + 1), x.now, StreamConsumer.NEVER, x.seed);
      x.changes.event("xgroup-createconsumer", part.key);
    }
    consumer.seenAt = x.now;
    if (gets) {
      consumer.activeAt = x.now;
    }
    if (isKnown) {
      groups.putFound(consumer, x.seed);
    } else {
      groups.put(consumer, x.seed);
    }
    if (isNew && !part.delivered.isEmpty()) {
      groups.put(part.group, x.seed);
    }
    for (int i = 0; i < pending; i++) {
      groups.deliver(consumer, part.delivered.get(i), x.now, part.deliveries.get(i), x.seed);
    }
  }
}
