package io.pontoon.router.transaction.plan;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.scatter.StreamParts;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Checks that each stream of an XREADGROUP over several groups has the consumer group, before any
 * stream is read. A plan cannot undo the calls of the other groups when one has failed.
 */
@NullMarked
final class StreamProbes {
  private static final byte[] FIRST = "-".getBytes(US_ASCII);
  private static final byte[] LAST = "+".getBytes(US_ASCII);
  private static final byte[] NONE = "0".getBytes(US_ASCII);

  /**
   * The most nested probes on one call stack. A probe that needs no trial is answered
   * synchronously, so the next probe recurses.
   */
  private static final int DEPTH = 32;

  private final Planner planner;
  private final CommandSpec probe;
  private final CommandSpec spec;
  private final int flags;
  private final Args args;

  StreamProbes(Planner planner, CommandTable table, CommandSpec spec, int flags, Args args) {
    this.planner = planner;
    this.probe = table.find("xpending");
    this.spec = spec;
    this.flags = flags;
    this.args = args;
  }

  /** Runs {@code passed}, or gives {@code failed} the error of the first stream that has one. */
  void run(Runnable passed, Consumer<byte[]> failed) {
    if (StreamParts.consumerGroup(args) < 0) {
      passed.run(); // A syntax error, which every group will report itself.
    } else {
      run(StreamParts.byStream(spec, args), 0, passed, failed);
    }
  }

  private void run(List<Args> reads, int next, Runnable passed, Consumer<byte[]> failed) {
    if (planner.isOver()) {
      return;
    } else if (next == reads.size()) {
      passed.run();
      return;
    }
    Args read = reads.get(next);
    byte[] stream = read.bytes(read.count() - 2);
    byte[] group = args.bytes(StreamParts.consumerGroup(args));
    planner.call(
        probe,
        flags,
        Args.of(List.of(stream, group, FIRST, LAST, NONE)),
        true,
        reply -> {
          if (ReplyScan.isError(reply, 0)) {
            planner.call(spec, flags, read, true, failed);
          } else if (next % DEPTH == DEPTH - 1) {
            planner.later(() -> run(reads, next + 1, passed, failed));
          } else {
            run(reads, next + 1, passed, failed);
          }
        });
  }
}
