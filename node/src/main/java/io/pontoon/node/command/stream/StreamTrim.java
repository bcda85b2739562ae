package io.pontoon.node.command.stream;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.StreamId;
import io.pontoon.node.store.Streams;

/** The options of XADD and XTRIM: which entries a stream is to lose from its beginning. */
final class StreamTrim {
  /** How many of Redis's nodes a command removes that need not be exact and names no limit. */
  private static final long LIMIT_NODES = 100;

  private final long usualLimit;

  private enum By {
    NOTHING,
    LENGTH,
    ID
  }

  private By by = By.NOTHING;
  private boolean isExact = true;
  private long lengthMax;
  private StreamId least;
  private long limit = -1;
  private boolean onlyToThere;
  private int end;

  private StreamTrim(int nodeEntries) {
    usualLimit = LIMIT_NODES * nodeEntries;
  }

  /**
   * Reads options from argument 1 on; null when the error is the reply. {@code adds}: an id ends
   * them, and there may be others.
   */
  static StreamTrim parse(Execution x, boolean adds) {
    StreamTrim trim = new StreamTrim(x.keyspace.encodings().streamNodeEntries());
    int i = 1;
    for (int next = i; i < x.args.count(); i = next) {
      next = trim.option(x, i, adds);
      if (next < 0) {
        return null;
      }
      if (next == i) {
        break;
      }
    }
    trim.end = i;
    return trim;
  }

  /** Returns where the next one stands, {@code i} for no option, -1 for an error. */
  private int option(Execution x, int i, boolean adds) {
    Args args = x.args;
    boolean more = i + 1 < args.count();
    if (adds && args.is(i, "*")) {
      return i;
    }
    if (more && (args.is(i, "MAXLEN") || args.is(i, "MINID"))) {
      return threshold(x, i);
    }
    if (more && args.is(i, "LIMIT")) {
      if (!x.parser.integer(i + 1)) {
        return -1;
      }
      limit = x.parser.number;
      if (limit < 0) {
        x.reply.error("ERR The LIMIT argument must be >= 0.");
      }
      return limit < 0 ? -1 : i + 2;
    }
    if (adds && args.is(i, "NOMKSTREAM")) {
      onlyToThere = true;
      return i + 1;
    }
    if (!adds) {
      x.reply.error(Errors.SYNTAX);
      return -1;
    }
    return i;
  }

  private int threshold(Execution x, int i) {
    Args args = x.args;
    if (by != By.NOTHING) {
      x.reply.error(
          "ERR syntax error, MAXLEN and MINID options at the same time are not compatible");
      return -1;
    }
    by = args.is(i, "MAXLEN") ? By.LENGTH : By.ID;
    boolean marked = i + 2 < args.count() && (args.is(i + 1, "~") || args.is(i + 1, "="));
    isExact = !marked || args.is(i + 1, "=");
    int at = marked ? i + 2 : i + 1;
    if (by == By.ID) {
      least = StreamIds.parse(x, at, 0);
      return least == null ? -1 : at + 1;
    }
    if (!x.parser.integer(at)) {
      return -1;
    }
    lengthMax = x.parser.number;
    if (lengthMax < 0) {
      x.reply.error("ERR The MAXLEN argument must be >= 0.");
    }
    return lengthMax < 0 ? -1 : at + 1;
  }

  /** Whether the options go together; if not, the error is the reply. */
  boolean isSound(Execution x, boolean adds) {
    String error = null;
    if (limit >= 0 && by == By.NOTHING) {
      error = "ERR syntax error, LIMIT cannot be used without specifying a trimming strategy";
    } else if (!adds && by == By.NOTHING) {
      error = "ERR syntax error, XTRIM must be called with a trimming strategy";
    } else if (limit >= 0 && isExact) {
      error = "ERR syntax error, LIMIT cannot be used without the special ~ option";
    }
    if (error != null) {
      x.reply.error(error);
    }
    return error == null;
  }

  /** Behind the last option. */
  int end() {
    return end;
  }

  boolean onlyToThere() {
    return onlyToThere;
  }

  /** Removes what is too much; returns how many entries those were. */
  long apply(Streams stream) {
    if (by == By.NOTHING) {
      return 0;
    }
    long count = by == By.ID ? stream.countBefore(least) : Math.max(0, stream.length() - lengthMax);
    if (!isExact) {
      long most = limit < 0 ? usualLimit : limit == 0 ? Long.MAX_VALUE : limit;
      count = stream.wholeSteps(count, most);
    }
    stream.removeFirst(count);
    return count;
  }
}
