package io.pontoon.node.command.series;

import static io.pontoon.node.store.Keyspace.ABSENT;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.rdb.RdbException;
import io.pontoon.common.resp.Args;
import io.pontoon.common.series.Links;
import io.pontoon.common.series.SeriesArguments;
import io.pontoon.common.series.SeriesException;
import io.pontoon.common.series.SeriesOptions;
import io.pontoon.common.series.SeriesReplies;
import io.pontoon.node.command.CommandFunction;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Work;
import io.pontoon.node.store.index.ValueType;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Helpers for the handlers of TS commands, which reject a command by throwing {@link
 * SeriesException}.
 */
@NullMarked
final class SeriesCall {
  /** Reading this many samples takes about as long as looking up one element of a collection. */
  static final int SAMPLES_OF_ELEMENT = 32;

  /** The number of bytes that cost as much to copy as one sample does to read. */
  static final int BYTES_OF_SAMPLE = 16;

  private SeriesCall() {}

  static CommandFunction guarded(CommandFunction handler) {
    return x -> {
      try {
        handler.run(x);
      } catch (SeriesException refused) {
        if (!refused.reply().isEmpty()) {
          x.result.fail(refused.reply());
        }
      }
    };
  }

  /**
   * Like {@link #guarded}, for an internal command. The handler must decode all its arguments
   * before it changes anything. The wrapper also adds the handler's work to the log entry's budget,
   * which happens automatically only for client commands.
   */
  static CommandFunction internal(CommandFunction handler) {
    CommandFunction guarded = guarded(handler);
    return x -> {
      long spent = x.keyspace.effort().spent();
      long lookedAt = x.lookedAt();
      try {
        guarded.run(x);
        if (x.spec().hasKeys()) {
          x.work()
              .addExcess(x.keyspace.effort().spent() - spent + Work.of(0, x.lookedAt() - lookedAt));
        }
      } catch (IllegalArgumentException | RdbException damaged) {
        x.result.fail("ERR damaged arguments");
      }
    };
  }

  /**
   * Extracts the client's command from the internal command that wraps it. The internal command's
   * arguments are the client's arguments, then the client's command name, then {@code moreWords}
   * further words.
   */
  static SeriesArguments held(Execution x, int moreWords, int keys) {
    int count = x.args.count() - 1 - moreWords;
    CommandSpec spec = CommandTable.standard().find(x.args.text(count));
    if (spec == null || !spec.accepts(count)) {
      throw new IllegalArgumentException("no such command");
    }
    Args args = new Args();
    args.reset(x.args.array());
    IntStream.range(0, count).forEach(i -> args.add(x.args.offset(i), x.args.length(i)));
    return new SeriesArguments(spec, args, keys);
  }

  static SeriesArguments words(Execution x) {
    return new SeriesArguments(x.spec(), x.args, 1);
  }

  /** The series in argument 0, which must exist. */
  static Series existing(Execution x) {
    long entry = x.use(0);
    if (entry == ABSENT) {
      throw SeriesException.of("the key does not exist");
    }
    return open(x, entry);
  }

  static Series open(Execution x, long entry) {
    if (!isSeries(x, entry)) {
      throw new SeriesException("ERR " + Errors.WRONG_TYPE);
    }
    return new Series(x.keyspace, entry, x.seed);
  }

  static boolean isSeries(Execution x, long entry) {
    return entry != ABSENT && x.keyspace.type(entry) == ValueType.TIME_SERIES;
  }

  /** Creates the series in argument 0, which must then be saved. */
  static Series create(Execution x, SeriesOptions options, byte[] labels, Links links) {
    Series series = open(x, SeriesCell.create(x.keyspace, x.args.bytes(0), labels, links.encode()));
    series.options = options;
    return series;
  }

  /**
   * Returns the refusal for a command that needs another series. The router then executes the
   * command as a {@link io.pontoon.common.series.LinkedCall}.
   */
  static SeriesException followsLinks() {
    return new SeriesException(Signal.NeedsOtherKeys.ERROR);
  }

  /**
   * Counts samples that the command reads, and rejects the command once it exceeds the limit on the
   * elements that one command may examine.
   */
  static void afford(Execution x, long samples) {
    long elements = Math.ceilDiv(samples, SAMPLES_OF_ELEMENT);
    long left = x.limits.elementsMax() - x.lookedAt();
    if (elements > left) {
      // Exhaust the budget, so that the later samples of a TS.MADD fail without doing any work.
      x.lookedAt(Math.max(x.lookedAt(), x.limits.elementsMax()));
      throw SeriesException.of(
          "the command has to read too many samples; use a shorter range, fewer series or a smaller"
              + " batch");
    }
    x.mayLookAt(elements);
  }

  /** Writes a sample, or a bucket with the values of its aggregations. */
  static void row(Execution x, long time, double... values) {
    SeriesReplies.row(x.reply, x.settings().followsVersion10(), time, values);
  }

  /** Refuses the command unless its reply may grow by {@code bytes}. */
  static void reserve(Execution x, long bytes) {
    if (!x.result.fits(bytes)) {
      throw new SeriesException(""); // The error reply has already been written.
    }
  }
}
