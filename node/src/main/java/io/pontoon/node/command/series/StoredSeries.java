package io.pontoon.node.command.series;

import io.pontoon.common.resp.Args;
import io.pontoon.common.series.Sample;
import io.pontoon.common.series.SampleSink;
import io.pontoon.common.series.SeriesOptions;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.Keyspace;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Lets other packages read a series. It is valid until the keyspace changes. */
@NullMarked
public final class StoredSeries {
  private final Series series;

  public StoredSeries(Keyspace keyspace, long entry) {
    series = new Series(keyspace, entry, 0);
  }

  /** The times of the samples that follow these key arguments, as in TS.MADD. */
  public static void visitTimes(Execution x, List<Integer> keys, LongConsumer times) {
    keys.forEach(key -> times.accept(SeriesWrites.uncheckedTime(x, SeriesCall.words(x), key + 1)));
  }

  /** Visits the times that {@code series_compact} writes, and the ranges that it deletes. */
  public static void visitCompaction(
      Args args, LongConsumer written, BiConsumer<Long, Long> deleted) {
    for (Compaction.Change change : Compaction.changes(args)) {
      if (change.isDeletion()) {
        deleted.accept(change.time(), change.operand());
      } else {
        written.accept(change.time());
      }
    }
  }

  public SeriesOptions options() {
    return series.options;
  }

  /** The newest sample; null if there is none. */
  public @Nullable Sample last() {
    return series.count() == 0 ? null : new Sample(series.lastTime(), series.lastValue());
  }

  /**
   * Visits the retained samples from one time to another. Returns false if the sink has stopped.
   */
  public boolean scan(long from, long to, SampleSink sink) {
    return (series.count() > 0 && from == series.lastTime())
        ? sink.accept(from, series.lastValue())
        : series.scan(from, to, false, sink);
  }
}
