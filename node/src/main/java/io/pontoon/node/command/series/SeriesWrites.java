package io.pontoon.node.command.series;

import static io.pontoon.node.store.Keyspace.ABSENT;

import io.pontoon.common.series.DuplicatePolicy;
import io.pontoon.common.series.Links;
import io.pontoon.common.series.RangeQuery;
import io.pontoon.common.series.Sample;
import io.pontoon.common.series.SeriesArguments;
import io.pontoon.common.series.SeriesException;
import io.pontoon.common.series.SeriesOptions;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.KeyspaceEvents;
import io.pontoon.node.command.type.DataType;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The TS commands that change a series. */
@NullMarked
final class SeriesWrites {
  /**
   * The maximum size in bytes of the reply to one sample of TS.MADD. The longest reply is an error.
   */
  static final int SAMPLE_REPLY_BYTES = 180;

  private SeriesWrites() {}

  static void create(Execution x) {
    SeriesArguments words = SeriesCall.words(x);
    byte[] labels = SeriesOptions.labels(words);
    SeriesOptions options = newOptions(x, words);
    if (x.find(0) != ABSENT) {
      throw SeriesException.of("key already exists");
    }
    SeriesCall.create(x, options, labels, new Links()).save();
    x.changes.changed(0);
    x.reply.ok();
  }

  static void alter(Execution x) {
    SeriesArguments words = SeriesCall.words(x);
    byte[] labels = SeriesOptions.labels(words);
    Series series = SeriesCall.existing(x);
    series.options = series.options.with(words, false);
    series.save();
    if (words.find("LABELS") >= 0) {
      series.cell.labels(labels);
    }
    x.changes.changed(0);
    x.reply.ok();
  }

  static void add(Execution x) {
    SeriesArguments words = SeriesCall.words(x);
    double value = words.value(2);
    long time = time(x, words, 1);
    long entry = x.use(0);
    Series series = entry == ABSENT ? created(x, words) : open(x, entry);
    DuplicatePolicy own = series.options.policy();
    put(
        x,
        0,
        series,
        time,
        value,
        entry == ABSENT ? own : DuplicatePolicy.parse(words, "ON_DUPLICATE", own));
  }

  /**
   * Executes TS.MADD. Each sample has its own reply, and an invalid sample does not stop the
   * others.
   */
  static void addMany(Execution x) {
    SeriesArguments words = SeriesCall.words(x);
    if (words.count() % 3 != 0) {
      throw words.wrongArity();
    }
    if (x.settings().followsVersion10()) {
      ManySamples.add(x, words, 3);
    } else {
      addOneByOne(x, words);
    }
  }

  /**
   * Executes TS.MADD for log entries before cluster version 10, in which each sample is added and
   * charged separately.
   */
  private static void addOneByOne(Execution x, SeriesArguments words) {
    checkMany(x, words);
    x.reply.array(words.count() / 3);
    for (int key = 0; key < words.count(); key += 3) {
      try {
        double value = words.value(key + 2);
        long time = time(x, words, key + 1);
        Series series = open(x, x.use(key));
        put(x, key, series, time, value, series.options.policy());
      } catch (SeriesException refused) {
        x.reply.error(refused.reply());
        x.changes.event("ts.add", key); // Redis also sends an event for a rejected sample.
      }
    }
  }

  /** Runs the checks that can reject the entire TS.MADD, before its first sample is added. */
  private static void checkMany(Execution x, SeriesArguments words) {
    long replyBytes = 0;
    for (int key = 0; key < words.count(); key += 3) {
      long entry = x.find(key);
      replyBytes += SAMPLE_REPLY_BYTES;
      if (SeriesType.hasLinks(x, entry)) {
        long time = uncheckedTime(x, words, key + 1);
        Series series = open(x, entry);
        Compaction rules = rules(x, series, time);
        long bound = rules == null ? 0 : rules.replyBound();
        SeriesCall.afford(x, bound + series.cell.linksLength() / SeriesCall.BYTES_OF_SAMPLE);
        replyBytes += x.script.isPlanned() ? bound : 0;
      }
    }
    SeriesCall.reserve(x, replyBytes);
  }

  static void increment(Execution x, int sign) {
    SeriesArguments words = SeriesCall.words(x);
    long entry = x.use(0);
    Series existing = entry == ABSENT ? null : SeriesCall.open(x, entry);
    double step = words.decimal(1, "invalid increase/decrease value");
    int at = words.find("TIMESTAMP");
    long time = at < 0 ? now(x) : time(x, words, at + 1);
    Series series = existing == null ? created(x, words) : existing;
    if (time < series.lastTime()) {
      throw new SeriesException(
          "TSDB: timestamp must be equal to or higher than the maximum existing timestamp");
    } else if (Double.isNaN(series.lastValue())) {
      throw SeriesException.of("cannot increment/decrement NaN value");
    }
    put(x, 0, series, time, series.lastValue() + sign * step, DuplicatePolicy.LAST);
  }

  static void delete(Execution x) {
    RangeQuery range = new RangeQuery(SeriesCall.words(x));
    Series series = SeriesCall.existing(x);
    Compaction rules = new Compaction(series);
    if (rules.hasRules() && !x.script.isPlanned()) {
      throw SeriesCall.followsLinks();
    }
    rules.checkDeletion(range.from);
    Sample before = rules.hasRules() ? series.nearest(range.from - 1, true, _ -> true) : null;
    long lastTime = series.lastTime();
    rules.afford(x, before == null ? range.from : before.time());
    rules.afford(x, range.from);
    rules.afford(x, Math.min(range.to, lastTime));
    SeriesCall.afford(x, series.deletionCost(range.from, range.to));
    long deleted = series.delete(range.from, range.to);
    if (range.from <= range.to) {
      rules.deleted(range.from, range.to, lastTime);
    }
    finish(x, 0, series, rules.hasRules() ? rules : null, deleted);
  }

  /** The internal command {@code series_relink key links event}. */
  static void relink(Execution x) {
    SeriesCell cell = SeriesCall.existing(x).cell;
    Links links = Links.decode(x.args.bytes(1));
    if (!x.isDiscarded(0)) {
      cell.links(links);
    }
    x.changes.changed(0);
    KeyspaceEvents.ofInternalWrite(x, x.args.text(2), x.args.length(2) == 0 ? 0 : 1);
    x.reply.ok();
  }

  private static void put(
      Execution x, int key, Series series, long time, double value, DuplicatePolicy policy) {
    if (!accepts(series, time, value, policy)) {
      x.reply.integer(series.lastTime());
      return;
    }
    Compaction rules = rules(x, series, time);
    if (mayOmit(x, key, series, rules, time)) {
      reply(x, key, rules, time);
      return;
    }
    boolean isNewest = series.isNewest(time);
    if (time < series.lastTime()) {
      SeriesCall.afford(x, series.rewriteCost());
    }
    if (rules != null && !isNewest) {
      SeriesCall.afford(x, 1);
      rules.afford(x, time);
    }
    series.put(time, value, policy);
    if (rules != null && isNewest) {
      rules.appended(time, value);
    } else if (rules != null) {
      rules.changed(time);
    }
    finish(x, key, series, rules, time);
  }

  /**
   * Whether a trial need not store this sample, because storing it can neither fail nor change any
   * reply.
   */
  static boolean mayOmit(
      Execution x, int key, Series series, @Nullable Compaction rules, long time) {
    return series.extendsTail(time)
        && x.isDiscarded(key)
        && (rules == null || rules.staysOpen(time));
  }

  /** Throws for a sample outside the retention, and returns false for one that IGNORE drops. */
  static boolean accepts(Series series, long time, double value, DuplicatePolicy policy) {
    if (time < series.retainedFrom()) {
      throw SeriesException.of("Timestamp is older than retention");
    }
    return policy != DuplicatePolicy.LAST || !series.ignores(time, value);
  }

  private static void finish(
      Execution x, int key, Series series, @Nullable Compaction rules, long reply) {
    series.save();
    if (rules != null) {
      rules.save();
    }
    reply(x, key, rules, reply);
  }

  private static void reply(Execution x, int key, @Nullable Compaction rules, long reply) {
    if (rules == null) {
      x.reply.integer(reply);
    } else {
      rules.reply(x, () -> x.reply.integer(reply));
    }
    x.changes.changed(key);
  }

  /**
   * The compaction rules that a sample at this time affects; null if there are none. May refuse the
   * command; see {@link Compaction#checkReach}.
   */
  private static @Nullable Compaction rules(Execution x, Series series, long time) {
    Compaction rules = Compaction.ifAny(series);
    if (rules == null) {
      return null;
    }
    rules.checkReach(x, time);
    return series.isImported(time) ? null : rules;
  }

  /**
   * Whether writing to the series that argument {@code key} names will certainly leave the
   * destination series of all its compaction rules unchanged.
   */
  static boolean staysInSeries(
      Series series, SeriesArguments words, int key, DataType.Period applied) {
    Compaction rules = Compaction.ifAny(series);
    if (rules == null) {
      return true;
    }
    boolean isNow;
    int at;
    switch (words.spec().name()) {
      case "ts.add", "ts.madd" -> {
        at = key + 1;
        isNow = words.is(at, "*");
      }
      case "ts.incrby", "ts.decrby" -> {
        at = words.find("TIMESTAMP") + 1;
        isNow = at == 0 || words.is(at, "*");
      }
      default -> {
        return false;
      }
    }
    long from = Math.max(0, isNow ? applied.from() : words.number(at));
    return !series.isImporting()
        && rules.staysOpen(from)
        && (!isNow || rules.staysOpen(Math.max(from, applied.until())));
  }

  private static Series created(Execution x, SeriesArguments words) {
    byte[] labels = SeriesOptions.labels(words);
    return SeriesCall.create(x, newOptions(x, words), labels, new Links());
  }

  private static SeriesOptions newOptions(Execution x, SeriesArguments words) {
    return SeriesOptions.defaults(x.settings().current()).with(words, true);
  }

  static Series open(Execution x, long entry) {
    if (!SeriesCall.isSeries(x, entry)) {
      throw SeriesException.of("the key is not a TSDB key");
    }
    return SeriesCall.open(x, entry);
  }

  static long time(Execution x, SeriesArguments words, int at) {
    long time = words.is(at, "*") ? now(x) : words.integer(at, "invalid timestamp");
    if (time < 0) {
      throw SeriesException.of("invalid timestamp, must be a nonnegative integer");
    }
    return time;
  }

  /** Like {@link #time}, but an invalid argument counts as 0. */
  static long uncheckedTime(Execution x, SeriesArguments words, int at) {
    return words.is(at, "*") ? now(x) : Math.max(0, words.number(at));
  }

  private static long now(Execution x) {
    return Math.max(0, x.toUnix(x.now));
  }
}
