package io.pontoon.ops.mirror.follow;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.stream.StreamIds;
import io.pontoon.node.store.Streams;
import io.pontoon.node.store.encoding.StreamGroup;
import io.pontoon.node.store.encoding.StreamId;
import io.pontoon.ops.transfer.key.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Sends XADD with the ID that it has chosen, and a trim as an exact length, because the result of
 * an approximate trim depends on a server's page boundaries.
 */
@NullMarked
final class EntryRule implements CallRules.Rule {
  private final RecordedCall call;
  private final long lengthBefore;
  private final StreamId lastBefore;
  private final long idempotentBefore;

  EntryRule(RecordedCall call) {
    this.call = call;
    Streams stream = call.x.keyspace.streams().open(call.entry());
    lengthBefore = stream.length();
    lastBefore = stream.lastId();
    idempotentBefore = stream.producers().state().added();
  }

  /** Sends XACKDEL or XDELEX as XACK and XDEL, with the named IDs that are now absent. */
  static boolean sendDeletions(RecordedCall call) {
    Args args = call.x.args;
    int first = call.find("IDS", call.name().equals("xackdel") ? 2 : 1) + 2;
    List<StreamId> ids =
        IntStream.range(first, args.count())
            .mapToObj(i -> StreamIds.parseOrNull(args, i))
            .takeWhile(Objects::nonNull)
            .toList();
    Streams stream = call.x.keyspace.streams().open(call.entry());
    List<StreamGroup> groups = new ArrayList<>();
    stream.groups().visit(groups::add);
    for (StreamGroup group : groups) {
      sendWith(
          call,
          Words.of("XACK", call.key(), group.name()),
          ids.stream().filter(id -> stream.groups().pending(group, id) == null).toList());
    }
    sendWith(
        call, Words.of("XDEL", call.key()), ids.stream().filter(id -> !stream.has(id)).toList());
    return true;
  }

  private static void sendWith(RecordedCall call, List<byte[]> words, List<StreamId> ids) {
    if (words.addAll(Words.of(ids.toArray()))) {
      call.sendWords(words);
    }
  }

  @Override
  public boolean send() {
    Streams stream = call.x.keyspace.streams().open(call.entry());
    // A follower expires idempotent IDs by its own clock, and so might refuse one that is reused.
    if (stream.producers().state().added() != idempotentBefore
        && call.features.profile().server().hasStreamExtensions()) {
      return false;
    }
    StreamId id = stream.lastId();
    boolean adds = !id.equals(lastBefore);
    boolean trims = stream.length() < lengthBefore + (adds ? 1 : 0);
    List<byte[]> fields = Words.of();
    if (adds) {
      stream.visit(
          id,
          id,
          entry -> {
            for (int i = 0; i < 2 * entry.fields(); i++) {
              fields.add(new byte[entry.length(i)]);
              entry.read(i, fields.getLast(), 0);
            }
            return false;
          });
    }
    // DELREF also changes the pending entries, and ACKED may keep some of the oldest entries.
    int optionsEnd = call.x.args.count() - fields.size();
    if (trims && Math.min(call.find("DELREF", 1), call.find("ACKED", 1)) < optionsEnd) {
      return false;
    }
    List<byte[]> words = Words.of(adds ? "XADD" : "XTRIM", call.key());
    if (trims) {
      words.addAll(Words.of("MAXLEN", stream.length()));
    }
    if (adds) {
      words.addAll(Words.of(id));
      words.addAll(fields);
    }
    if (adds || trims) {
      call.sendWords(words);
    }
    return !adds || !fields.isEmpty(); // A trim may have removed the new entry too.
  }
}
