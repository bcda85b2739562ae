package io.pontoon.ops.mirror.follow;

import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.node.command.stream.StreamIds;
import io.pontoon.node.store.StreamGroups;
import io.pontoon.node.store.Streams;
import io.pontoon.node.store.encoding.StreamConsumer;
import io.pontoon.node.store.encoding.StreamGroup;
import io.pontoon.node.store.encoding.StreamId;
import io.pontoon.node.store.encoding.StreamPending;
import io.pontoon.ops.transfer.key.Words;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Sends what a call has changed in a consumer group: a new consumer, the pending entries with their
 * times and counts, and the group's position. A poll that finds nothing sends nothing.
 */
@NullMarked
final class PendingRule implements CallRules.Rule {
  /** The index of the first ID of XCLAIM. */
  private static final int CLAIMED_IDS = 4;

  private record Delivery(long time, long count) {}

  private final RecordedCall call;
  private final Args args;

  /** The index of the group's name, which the consumer's name follows. */
  private final int groupAt;

  private final @Nullable StreamGroup before;
  private final boolean hadConsumer;
  private final long releasedBefore;

  PendingRule(RecordedCall call) {
    this.call = call;
    args = call.x.args;
    groupAt = call.name().equals("xreadgroup") ? groupOption(args) : call.keyIndex() + 1;
    before = group();
    hadConsumer = before != null && consumer(before) != null;
    releasedBefore = released(before);
  }

  /** Finds the value of the last GROUP option, as XREADGROUP does. */
  private static int groupOption(Args args) {
    int found = args.count();
    for (int i = 0; i < args.count() && !args.is(i, "STREAMS"); i++) {
      if (args.is(i, "GROUP")) {
        found = i + 1;
        i += 2;
      }
    }
    return found;
  }

  private Streams stream() {
    return call.x.keyspace.streams().open(call.entry());
  }

  private @Nullable StreamGroup group() {
    return groupAt < args.count()
        ? stream().groups().find(args.array(), args.offset(groupAt), args.length(groupAt))
        : null;
  }

  private @Nullable StreamConsumer consumer(StreamGroup group) {
    int at = groupAt + 1;
    return at < args.count()
        ? stream().groups().find(group, args.array(), args.offset(at), args.length(at))
        : null;
  }

  /** The entries that XNACK has released, if the followers hold them for a nameless consumer. */
  private long released(@Nullable StreamGroup group) {
    return group == null || call.features.profile().server().hasStreamExtensions()
        ? 0
        : stream().groups().released(group);
  }

  @Override
  public boolean send() {
    StreamGroup group = group();
    boolean isNameless = groupAt + 1 < args.count() && args.length(groupAt + 1) == 0;
    if (group != null
        && (released(group) != releasedBefore || (releasedBefore > 0 && isNameless))) {
      return false;
    }
    return switch (call.name()) {
      case "xgroup|create", "xgroup|setid" -> group != null && sendPosition(group);
      case "xreadgroup", "xclaim", "xautoclaim" ->
          group != null && sendDeliveries(group) && sendPosition(group);
      default -> {
        call.sendUnchanged();
        yield true;
      }
    };
  }

  private boolean sendPosition(StreamGroup group) {
    if (before != null
        && before.lastId.equals(group.lastId)
        && before.entriesRead == group.entriesRead) {
      return true;
    }
    String verb = before == null ? "CREATE" : "SETID";
    call.send(
        "XGROUP", verb, call.key(), group.name(), group.lastId, "ENTRIESREAD", group.entriesRead);
    return group.entriesRead <= stream().added(); // Redis 8 would lower a larger count.
  }

  private boolean sendDeliveries(StreamGroup group) {
    StreamConsumer consumer = consumer(group);
    if (consumer == null) {
      return false;
    } else if (!hadConsumer) {
      call.send("XGROUP", "CREATECONSUMER", call.key(), group.name(), consumer.name());
    }
    Streams stream = stream();
    StreamGroups groups = stream.groups();
    List<byte[]> dropped = Words.of("XACK", call.key(), group.name());
    Map<Delivery, List<byte[]>> claims = new LinkedHashMap<>();
    for (StreamId id : affectedIds()) {
      StreamPending pending = groups.pending(group, id);
      if (pending == null && !call.name().equals("xreadgroup")) {
        dropped.addAll(Words.of(id));
      } else if (pending != null && consumer.has(pending) && stream.has(id)) {
        // No call delivers a deleted entry, and XCLAIM would drop one that stays pending.
        claims
            .computeIfAbsent(
                new Delivery(call.unix(pending.deliveredAt()), pending.deliveries()),
                _ -> Words.of("XCLAIM", call.key(), group.name(), consumer.name(), 0))
            .addAll(Words.of(id));
      }
    }
    if (dropped.size() > 3) {
      call.sendWords(dropped);
    }
    claims.forEach((its, words) -> {
      words.addAll(Words.of("TIME", its.time, "RETRYCOUNT", its.count, "FORCE", "JUSTID"));
      call.sendWords(words);
    });
    return claims.keySet().stream().allMatch(its -> its.count >= 0); // XCLAIM ignores other counts.
  }

  /** The IDs whose pending entries the call may have changed. */
  private List<StreamId> affectedIds() {
    List<StreamId> ids = new ArrayList<>();
    byte[] reply = call.reply();
    if (call.name().equals("xclaim")) {
      for (int i = CLAIMED_IDS; i < args.count() && StreamIds.parseOrNull(args, i) != null; i++) {
        ids.add(StreamIds.parseOrNull(args, i));
      }
    } else if (call.name().equals("xautoclaim")) {
      int[] parts = ReplyScan.elements(reply, call.replyAt());
      addIds(parts[1], ids);
      addIds(parts[2], ids);
    } else if (!ReplyScan.isNil(reply, call.replyAt())) {
      boolean isMap = call.x.reply.resp3();
      int[] parts = ReplyScan.elements(reply, call.replyAt());
      byte[] key = call.key();
      for (int i = 0; i < parts.length; i += isMap ? 2 : 1) {
        int name = isMap ? parts[i] : ReplyScan.afterLine(reply, parts[i]);
        if (Arrays.equals(ReplyScan.content(reply, name), key)) {
          addIds(ReplyScan.after(reply, name), ids);
        }
      }
    }
    return ids;
  }

  /** Reads an array of IDs, or of entries that begin with their IDs, from the reply. */
  private void addIds(int array, List<StreamId> ids) {
    byte[] reply = call.reply();
    for (int at : ReplyScan.elements(reply, array)) {
      int id = ReplyScan.isString(reply, at) ? at : ReplyScan.afterLine(reply, at);
      ids.add(StreamIds.parseOrNull(Args.of(List.of(ReplyScan.content(reply, id))), 0));
    }
  }
}
