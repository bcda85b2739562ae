package io.pontoon.node.command.series;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.resp.Args;
import io.pontoon.common.series.Aggregate;
import io.pontoon.common.series.Aggregation;
import io.pontoon.common.series.DuplicatePolicy;
import io.pontoon.common.series.Links;
import io.pontoon.common.series.Rule;
import io.pontoon.common.series.Sample;
import io.pontoon.common.series.SeriesException;
import io.pontoon.common.series.SeriesNames;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.KeyspaceEvents;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Updates a series' compaction rules after one change of its samples, and collects what must change
 * in the rules' destination series. A destination changes only when a time bucket closes, or when a
 * closed bucket changes.
 */
@NullMarked
final class Compaction {
  // The kinds of changes to a destination. ENDED and CORRECTED carry a sample, and DELETED carries
  // a time range.
  private static final int ENDED = 0;
  private static final int CORRECTED = 1;
  private static final int DELETED = 2;

  /** The most bytes that one rule adds to a reply, excluding the name of its destination series. */
  private static final int REPLY_BYTES = 96;

  private static final int CHANGE_BYTES = 1 + 2 * Long.BYTES;

  private final Series series;
  private final Links links;
  private final Map<String, ByteWriter> changes = new LinkedHashMap<>();

  Compaction(Series series) {
    this.series = series;
    links = series.cell.links();
  }

  /** Returns the series' compaction; null if it has no rules. */
  static @Nullable Compaction ifAny(Series series) {
    Compaction rules = series.cell.hasLinks() ? new Compaction(series) : null;
    return rules != null && rules.hasRules() ? rules : null;
  }

  List<Rule> rules() {
    return links.rules;
  }

  boolean hasRules() {
    return !links.rules.isEmpty();
  }

  /**
   * Checks whether a sample at this time may change the destination series of a rule. If so, the
   * command is refused, because the destination may be in another group. A command that a router
   * has planned as a transaction is never refused.
   */
  void checkReach(Execution x, long time) {
    if (!x.script.isPlanned() && hasRules() && (series.isImporting() || !staysOpen(time))) {
      throw SeriesCall.followsLinks();
    }
  }

  /** Whether a sample at this time leaves the destination series of all rules unchanged. */
  boolean staysOpen(long time) {
    for (Rule rule : links.rules) {
      if (rule.open != rule.buckets.start(time) || rule.open != openBucket(rule)) {
        return false;
      }
    }
    return true;
  }

  long openBucket(Rule rule) {
    return series.count() == 0 ? Rule.NONE : rule.buckets.start(series.lastTime());
  }

  /** Counts the work of recomputing the buckets that contain this time. */
  void afford(Execution x, long time) {
    links.rules.forEach(rule -> afford(x, rule, time));
  }

  void afford(Execution x, Rule rule, long time) {
    int neighbors = rule.aggregate.type() == Aggregation.TWA ? 2 * Series.BLOCK_SAMPLES : 0;
    SeriesCall.afford(
        x, neighbors + series.scanBound(rule.buckets.start(time), rule.buckets.last(time)));
  }

  /** The most bytes that {@link #reply} writes. */
  long replyBound() {
    return links.rules.stream()
        .mapToLong(rule -> (long) REPLY_BYTES + rule.destination.length())
        .sum();
  }

  /**
   * The most reply bytes for this number of samples, each of which changes at most one bucket of a
   * rule.
   */
  long replyBound(int samples) {
    return replyBound() + (long) samples * CHANGE_BYTES * links.rules.size();
  }

  void appended(long time, double value) {
    for (Rule rule : links.rules) {
      long start = rule.buckets.start(time);
      if (start > rule.open) {
        if (rule.open != Rule.NONE && !rule.aggregate.isEmpty()) {
          double result =
              rule.aggregate.result(rule.buckets.end(rule.open), new Sample(time, value));
          new Sample(rule.open, result).write(change(rule, ENDED));
        }
        rule.aggregate.beginNext(start);
        rule.open = start;
      }
      rule.aggregate.add(time, value);
    }
  }

  /** Called when a sample was replaced, or was added before the newest one. */
  void changed(long time) {
    links.rules.forEach(rule -> changed(rule, time, null));
  }

  /**
   * Like {@link #changed(long)}, for one rule. {@code then} holds the {@link Surroundings} that the
   * bucket had when it changed. If {@code then} is null, the surroundings are read from the series
   * now.
   */
  void changed(Rule rule, long time, @Nullable Surroundings then) {
    if (time >= openBucket(rule)) {
      reopen(rule, then);
    } else {
      correct(rule, time, rule.aggregate.type().isCount(), then);
    }
  }

  /**
   * What a bucket's result depends on besides its own samples.
   *
   * @param retainedFrom the earliest time that the retention keeps
   * @param before for TWA, the last sample before the bucket
   * @param after for TWA, the first sample after it
   */
  record Surroundings(long retainedFrom, @Nullable Sample before, @Nullable Sample after) {}

  Surroundings surroundings(Rule rule, long time) {
    return new Surroundings(
        series.retainedFrom(),
        neighbor(rule, rule.buckets.start(time) - 1, true),
        neighbor(rule, rule.buckets.end(time), false));
  }

  /**
   * Rejects a deletion that begins in a bucket whose start is outside the retention. Such a bucket
   * may have lost samples, so its result cannot be recomputed.
   */
  void checkDeletion(long from) {
    if (links.rules.stream().anyMatch(rule -> rule.buckets.start(from) < series.retainedFrom())) {
      throw SeriesException.of(
          "When a series has compactions, deleting samples or compaction buckets beyond the series"
              + " retention period is not possible");
    }
  }

  /**
   * Called after samples were deleted. If the newest bucket has lost all its samples, the previous
   * bucket reopens and is removed from the destination series.
   */
  void deleted(long from, long to, long lastTimeBefore) {
    for (Rule rule : links.rules) {
      long wasOpen = rule.buckets.start(lastTimeBefore);
      long open = openBucket(rule);
      long first =
          open == Rule.NONE ? rule.buckets.start(from) : Math.min(open, rule.buckets.start(from));
      if (first < wasOpen) {
        ByteWriter range = change(rule, DELETED);
        range.putLong(first);
        range.putLong(to);
      }
      LongStream.of(from, to)
          .map(rule.buckets::start)
          .distinct()
          .filter(start -> start < open)
          .forEach(start -> correct(rule, start, false, null));
      if (to >= wasOpen) {
        reopen(rule, null);
      }
    }
  }

  private void reopen(Rule rule, @Nullable Surroundings then) {
    rule.open = openBucket(rule);
    compute(rule, series.lastTime(), rule.aggregate, then);
  }

  /**
   * Recomputes the bucket that contains this time, and records the result for the destination
   * series. An empty bucket is recorded only if {@code keepsEmpty} is set, so that a count can
   * become 0.
   */
  private void correct(Rule rule, long time, boolean keepsEmpty, @Nullable Surroundings then) {
    Aggregate aggregate = new Aggregate(rule.aggregate.type());
    compute(rule, time, aggregate, then);
    if (keepsEmpty || !aggregate.isEmpty()) {
      long end = rule.buckets.end(time);
      double result = aggregate.result(end, then == null ? neighbor(rule, end, false) : then.after);
      new Sample(rule.buckets.start(time), result).write(change(rule, CORRECTED));
    }
  }

  private void compute(Rule rule, long time, Aggregate aggregate, @Nullable Surroundings then) {
    long start = rule.buckets.start(time);
    aggregate.begin(start, then == null ? neighbor(rule, start - 1, true) : then.before);
    series.scanStored(
        Math.max(start, then == null ? series.retainedFrom() : then.retainedFrom),
        rule.buckets.last(time),
        false,
        (at, value) -> {
          aggregate.add(at, value);
          return true;
        });
  }

  private @Nullable Sample neighbor(Rule rule, long time, boolean isBefore) {
    return rule.aggregate.type() == Aggregation.TWA
        ? series.nearest(time, isBefore, _ -> true)
        : null;
  }

  private ByteWriter change(Rule rule, int kind) {
    ByteWriter out = changes.computeIfAbsent(rule.destination, _ -> new ByteWriter(CHANGE_BYTES));
    out.putByte(kind);
    return out;
  }

  /** Stores the rules. */
  void save() {
    series.cell.links(links);
  }

  /**
   * Runs {@code own}, which writes the reply for a sample. If a router has planned the command, the
   * sample's reply becomes the first item of an array. The other items are the changes that the
   * router must apply to the destination series.
   */
  void reply(Execution x, Runnable own) {
    assert x.script.isPlanned() || changes.isEmpty();
    if (x.script.isPlanned()) {
      x.reply.array(1 + 2 * changes.size());
    }
    own.run();
    changes.forEach((destination, its) -> {
      x.reply.bulk(destination);
      x.reply.bulk(its.toBytes());
    });
  }

  /** The internal command {@code series_compact destination source changes…}. */
  static void apply(Execution x) {
    Series destination = SeriesCall.existing(x);
    byte[] source = x.args.bytes(1);
    if (!SeriesNames.mayLink(source, x.args.bytes(0))
        || !SeriesNames.relative(source).equals(destination.cell.links().source)) {
      throw SeriesException.of("compaction rule does not exist");
    }
    List<Change> changes = changes(x.args);
    // Exceeding the limit fails the whole transaction, so the source series stays unchanged too.
    if (!x.mayLookAt(cost(destination, changes) / SeriesCall.SAMPLES_OF_ELEMENT)) {
      return;
    }
    boolean isVersion10 = x.settings().followsVersion10();
    if (isVersion10) {
      destination.bufferWrites();
    }
    int ended = 0;
    for (Change change : changes) {
      double value = Double.longBitsToDouble(change.operand);
      if (change.kind == DELETED) {
        destination.delete(change.time, change.operand);
      } else if (change.time >= destination.retainedFrom()
          && !(isVersion10 && change.kind == ENDED && destination.ignores(change.time, value))) {
        destination.put(change.time, value, DuplicatePolicy.LAST);
      }
      ended += change.kind == ENDED ? 1 : 0;
    }
    destination.save();
    x.changes.changed(0);
    KeyspaceEvents.ofInternalWrite(x, "ts.add:dest", ended);
    x.reply.ok();
  }

  /** {@code operand} is the bits of a value, or the end of a deleted range. */
  record Change(int kind, long time, long operand) {
    boolean isDeletion() {
      return kind == DELETED;
    }
  }

  static List<Change> changes(Args args) {
    List<Change> changes = new ArrayList<>();
    for (int i = 2; i < args.count(); i++) {
      for (ByteBuffer in = ByteBuffer.wrap(args.bytes(i)); in.remaining() > 2 * Long.BYTES; ) {
        changes.add(new Change(in.get(), in.getLong(), in.getLong()));
      }
    }
    return changes;
  }

  /** The cost of applying the changes, in samples read. */
  private static long cost(Series destination, List<Change> changes) {
    long cost = 0;
    long newest = destination.lastTime();
    for (Change change : changes) {
      if (change.kind == DELETED) {
        cost += destination.deletionCost(change.time, change.operand);
      } else {
        cost += change.time < newest ? destination.rewriteCost() : SeriesCall.SAMPLES_OF_ELEMENT;
        newest = Math.max(newest, change.time);
      }
    }
    return cost;
  }
}
