package io.pontoon.node.command.stream;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.index.ValueType.STREAM;

import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.stream.StreamReferences.Policy;
import io.pontoon.node.store.Streams;
import io.pontoon.node.store.encoding.StreamGroup;
import io.pontoon.node.store.encoding.StreamId;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** XDELEX and XACKDEL: they delete entries under a {@link Policy}, and reply for each id. */
@NullMarked
final class StreamDeletes {
  private static final int NOT_FOUND = -1;
  private static final int DELETED = 1;
  private static final int STILL_REFERENCED = 2;

  /** The maximum reply size for one id, in bytes. */
  private static final int REPLY_BYTES = 5;

  private final Execution x;
  private @Nullable Policy policy;
  private int first;
  private int count;

  private StreamDeletes(Execution x) {
    this.x = x;
  }

  static void bind(Binder binder) {
    binder.bind("xdelex", x -> new StreamDeletes(x).run(false));
    binder.bind("xackdel", x -> new StreamDeletes(x).run(true));
  }

  private void run(boolean acknowledges) {
    long entry = x.use(0, STREAM);
    if (entry == WRONG_TYPE
        || !readOptions(acknowledges ? 2 : 1)
        || !x.result.fits((long) count * REPLY_BYTES)) {
      return;
    }
    Streams stream = entry == ABSENT ? null : x.keyspace.streams().open(entry);
    StreamGroup group =
        stream != null && acknowledges ? StreamGroupCommands.find(x, stream, 1) : null;
    if (stream == null || (acknowledges && group == null)) {
      x.reply.array(count);
      for (int i = 0; i < count; i++) {
        x.reply.integer(NOT_FOUND);
      }
      return;
    }
    StreamId[] ids = StreamCommands.ids(x, first, count);
    if (ids != null) {
      delete(stream, group, ids);
    }
  }

  private boolean readOptions(int from) {
    for (int i = from; i < x.args.count(); ) {
      if (policy == null && Policy.at(x.args, i) != null) {
        policy = Policy.at(x.args, i++);
      } else if (x.args.is(i, "IDS") && i + 1 < x.args.count()) {
        if (!x.parser.isInteger(i + 1, 1, "ERR Number of IDs must be a positive integer")) {
          return false;
        }
        first = i + 2;
        if (x.parser.number > x.args.count() - first) {
          x.reply.error("ERR The `numids` parameter must match the number of arguments");
          return false;
        }
        count = (int) x.parser.number;
        i = first + count;
      } else {
        x.reply.error(Errors.SYNTAX);
        return false;
      }
    }
    if (count == 0) {
      x.reply.error("ERR IDS option is required");
    }
    return count > 0;
  }

  /** Acknowledges each entry in {@code group} before deleting it; the group is null for XDELEX. */
  private void delete(Streams stream, @Nullable StreamGroup group, StreamId[] ids) {
    StreamReferences references =
        new StreamReferences(stream, policy == null ? Policy.KEEPREF : policy);
    long before = stream.length();
    x.reply.array(ids.length);
    for (StreamId id : ids) {
      if (group != null && !stream.groups().acknowledge(group, id)) {
        x.reply.integer(NOT_FOUND);
      } else if (!references.release(id)) {
        x.reply.integer(STILL_REFERENCED);
      } else {
        x.reply.integer(StreamCommands.delete(stream, id) || group != null ? DELETED : NOT_FOUND);
      }
    }
    if (stream.length() < before) {
      x.changes.changed(0);
    }
  }
}
