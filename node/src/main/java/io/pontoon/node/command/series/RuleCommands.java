package io.pontoon.node.command.series;

import io.pontoon.common.resp.DoubleText;
import io.pontoon.common.series.Rule;
import io.pontoon.common.series.SeriesNames;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.index.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** Describes the compaction rules of stored series as the commands that create them. */
@NullMarked
public final class RuleCommands {
  private RuleCommands() {}

  /**
   * The TS.CREATERULE commands of a series, with one character for each byte.
   *
   * @param isDestination whether the key with this name exists and {@link #hasSource has this
   *     series as its source}
   */
  public static List<List<String>> of(
      Keyspace keyspace, long entry, Predicate<byte[]> isDestination) {
    SeriesCell cell = new SeriesCell(keyspace, entry);
    byte[] source = cell.key();
    List<List<String>> commands = new ArrayList<>();
    for (Rule rule : cell.links().rules) {
      byte[] destination = SeriesNames.resolve(source, rule.destination);
      if (isDestination.test(destination)) {
        commands.add(
            List.of(
                "TS.CREATERULE",
                SeriesNames.withoutDatabase(source),
                SeriesNames.withoutDatabase(destination),
                "AGGREGATION",
                rule.aggregate.type().word(),
                Long.toString(rule.buckets.duration()),
                Long.toString(rule.buckets.alignment())));
      }
    }
    return commands;
  }

  /**
   * The command that fills the open buckets of a series' new rules, which begin empty. It repeats
   * the newest sample, so the buckets are computed again and no sample changes.
   */
  public static Optional<List<String>> reopening(Keyspace keyspace, long entry) {
    String name = SeriesNames.withoutDatabase(new SeriesCell(keyspace, entry).key());
    return Optional.ofNullable(new StoredSeries(keyspace, entry).last())
        .filter(last -> !Double.isInfinite(last.value()))
        .map(last ->
            List.of(
                "TS.ADD",
                name,
                Long.toString(last.time()),
                DoubleText.of(last.value()),
                "ON_DUPLICATE",
                "FIRST"));
  }

  /** Whether an entry is a series that names this key as its source. */
  public static boolean hasSource(Keyspace keyspace, long entry, byte[] source) {
    return keyspace.type(entry) == ValueType.TIME_SERIES
        && SeriesNames.relative(source).equals(new SeriesCell(keyspace, entry).links().source);
  }
}
