package io.pontoon.node.command.stream;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.stream.StreamReferences.Policy;
import io.pontoon.node.store.Streams;
import io.pontoon.node.store.encoding.StreamId;
import io.pontoon.node.store.encoding.StreamNodes;
import java.util.ArrayList;
import java.util.List;

/** The options of XADD and XTRIM: which entries a stream is to lose from its beginning. */
final class StreamTrim {
  /** How many of Redis's nodes a command removes that need not be exact and names no limit. */
  private static final long LIMIT_NODES = 100;

  private final int nodeEntries;

  /** Whether a node is limited by its bytes too. */
  private final boolean countsBytes;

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
  private boolean isReplay;

  // Null when not given.
  private Policy policy;
  private StreamIdempotence message;

  private StreamTrim(int nodeEntries, boolean countsBytes) {
    this.countsBytes = countsBytes;
    this.nodeEntries = nodeEntries;
  }

  /**
   * Reads options from argument 1 on; null when the error is the reply. {@code adds}: an id ends
   * them, and there may be others.
   */
  static StreamTrim parse(Execution x, boolean adds) {
    StreamTrim trim =
        new StreamTrim(x.keyspace.encodings().streamNodeEntries(), x.settings().followsVersion11());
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
    int next = x.acceptsNewOptions() ? newOption(x, i, adds) : i;
    if (next == i && !adds) {
      x.reply.error(Errors.SYNTAX);
      return -1;
    }
    return next;
  }

  /** As {@link #option}, for those of Redis 8. */
  private int newOption(Execution x, int i, boolean adds) {
    if (policy == null && Policy.at(x.args, i) != null) {
      policy = Policy.at(x.args, i);
      return i + 1;
    }
    if (adds && x.args.is(i, "REPLAY")) {
      isReplay = true;
      return i + 1;
    }
    int length = adds ? StreamIdempotence.optionLength(x.args, i) : 0;
    if (length == 0) {
      return i;
    }
    if (message != null) {
      x.reply.error("ERR syntax error, IDMP/IDMPAUTO specified multiple times");
      return -1;
    }
    message = StreamIdempotence.parse(x, i);
    return message == null ? -1 : i + length;
  }

  /** The option IDMP or IDMPAUTO; null when there is none. */
  StreamIdempotence message() {
    return message;
  }

  /** Whether an import repeats another server's XADD, which had IDMP and has chosen the id. */
  boolean isReplay() {
    return isReplay;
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
    long most =
        isExact || limit == 0 ? Long.MAX_VALUE : limit < 0 ? LIMIT_NODES * nodeEntries : limit;
    if (policy != null && policy != Policy.KEEPREF) {
      return removeOneByOne(stream, most);
    }
    long count = by == By.ID ? stream.countBefore(least) : Math.max(0, stream.length() - lengthMax);
    if (!isExact) {
      count = countsBytes ? stream.wholeNodes(count, most) : stream.wholeSteps(count, most);
    }
    stream.removeFirst(count);
    return count;
  }

  /**
   * Trims under DELREF or ACKED. Like Redis it goes node by node, and stops after the first node
   * that MAXLEN would not remove whole, even if entries of it had to stay.
   */
  private long removeOneByOne(Streams stream, long most) {
    StreamReferences references = new StreamReferences(stream, policy);
    StreamId last = references.lastDeletable();
    long before = stream.length();
    long size = nodeEntries - Long.remainderUnsigned(stream.added() - before, nodeEntries);
    StreamId from = StreamId.MIN;
    boolean more = true;
    while (more && (by == By.ID || stream.length() > lengthMax)) {
      List<StreamId> node =
          countsBytes ? nodeAt(stream, from, nodeEntries - size) : ids(stream, from, size);
      if (node.isEmpty() || before - stream.length() + node.size() > most) {
        break;
      }
      more = by == By.ID || stream.length() - node.size() >= lengthMax;
      for (StreamId id : node) {
        if (id.isAfter(last) || (by == By.ID ? !least.isAfter(id) : stream.length() <= lengthMax)) {
          return before - stream.length();
        }
        if (references.release(id)) {
          stream.remove(id);
        }
      }
      from = node.getLast().next();
      more &= !from.isZero();
      size = nodeEntries;
    }
    return before - stream.length();
  }

  /** The entries of the node that begins at {@code from}, of which so many are already gone. */
  private static List<StreamId> nodeAt(Streams stream, StreamId from, long removed) {
    StreamNodes nodes = stream.nodes(removed);
    List<StreamId> ids = new ArrayList<>();
    stream.visit(from, StreamId.MAX, entry -> !nodes.add(entry) && ids.add(entry.id()));
    return ids;
  }

  private static List<StreamId> ids(Streams stream, StreamId from, long count) {
    List<StreamId> ids = new ArrayList<>();
    stream.visit(from, StreamId.MAX, entry -> ids.add(entry.id()) && ids.size() < count);
    return ids;
  }
}
