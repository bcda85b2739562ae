package io.pontoon.router.script;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.script.Invocation;
import io.pontoon.router.cluster.reply.LargeLimits;
import io.pontoon.router.scatter.TransactionParts;
import org.jspecify.annotations.NullMarked;

/** Estimates the heap that a router needs to plan one call of a script, beside its Lua memory. */
@NullMarked
final class CallHeap {
  /** A smaller call is covered by the heap that is set aside for each running script. */
  private static final int UNCOUNTED_MAX = 1 << 20;

  /** A call is copied into the plan, and into the parts for its trial and its execution. */
  private static final int COPIES = 3;

  /** A call with several keys is also split by group, and its parts are sent at the same time. */
  private static final int COPIES_IF_SPLIT = 4;

  /** A key is also copied into the sets of keys, and a part names it a second time. */
  private static final int FURTHER_KEY_COPIES = 6;

  /** The keys of a call that fetches values are in that request and in the evaluation too. */
  private static final int KEY_COPIES_IF_FETCHED = 11;

  private CallHeap() {}

  /**
   * The heap for this call; 0 if the call is small.
   *
   * @param isRenamed whether the call is copied to give its keys the names that nodes know
   */
  static long of(CommandSpec spec, Args args, boolean isRenamed) {
    long bytes = CommandCodec.sizeBound(args);
    if (bytes <= UNCOUNTED_MAX) {
      return 0;
    }
    int keys = 0;
    long keyBytes = 0;
    KeyCursor cursor = new KeyCursor();
    for (cursor.reset(spec, args); cursor.next(); keys++) {
      keyBytes += args.length(cursor.index());
    }
    int copies = (keys > 1 ? COPIES_IF_SPLIT : COPIES) + (isRenamed ? 1 : 0);
    boolean mayFetch = keys > 1 && !TransactionParts.isSplitByKey(spec);
    return bytes * copies + keyBytes * (mayFetch ? KEY_COPIES_IF_FETCHED : FURTHER_KEY_COPIES);
  }

  /** The heap that was reserved for the client's command when it arrived, if it is large. */
  static long reservedFor(Invocation invocation) {
    return (long) LargeLimits.COPIES * invocation.bytes();
  }

  /** The part of that heap which calls may use. The command and its Lua arguments need the rest. */
  static long spareOf(long reserved) {
    return reserved / LargeLimits.COPIES;
  }
}
