package io.pontoon.router.scatter;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.resp.Args;
import org.jspecify.annotations.NullMarked;

/** Recognizes FLUSHALL and FLUSHDB, which are too costly to learn their reply by a trial. */
@NullMarked
public final class FlushSyntax {
  private FlushSyntax() {}

  public static boolean isFlush(CommandSpec spec) {
    return spec.isOfAllKeys() && spec.isWrite() && spec.across() != Across.SWAP;
  }

  /** Whether a flush with these arguments succeeds; otherwise its reply is a syntax error. */
  public static boolean isValid(Args args) {
    return args.count() == 0 || (args.count() == 1 && (args.is(0, "ASYNC") || args.is(0, "SYNC")));
  }
}
