package io.pontoon.node.command.series;

import io.pontoon.common.series.DuplicatePolicy;
import io.pontoon.common.series.SampleRun;
import io.pontoon.common.series.SeriesArguments;
import io.pontoon.common.series.SeriesException;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.KeyspaceEvents;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One TS.MADD or {@link SampleRun}. It adds the samples series by series, each in a {@link
 * SeriesBatch}, and then replies in the order of its arguments. The changes to a series' compaction
 * destinations are returned with the reply of its last sample.
 */
@NullMarked
final class ManySamples {
  private static final int END = -1;

  /** The samples of one key, as a linked list through {@link #next}. */
  private static final class Chain {
    final int first;
    int last;
    int count;
    @Nullable Compaction rules;

    Chain(int first) {
      this.first = first;
      last = first;
    }
  }

  private final Execution x;
  private final SeriesArguments words;
  private final int step;

  // These arrays are indexed by sample.
  private final Chain[] chains;
  private final int[] next;
  private final long[] replies;
  private final boolean[] isStored;
  private final @Nullable String[] errors;

  private ManySamples(Execution x, SeriesArguments words, int step) {
    this.x = x;
    this.words = words;
    this.step = step;
    int count = words.count() / step;
    chains = new Chain[count];
    next = new int[count];
    replies = new long[count];
    isStored = new boolean[count];
    errors = new String[count];
  }

  /** The internal command {@code series_add}. */
  static void addRun(Execution x) {
    SeriesArguments words = SeriesCall.words(x);
    if (words.count() % SampleRun.STEP != 0) {
      throw words.wrongArity();
    }
    for (int key = 0; key < words.count(); key += SampleRun.STEP) {
      DuplicatePolicy.ofCode(words.number(key + 3)); // an invalid code rejects the entire command
    }
    add(x, words, SampleRun.STEP);
  }

  private boolean isRun() {
    return step == SampleRun.STEP;
  }

  /** Each sample has {@code step} arguments, which begin with a key, a time and a value. */
  static void add(Execution x, SeriesArguments words, int step) {
    ManySamples command = new ManySamples(x, words, step);
    Collection<Chain> byKey = command.chain();
    // Checks that can reject the entire command must run before its first sample.
    long replyBytes = 0;
    for (Chain chain : byKey) {
      replyBytes += command.check(chain);
    }
    SeriesCall.reserve(x, replyBytes);
    byKey.forEach(command::add);
    command.reply();
  }

  private Collection<Chain> chain() {
    Map<ByteBuffer, Chain> byKey = new LinkedHashMap<>();
    for (int i = 0; i < chains.length; i++) {
      ByteBuffer key =
          ByteBuffer.wrap(x.args.array(), x.args.offset(i * step), x.args.length(i * step));
      Chain chain = byKey.get(key);
      if (chain == null) {
        chain = new Chain(i);
        byKey.put(key, chain);
      }
      next[chain.last] = i;
      next[i] = END;
      chain.last = i;
      chain.count++;
      chains[i] = chain;
    }
    return byKey.values();
  }

  /**
   * Runs the checks for one series that can reject the entire command. Returns the most bytes that
   * the replies of its samples take.
   */
  private long check(Chain chain) {
    long replyBytes = (long) chain.count * SeriesWrites.SAMPLE_REPLY_BYTES;
    long entry = x.find(chain.first * step);
    if (isRun() && SeriesWrites.open(x, entry).cell.links().source != null) {
      throw SeriesException.of("the key is the destination of a rule");
    } else if (!SeriesType.hasLinks(x, entry)) {
      return replyBytes;
    }
    Series series = SeriesCall.open(x, entry);
    Compaction rules = new Compaction(series);
    for (int i = chain.first; i != END; i = next[i]) {
      rules.checkReach(x, SeriesWrites.uncheckedTime(x, words, i * step + 1));
    }
    SeriesCall.afford(x, rules.replyBound() + (long) chain.count * rules.rules().size());
    return replyBytes + (x.script.isPlanned() ? rules.replyBound(chain.count) : 0);
  }

  private void add(Chain chain) {
    long entry = x.use(chain.first * step);
    Series series = null;
    SeriesBatch batch = null;
    for (int i = chain.first; i != END; i = next[i]) {
      try {
        double value = words.value(i * step + 2);
        long time = SeriesWrites.time(x, words, i * step + 1);
        if (series == null) {
          series = SeriesWrites.open(x, entry);
          chain.rules = Compaction.ifAny(series);
        }
        if (chain.count == 1 && SeriesWrites.mayOmit(x, i * step, series, chain.rules, time)) {
          isStored[i] = SeriesWrites.accepts(series, time, value, policy(i, series));
        } else {
          batch = batch == null ? new SeriesBatch(x, series, chain.rules) : batch;
          isStored[i] = batch.put(time, value, policy(i, series));
        }
        replies[i] = isStored[i] ? time : series.lastTime();
      } catch (SeriesException refused) {
        errors[i] = refused.reply();
      }
    }
    if (batch != null) {
      batch.save();
    }
  }

  private DuplicatePolicy policy(int sample, Series series) {
    DuplicatePolicy given =
        isRun() ? DuplicatePolicy.ofCode(words.number(sample * step + 3)) : DuplicatePolicy.NONE;
    return given == DuplicatePolicy.NONE ? series.options.policy() : given;
  }

  private void reply() {
    x.reply.array(chains.length);
    for (int i = 0; i < chains.length; i++) {
      int sample = i;
      Compaction rules = chains[i].last == i ? chains[i].rules : null;
      if (rules == null) {
        reply(sample);
      } else {
        rules.reply(x, () -> reply(sample));
      }
      if (isStored[i]) {
        x.changes.changed(i * step);
      } else if (errors[i] != null && !isRun()) {
        x.changes.event("ts.add", i * step); // as in Redis, even if refused
      }
      if (isRun()) {
        KeyspaceEvents.ofInternalWrite(x, i * step, "ts.add", isStored[i] ? 1 : 0);
      }
    }
  }

  private void reply(int sample) {
    String error = errors[sample];
    if (error == null) {
      x.reply.integer(replies[sample]);
    } else {
      x.reply.error(error);
    }
  }
}
