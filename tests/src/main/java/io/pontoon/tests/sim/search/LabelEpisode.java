package io.pontoon.tests.sim.search;

import io.pontoon.tests.sim.base.SimRandom;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Writes, relabels, renames and deletes time series, and finds them by their labels. */
@NullMarked
final class LabelEpisode {
  private static final int SERIES = 6;

  /** A series with one sample at time 1 and one at time 2. */
  private record Series(String color, int first, int second) {}

  private final Episode episode;
  private final SimRandom random;
  private final NavigableMap<String, Series> all = new TreeMap<>();

  LabelEpisode(Episode episode, SimRandom random) {
    this.episode = episode;
    this.random = random;
    for (int i = 0; i < SERIES; i++) {
      String key = episode.key("s:" + i);
      Series series = new Series(random.pick(Fields.COLORS), random.below(99), random.below(99));
      all.put(key, series);
      episode.expect("TS.ADD " + key + " 1 " + series.first + labels(series.color), ":1");
      episode.expect("TS.ADD " + key + " 2 " + series.second, ":2");
    }
    query();
    change();
    query();
  }

  Episode episode() {
    return episode;
  }

  private static String labels(String color) {
    return " LABELS of NAME color " + color;
  }

  private String anyKey() {
    return random.pick(List.copyOf(all.keySet()));
  }

  private void change() {
    String deleted = anyKey();
    all.remove(deleted);
    episode.expect("DEL " + deleted, ":1");

    String relabelled = anyKey();
    String color = random.pick(Fields.COLORS);
    all.computeIfPresent(relabelled, (_, old) -> new Series(color, old.first, old.second));
    episode.expect("TS.ALTER " + relabelled + labels(color), Episode.OK);

    String renamed = anyKey();
    String name = episode.key("renamed");
    all.put(name, all.remove(renamed));
    episode.expect("RENAME " + renamed + " " + name, Episode.OK);
  }

  private void query() {
    String color = random.pick(Fields.COLORS);
    String filter = "of=NAME color!=" + color;
    NavigableMap<String, Series> found = new TreeMap<>(all);
    found.values().removeIf(series -> series.color.equals(color));
    episode.expect(
        "TS.QUERYINDEX " + filter, found.keySet().stream().map("$"::concat).toList().toString());
    episode.expect("TS.MGET FILTER " + filter, entries(found, each -> sample(2, each.second)));
    episode.expect(
        "TS.MRANGE - + FILTER " + filter,
        entries(found, each -> List.of(sample(1, each.first), sample(2, each.second))));
    episode.expect(
        "TS.MREVRANGE - + COUNT 1 FILTER " + filter,
        entries(found, each -> List.of(sample(2, each.second))));
    List<String> sums =
        List.of(
            sample(1, all.values().stream().mapToInt(Series::first).sum()),
            sample(2, all.values().stream().mapToInt(Series::second).sum()));
    episode.expect(
        "TS.MRANGE - + FILTER of=NAME GROUPBY of REDUCE sum", "[[$of=NAME, [], " + sums + "]]");
  }

  private static String sample(int time, int value) {
    return "[:" + time + ", +" + value + "]";
  }

  private static String entries(Map<String, Series> found, Function<Series, Object> samples) {
    Stream<String> entries =
        found.entrySet().stream()
            .map(each -> "[$" + each.getKey() + ", [], " + samples.apply(each.getValue()) + "]");
    return entries.toList().toString();
  }
}
