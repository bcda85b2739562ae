package io.pontoon.ops.mirror.follow;

import io.pontoon.common.resp.DoubleText;
import io.pontoon.common.series.Sample;
import io.pontoon.common.series.SeriesOptions;
import io.pontoon.node.command.series.StoredSeries;
import io.pontoon.ops.transfer.key.Words;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * Sends the stored samples at the times that a call has written, oldest first. Each gets the
 * duplicate policy under which neither the series' own policy nor its IGNORE changes it.
 */
@NullMarked
final class SampleRule implements CallRules.Rule {
  private static final Sample NONE = new Sample(-1, Double.NaN);

  private final RecordedCall call;
  private final SeriesOptions options;
  private final Sample lastBefore;

  /** Whether the call has deleted the newest sample. */
  private boolean deletesLast;

  SampleRule(RecordedCall call) {
    this.call = call;
    StoredSeries series = series();
    options = series.options();
    lastBefore = last(series);
  }

  private StoredSeries series() {
    return new StoredSeries(call.x.keyspace, call.entry());
  }

  private static Sample last(StoredSeries series) {
    Sample last = series.last();
    return last == null ? NONE : last;
  }

  @Override
  public boolean send() {
    StoredSeries series = series();
    long lastTime = last(series).time();
    NavigableSet<Long> times = new TreeSet<>();
    switch (call.name()) {
      case "ts.del" -> {
        call.sendUnchanged();
        deletesLast = lastTime != lastBefore.time();
      }
      case "ts.incrby", "ts.decrby" -> times.add(lastTime);
      case "series_compact" -> StoredSeries.visitCompaction(call.x.args, times::add, this::delete);
      default -> StoredSeries.visitTimes(call.x, call.keyIndexes(), times::add);
    }
    // The retention would then cover older samples again, of which each server has kept others.
    if (deletesLast) {
      return false;
    }
    Long firstNew = times.higher(lastBefore.time());
    return times.headSet(lastBefore.time(), true).stream()
            .allMatch(time -> series.scan(time, time, this::add))
        && (firstNew == null || series.scan(firstNew, Long.MAX_VALUE, this::add));
  }

  private void delete(long from, long to) {
    call.send("TS.DEL", call.key(), from, to);
    deletesLast |= to >= lastBefore.time();
  }

  /** Returns false if no TS.ADD stores this sample. */
  private boolean add(long time, double value) {
    if (time == lastBefore.time() && Double.compare(value, lastBefore.value()) == 0) {
      return true;
    }
    List<byte[]> words = Words.of("TS.ADD", call.key(), time, DoubleText.of(value));
    if (time <= lastBefore.time()) {
      words.addAll(Words.of("ON_DUPLICATE", "LAST"));
    } else if (options.ignoredTime() > 0) {
      words.addAll(Words.of("ON_DUPLICATE", "FIRST")); // IGNORE applies only under LAST.
    }
    call.sendWords(words);
    boolean isIgnored =
        time == lastBefore.time() && Math.abs(value - lastBefore.value()) <= options.ignoredValue();
    return !isIgnored && !Double.isInfinite(value);
  }
}
