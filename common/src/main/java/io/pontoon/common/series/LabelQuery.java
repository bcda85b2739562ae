package io.pontoon.common.series;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A command that finds its series by their labels: TS.QUERYINDEX, TS.MGET or TS.M(REV)RANGE. */
@NullMarked
public final class LabelQuery {
  private static final int SELECTED_MAX = 50;

  /** These words end the list after SELECTED_LABELS. */
  private static final List<String> KEYWORDS =
      List.of(
          "WITHLABELS AGGREGATION LIMIT GROUPBY REDUCE FILTER FILTER_BY_VALUE FILTER_BY_TS COUNT"
              .split(" ", -1));

  /** The option GROUPBY. */
  public record Grouping(String label, Aggregation reducer) {}

  /** Whether the reply has nothing but the keys. */
  public final boolean listsKeys;

  public final boolean isReverse;
  public final boolean wantsLatest;
  public final boolean wantsAllLabels;
  public final List<LabelFilter> filters;
  public final @Nullable RangeQuery range;
  public final @Nullable Grouping grouping;
  public final List<String> selected;

  public LabelQuery(CommandSpec spec, Args args) {
    SeriesArguments words = new SeriesArguments(spec, args, 0);
    listsKeys = spec.name().equals("ts.queryindex");
    isReverse = spec.name().equals("ts.mrevrange");
    range = spec.name().endsWith("range") ? new RangeQuery(words) : null;
    wantsLatest = words.find("LATEST") >= 0;
    wantsAllLabels = words.find("WITHLABELS") >= 0;
    int filter = listsKeys ? -1 : words.find("FILTER");
    if (filter < 0 && !listsKeys) {
      throw range == null ? words.wrongArity() : SeriesException.of("missing FILTER argument");
    }
    selected = selected(words);
    int groupBy = range == null ? -1 : words.find("GROUPBY");
    int end = groupBy < 0 ? words.count() : groupBy;
    if (end < filter) {
      throw SeriesException.of("GROUPBY should always come after filter");
    } else if (end == filter + 1 && range != null) {
      throw SeriesException.of("missing labels for filter argument");
    }
    filters = LabelFilter.parse(words, filter + 1, end);
    grouping = groupBy < 0 ? null : grouping(words, groupBy);
    if (grouping != null && range != null && range.aggregations.size() > 1) {
      throw SeriesException.of("GROUPBY is not allowed when multiple aggregators are specified");
    }
  }

  private static List<String> selected(SeriesArguments words) {
    int at = words.find("SELECTED_LABELS");
    if (at < 0) {
      return List.of();
    } else if (words.find("WITHLABELS") >= 0) {
      throw SeriesException.of("cannot accept WITHLABELS and SELECT_LABELS together");
    }
    List<String> names =
        IntStream.range(at + 1, words.count())
            .takeWhile(i -> KEYWORDS.stream().noneMatch(keyword -> words.is(i, keyword)))
            .limit(SELECTED_MAX + 1)
            .mapToObj(words::text)
            .toList();
    if (names.size() > SELECTED_MAX
        || names.stream().anyMatch(name -> name.length() > Label.BYTES_MAX)) {
      throw SeriesException.of("reached max size for SELECT_LABELS");
    } else if (names.isEmpty()) {
      throw SeriesException.of("SELECT_LABELS should have at least 1 parameter");
    }
    return names;
  }

  private static Grouping grouping(SeriesArguments words, int at) {
    if (words.count() != at + 4 || !words.is(at + 2, "REDUCE")) {
      throw words.wrongArity();
    }
    Set<Aggregation> ordered = EnumSet.of(Aggregation.FIRST, Aggregation.LAST, Aggregation.TWA);
    return new Grouping(
        words.text(at + 1),
        Aggregation.named(words.text(at + 3))
            .filter(reducer -> !ordered.contains(reducer))
            .orElseThrow(() -> SeriesException.of("Invalid reducer type")));
  }

  /** Writes those of a series' labels that the query asks for. */
  public void writeLabels(List<Label> labels, RespWriter out) {
    if (wantsAllLabels) {
      SeriesReplies.labels(labels, out);
      return;
    }
    SeriesReplies.entries(selected.size(), out);
    for (String name : selected) {
      Optional<Label> found =
          labels.stream().filter(label -> label.name().equalsIgnoreCase(name)).findFirst();
      SeriesReplies.label(
          found.map(Label::name).orElse(name), found.map(Label::value).orElse(null), out);
    }
  }
}
