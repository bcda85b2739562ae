package io.pontoon.node.command.series;

import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.resp.DoubleText;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.series.DuplicatePolicy;
import io.pontoon.common.series.Links;
import io.pontoon.common.series.RangeQuery;
import io.pontoon.common.series.Rule;
import io.pontoon.common.series.Sample;
import io.pontoon.common.series.Samples;
import io.pontoon.common.series.SeriesArguments;
import io.pontoon.common.series.SeriesException;
import io.pontoon.common.series.SeriesNames;
import io.pontoon.common.series.SeriesOptions;
import io.pontoon.common.series.SeriesReplies;
import io.pontoon.node.command.Execution;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The TS commands that read one series. */
@NullMarked
final class SeriesReads {
  /** The commands by their names. */
  static final Map<String, Consumer<SeriesReads>> COMMANDS =
      Map.of(
          "ts.get",
          SeriesReads::get,
          "ts.range",
          read -> read.range(false),
          "ts.revrange",
          read -> read.range(true),
          "ts.info",
          SeriesReads::info);

  /** The number of pages that TS.INFO samples to estimate a series' memory. */
  private static final int MEASURED_PAGES = 256;

  private final Execution x;
  private final RespWriter reply;
  private final SeriesArguments words;
  private final Series series;

  /**
   * The compaction links that the router has looked up and sent with the command; null if it has
   * sent none. For the option LATEST, they are the links of the source series. For TS.INFO, they
   * are the links of this series that are still valid.
   */
  private final @Nullable Links resolved;

  SeriesReads(Execution x, SeriesArguments words, @Nullable Links resolved) {
    this.x = x;
    this.words = words;
    this.resolved = resolved;
    reply = x.reply;
    series = SeriesCall.existing(x);
  }

  /** The internal command {@code series_read key argument… command links}. */
  static void withLinks(Execution x) {
    Consumer<SeriesReads> command = COMMANDS.get(x.args.text(x.args.count() - 2));
    if (command == null) {
      throw new IllegalArgumentException("no read of a series");
    }
    Links links = Links.decode(x.args.bytes(x.args.count() - 1));
    command.accept(new SeriesReads(x, SeriesCall.held(x, 1, 1), links));
  }

  /**
   * The internal command {@code series_latest source destination}. It replies as TS.GET LATEST of
   * the destination does, or with nil if the source has no open bucket for that series.
   */
  static void openBucket(Execution x) {
    Sample latest = latest(SeriesCall.existing(x).cell.links(), x.args.bytes(1));
    if (latest == null) {
      x.reply.nil();
    } else {
      SeriesCall.row(x, latest.time(), latest.value());
    }
  }

  /** Returns the refusal of a read that needs other series, with its links if possible. */
  private SeriesException needsLinks() {
    if (!x.isReadOnItsOwn() || !x.settings().followsVersion10()) {
      return SeriesCall.followsLinks();
    }
    reply.raw(new Signal.NeedsOtherKeys(series.cell.links().encode()).reply());
    return new SeriesException(""); // The reply has been written.
  }

  private static @Nullable Sample latest(Links ofSource, byte[] destination) {
    return ofSource.rule(SeriesNames.relative(destination)).map(Rule::latest).orElse(null);
  }

  private @Nullable Sample latest() {
    if (words.find("LATEST") < 0 || series.cell.links().source == null) {
      return null;
    } else if (resolved == null) {
      throw needsLinks();
    }
    return latest(resolved, series.cell.key());
  }

  private void get() {
    if (words.count() > 2) {
      throw words.wrongArity();
    } else if (words.count() == 2 && !words.is(1, "LATEST")) {
      throw SeriesException.of("wrong 3rd argument");
    }
    newest(x, series, latest());
  }

  static void newest(Execution x, Series series, @Nullable Sample latest) {
    if (latest != null) {
      SeriesCall.row(x, latest.time(), latest.value());
    } else if (series.count() > 0) {
      SeriesCall.row(x, series.lastTime(), series.lastValue());
    } else {
      x.reply.array(0);
    }
  }

  private void range(boolean isReverse) {
    RangeScan.reply(x, series, new RangeQuery(words), isReverse, latest());
  }

  private void info() {
    if (words.count() > 2) {
      throw words.wrongArity();
    } else if (resolved == null && series.cell.hasLinks()) {
      throw needsLinks();
    }
    SeriesOptions options = series.options;
    Sample first = series.nearest(0, false, _ -> true);
    reply.map(words.is(1, "DEBUG") ? 16 : 14);
    field("totalSamples").integer(series.retained());
    field("memoryUsage")
        .integer(x.keyspace.memory().usedBytes(series.cell.entry(), MEASURED_PAGES));
    field("firstTimestamp").integer(first == null ? 0 : first.time());
    field("lastTimestamp").integer(series.lastTime());
    field("retentionTime").integer(options.retention());
    field("chunkCount").integer(series.blockCount());
    field("chunkSize").integer(options.chunkSize());
    field("chunkType").simple(options.isCompressed() ? "compressed" : "uncompressed");
    if (options.policy() == DuplicatePolicy.NONE) {
      field("duplicatePolicy").nil();
    } else {
      field("duplicatePolicy").simple(options.policy().name().toLowerCase(Locale.ROOT));
    }
    SeriesReplies.labels(series.cell.decodedLabels(), field("labels"));
    describe(resolved == null ? new Links() : resolved);
    field("ignoreMaxTimeDiff").integer(options.ignoredTime());
    field("ignoreMaxValDiff").number(DoubleText.of(options.ignoredValue()));
    if (words.is(1, "DEBUG")) {
      field("keySelfName").bulk(SeriesNames.relative(series.cell.key()));
      field("Chunks").array(series.blockCount());
      series.forEachBlock(this::describe);
    }
    SeriesCall.reserve(x, 0);
  }

  private void describe(Links links) {
    SeriesReplies.textOrNil(links.source, field("sourceKey"));
    SeriesReplies.entries(links.rules.size(), field("rules"));
    for (Rule rule : links.rules) {
      SeriesReplies.entry(rule.destination, 3, reply);
      reply.integer(rule.buckets.duration());
      reply.simple(rule.aggregate.type().title());
      reply.integer(rule.buckets.alignment());
    }
  }

  private boolean describe(Samples block, int bytes) {
    int size = block.size();
    SeriesCall.afford(x, Series.BLOCK_SAMPLES);
    SeriesCall.reserve(x, 0);
    reply.map(5);
    field("startTimestamp").integer(size == 0 ? -1 : block.time(0));
    field("endTimestamp").integer(size == 0 ? -1 : block.time(size - 1));
    field("samples").integer(size);
    field("size").integer(bytes);
    field("bytesPerSample").number(DoubleText.of(size == 0 ? 0 : (double) bytes / size));
    return true;
  }

  private RespWriter field(String name) {
    reply.simple(name);
    return reply;
  }
}
