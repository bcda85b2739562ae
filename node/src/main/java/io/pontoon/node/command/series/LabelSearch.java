package io.pontoon.node.command.series;

import static io.pontoon.node.store.Keyspace.ABSENT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.ring.Database;
import io.pontoon.common.series.Aggregation;
import io.pontoon.common.series.Label;
import io.pontoon.common.series.LabelFilter;
import io.pontoon.common.series.LabelQuery;
import io.pontoon.common.series.QueryPhase;
import io.pontoon.common.series.RangeQuery;
import io.pontoon.common.series.Rule;
import io.pontoon.common.series.Sample;
import io.pontoon.common.series.SeriesArguments;
import io.pontoon.common.series.SeriesNames;
import io.pontoon.common.series.SeriesReplies;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.SeriesIndex;
import io.pontoon.node.store.index.ValueType;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One group's part of a {@link LabelQuery}: the internal command {@code series_query argument…
 * command prefix phase input}. It replies with three strings for each series: the key without its
 * database, a text and a payload. {@link QueryPhase} says what these hold.
 */
@NullMarked
final class LabelSearch {
  /** Finding a series and writing its entry takes as long as reading so many samples. */
  private static final int SAMPLES_OF_SERIES = 8 * SeriesCall.SAMPLES_OF_ELEMENT;

  /** Labels are decoded once, and searched again for each of SELECTED_LABELS. */
  private static final int LABEL_BYTES_OF_SAMPLE = 4;

  private final Execution x;
  private final LabelQuery query;

  /** What the keys of the client's private keyspace begin with. */
  private final String prefix;

  /** The payloads of the phase before, by key. */
  private final Map<String, byte[]> input = new TreeMap<>();

  private int written;

  private LabelSearch(Execution x) {
    this.x = x;
    SeriesArguments words = SeriesCall.held(x, 3, 0);
    query = new LabelQuery(words.spec(), words.args());
    prefix = x.args.text(x.args.count() - 3);
    byte[] bytes = x.args.bytes(x.args.count() - 1);
    for (ByteReader in = new ByteReader(bytes, 0, bytes.length); in.hasMore(); ) {
      SeriesCall.afford(x, SAMPLES_OF_SERIES);
      input.put(in.nextText(), in.nextSized());
    }
  }

  static void run(Execution x) {
    LabelSearch search = new LabelSearch(x);
    int start = x.reply.length();
    switch (QueryPhase.valueOf(x.args.text(x.args.count() - 2))) {
      case SOURCES -> search.forEachMatch((name, series, _) -> search.source(name, series));
      case OPEN_BUCKETS -> search.input.forEach(search::openBucket);
      case RESULTS -> search.forEachMatch(search::result);
    }
    SeriesReplies.endArray(3 * search.written, start, x.reply);
  }

  private interface Visitor {
    void visit(String name, Series series, List<Label> labels);
  }

  /**
   * Lists the candidates of the narrowest filter, and visits the matches in the order of their
   * keys.
   */
  private void forEachMatch(Visitor visitor) {
    if (!(x.keyspace.writer().indexes().of(ValueType.TIME_SERIES) instanceof SeriesIndex index)) {
      return;
    }
    ToLongFunction<List<Label>> size = labels -> labels.stream().mapToLong(index::count).sum();
    Map.Entry<List<Label>, Long> narrowest =
        query.filters.stream()
            .filter(LabelFilter::selects)
            .map(LabelFilter::labels)
            .map(labels -> Map.entry(labels, size.applyAsLong(labels)))
            .min(Map.Entry.comparingByValue())
            .orElseThrow();
    SeriesCall.afford(x, SAMPLES_OF_SERIES * narrowest.getValue());
    Set<String> names = new TreeSet<>();
    narrowest
        .getKey()
        .forEach(label -> index.forEach(label, stored -> addIfVisible(stored, names)));
    for (String name : names) {
      Series series = find(key(name));
      if (series == null) {
        continue;
      }
      SeriesCall.afford(
          x, series.cell.labelsLength() * (query.selected.size() + 1L) / LABEL_BYTES_OF_SAMPLE);
      List<Label> labels = series.cell.decodedLabels();
      SeriesCall.afford(x, labels.size() * (query.filters.size() + 8L));
      if (query.filters.stream().allMatch(filter -> filter.matches(labels))) {
        visitor.visit(name, series, labels);
      }
    }
  }

  private void addIfVisible(byte[] stored, Set<String> names) {
    SeriesCall.afford(x, 2L * stored.length);
    String name = SeriesNames.withoutDatabase(stored);
    if (Database.of(stored, 0, stored.length) == x.keyspace.databases().stored(x.database())
        && name.startsWith(prefix)) {
      names.add(name);
    }
  }

  private byte[] key(String name) {
    return Database.named(x.database(), name.getBytes(ISO_8859_1));
  }

  private @Nullable Series find(byte[] key) {
    boolean isHidden = x.keyspace.hidden().contains(x.keyspace.rules().slot(key));
    long entry = isHidden ? ABSENT : x.findOther(key);
    return SeriesCall.isSeries(x, entry) ? SeriesCall.open(x, entry) : null;
  }

  private void source(String name, Series series) {
    String source = series.cell.links().source;
    if (source != null) {
      write(name, "", () -> x.reply.raw(SeriesNames.resolve(key(name), source)));
    }
  }

  private void openBucket(String destination, byte[] sourceKey) {
    Series source = SeriesNames.mayLink(sourceKey, key(destination)) ? find(sourceKey) : null;
    if (source != null) {
      source
          .cell
          .links()
          .rule(SeriesNames.relative(key(destination)))
          .map(Rule::latest)
          .ifPresent(latest -> write(destination, "", () -> raw(latest)));
    }
  }

  private void result(String name, Series series, List<Label> labels) {
    byte[] bucket = input.get(name);
    Sample latest = bucket == null ? null : Sample.read(new ByteReader(bucket, 0, bucket.length));
    LabelQuery.Grouping grouping = query.grouping;
    RangeQuery range = query.range;
    if (grouping == null || range == null) {
      write(name, "", () -> entry(name.substring(prefix.length()), series, labels, latest));
      return;
    }
    // As in Redis, the series of a group are aggregated forwards, and the result is reversed.
    long limit = query.isReverse ? Long.MAX_VALUE : range.count;
    RangeScan scan =
        new RangeScan(
            x, series, range, false, limit, (time, values) -> raw(new Sample(time, values[0])));
    labels.stream()
        .filter(label -> label.name().equals(grouping.label()))
        .findFirst()
        .ifPresent(label -> write(name, label.value(), () -> scan.run(latest)));
  }

  /** Writes the series as the client's reply has it. */
  private void entry(String name, Series series, List<Label> labels, @Nullable Sample latest) {
    if (query.listsKeys) {
      x.reply.bulk(name);
      return;
    }
    RangeQuery range = query.range;
    SeriesReplies.entry(name, range != null && x.reply.resp3() ? 3 : 2, x.reply);
    query.writeLabels(labels, x.reply);
    if (range == null) {
      SeriesReads.newest(series, latest, x.reply);
      return;
    } else if (x.reply.resp3()) {
      SeriesReplies.metadata(
          "aggregators", range.aggregations.stream().map(Aggregation::word).toList(), x.reply);
    }
    RangeScan.reply(x, series, range, query.isReverse, latest);
  }

  private void raw(Sample sample) {
    ByteWriter bytes = new ByteWriter(2 * Long.BYTES);
    sample.write(bytes);
    x.reply.raw(bytes.array(), 0, bytes.length());
  }

  private void write(String name, String text, Runnable payload) {
    x.reply.bulk(name);
    x.reply.bulk(text);
    int start = x.reply.length();
    payload.run();
    x.reply.endBulk(start);
    SeriesCall.reserve(x, 0);
    written++;
  }
}
