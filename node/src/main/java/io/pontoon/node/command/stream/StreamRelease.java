package io.pontoon.node.command.stream;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.Streams;
import io.pontoon.node.store.encoding.StreamGroup;
import io.pontoon.node.store.encoding.StreamId;
import io.pontoon.node.store.encoding.StreamPending;
import org.jspecify.annotations.NullMarked;

/** XNACK: entries stay pending but lose their consumer, so any other can claim them at once. */
@NullMarked
final class StreamRelease {
  private static final int MODE = 2;

  private final Execution x;
  private final Args args;
  private int first;
  private int count;
  private long retryCount = -1;
  private boolean force;

  private StreamRelease(Execution x) {
    this.x = x;
    this.args = x.args;
  }

  static void run(Execution x) {
    Streams stream = StreamGroupCommands.groupsStream(x);
    StreamRelease command = new StreamRelease(x);
    if (stream != null && command.readOptions()) {
      command.release(stream, StreamGroupCommands.find(x, stream, 1));
    }
  }

  private boolean readOptions() {
    if (!args.is(MODE, "SILENT") && !args.is(MODE, "FAIL") && !args.is(MODE, "FATAL")) {
      return fail("ERR mode must be SILENT, FAIL, or FATAL");
    }
    for (int i = MODE + 1; i < args.count(); i++) {
      boolean more = i + 1 < args.count();
      if (more && args.is(i, "IDS")) {
        if (!x.parser.isInteger(++i, 1, "ERR numids must be a positive integer")) {
          return false;
        }
        first = i + 1;
        if (x.parser.number > args.count() - first) {
          return fail("ERR number of IDs doesn't match numids");
        }
        count = (int) x.parser.number;
        i += count;
      } else if (more && args.is(i, "RETRYCOUNT")) {
        if (!x.parser.integer(++i)) {
          return false;
        }
        retryCount = x.parser.number;
        if (retryCount < 0) {
          return fail("ERR Invalid RETRYCOUNT value, must be >= 0");
        }
      } else if (args.is(i, "FORCE")) {
        force = true;
      } else {
        return fail("ERR Unrecognized XNACK option '" + args.text(i) + "'");
      }
    }
    return count > 0 || fail("ERR syntax error, expected IDS keyword");
  }

  private boolean fail(String error) {
    x.reply.error(error);
    return false;
  }

  private void release(Streams stream, StreamGroup group) {
    StreamId[] ids = StreamCommands.ids(x, first, count);
    if (ids == null) {
      return;
    }
    int released = 0;
    for (StreamId id : ids) {
      StreamPending pending = stream.groups().pending(group, id);
      if (pending != null || (force && stream.has(id))) {
        long before = pending == null ? 0 : pending.deliveries();
        stream.groups().release(group, id, deliveries(before), x.seed);
        released++;
      }
    }
    if (released > 0) {
      x.changes.signalReady(0);
    }
    x.reply.integer(released);
  }

  private long deliveries(long before) {
    if (retryCount >= 0) {
      return retryCount;
    }
    if (args.is(MODE, "FATAL")) {
      return Long.MAX_VALUE;
    }
    return args.is(MODE, "SILENT") ? Math.max(0, before - 1) : before;
  }
}
