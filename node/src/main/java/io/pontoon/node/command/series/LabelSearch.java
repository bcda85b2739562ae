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
import java.util.NavigableSet;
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
  private static final int ELEMENTS_OF_SERIES = 8;

  /** The cost of finding a series and writing its entry, in samples read. */
  private static final int SAMPLES_OF_SERIES = ELEMENTS_OF_SERIES * SeriesCall.SAMPLES_OF_ELEMENT;

  /**
   * The work limit of one slice of a long query, in elements: about a million samples, or ten
   * milliseconds.
   */
  private static final int SLICE_ELEMENTS = 32_768;

  /**
   * The number of label bytes that cost as much to process as one sample does to read. Labels are
   * decoded once, and searched again for each name in SELECTED_LABELS.
   */
  private static final int LABEL_BYTES_OF_SAMPLE = 4;

  private final Execution x;
  private final LabelQuery query;

  /** The key prefix of the client's private keyspace. */
  private final String prefix;

  /** The payloads that the query's previous {@link QueryPhase} has returned, by series key. */
  private final Map<String, byte[]> input = new TreeMap<>();

  private int written;

  /** The lowest key that this slice may return; null for a query that is not sliced. */
  private final @Nullable String cursor;

  private final QueryPhase phase;

  /**
   * The last key that this slice has examined, if more keys remain for the next slice; otherwise
   * null.
   */
  private @Nullable String stoppedAt;

  private LabelSearch(Execution x) {
    this.x = x;
    SeriesArguments words = SeriesCall.held(x, 3, 0);
    query = new LabelQuery(words.spec(), words.args());
    prefix = x.args.text(x.args.count() - 3);
    String word = x.args.text(x.args.count() - 2);
    int end = word.indexOf(QueryPhase.SLICE);
    phase = QueryPhase.valueOf(end < 0 ? word : word.substring(0, end));
    cursor = end < 0 ? null : word.substring(end + 1);
    byte[] bytes = x.args.bytes(x.args.count() - 1);
    for (ByteReader in = new ByteReader(bytes, 0, bytes.length); in.hasMore(); ) {
      SeriesCall.afford(x, SAMPLES_OF_SERIES);
      input.put(in.nextText(), in.nextSized());
    }
  }

  static void run(Execution x) {
    LabelSearch search = new LabelSearch(x);
    int start = x.reply.length();
    switch (search.phase) {
      case SOURCES -> search.forEachMatch((name, series, _) -> search.source(name, series));
      case OPEN_BUCKETS -> search.input.forEach(search::openBucket);
      case RESULTS -> search.forEachMatch(search::result);
    }
    if (search.stoppedAt != null) {
      x.reply.bulk(search.stoppedAt);
    }
    SeriesReplies.endArray(3 * search.written + (search.stoppedAt == null ? 0 : 1), start, x.reply);
  }

  private interface Visitor {
    void visit(String name, Series series, List<Label> labels);
  }

  /**
   * Finds the series that match all label filters, starting from the filter with the fewest
   * candidates, and visits them in key order.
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
    long candidates = narrowest.getValue();
    // Each slice has to list all candidate series again. So a slice's work limit is at least the
    // number of candidates.
    long allowance = cursor == null ? Long.MAX_VALUE : Math.max(SLICE_ELEMENTS, candidates);
    long most = cursor == null ? candidates : allowance / ELEMENTS_OF_SERIES;
    SeriesCall.afford(x, SAMPLES_OF_SERIES * Math.min(most, candidates));
    NavigableSet<String> names = new TreeSet<>();
    narrowest
        .getKey()
        .forEach(label -> index.forEach(label, stored -> addIfVisible(stored, names, most + 1)));
    long began = x.lookedAt();
    for (int visited = 1; !names.isEmpty(); visited++) {
      String name = names.removeFirst();
      visitIfMatching(name, visitor);
      if (!names.isEmpty() && (visited == most || x.lookedAt() - began > allowance)) {
        stoppedAt = name;
        return;
      }
    }
  }

  private void visitIfMatching(String name, Visitor visitor) {
    Series series = find(key(name));
    if (series == null) {
      return;
    }
    SeriesCall.afford(
        x, series.cell.labelsLength() * (query.selected.size() + 1L) / LABEL_BYTES_OF_SAMPLE);
    List<Label> labels = series.cell.decodedLabels();
    SeriesCall.afford(x, labels.size() * (query.filters.size() + 8L));
    if (query.filters.stream().allMatch(filter -> filter.matches(labels))) {
      visitor.visit(name, series, labels);
    }
  }

  /**
   * Adds a series' key to {@code names} if the client can see it and it is not before the cursor.
   * Only the {@code most} lowest names are kept.
   */
  private void addIfVisible(byte[] stored, NavigableSet<String> names, long most) {
    SeriesCall.afford(x, 2L * stored.length);
    String name = SeriesNames.withoutDatabase(stored);
    if (Database.of(stored, 0, stored.length) == x.keyspace.databases().stored(x.database())
        && name.startsWith(prefix)
        && (cursor == null || name.compareTo(cursor) >= 0)
        && (names.size() < most || name.compareTo(names.last()) < 0)) {
      names.add(name);
      if (names.size() > most) {
        names.removeLast();
      }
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
      x.keyspace.use().touch(source.cell.entry(), x.now, sourceKey);
      source
          .cell
          .links()
          .rule(SeriesNames.relative(key(destination)))
          .map(Rule::latest)
          .ifPresent(latest -> write(destination, "", () -> raw(latest)));
    }
  }

  private void result(String name, Series series, List<Label> labels) {
    if (!query.listsKeys) {
      x.keyspace.use().touch(series.cell.entry(), x.now, key(name));
    }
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

  /** Writes the series in the format of the client's reply. */
  private void entry(String name, Series series, List<Label> labels, @Nullable Sample latest) {
    if (query.listsKeys) {
      x.reply.bulk(name);
      return;
    }
    RangeQuery range = query.range;
    SeriesReplies.entry(name, range != null && x.reply.resp3() ? 3 : 2, x.reply);
    query.writeLabels(labels, x.reply);
    if (range == null) {
      SeriesReads.newest(x, series, latest);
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
