package io.pontoon.ops.transfer.key;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleOutput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.common.series.DumpedChunk;
import io.pontoon.common.series.DuplicatePolicy;
import io.pontoon.common.series.Label;
import io.pontoon.common.series.Sample;
import io.pontoon.common.series.SampleSink;
import io.pontoon.common.series.Samples;
import io.pontoon.common.series.SeriesDump;
import io.pontoon.common.series.SeriesException;
import io.pontoon.common.series.SeriesOptions;
import io.pontoon.node.command.Doubles;
import io.pontoon.ops.client.Reply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Moves a time series. A RESTORE payload carries the options, the compaction rules and the first
 * samples, and TS.MADD adds the other samples. The payload already has the timestamp of the series'
 * last sample. The compaction rules therefore do not count the samples from TS.MADD a second time.
 */
@NullMarked
final class SeriesTransfer extends ModuleTransfer {
  private static final int FIRST_SAMPLES = 100_000;
  private static final int PAGE_SAMPLES = 10_000;

  SeriesTransfer() {
    super(ModuleType.TIME_SERIES);
  }

  @Override
  Runnable send(ModuleInput fields, byte[] key, ValuePieces.Sink sink) {
    Pieces pieces = new Pieces(read(fields), key, sink);
    DumpedChunk.readAll(pieces.dump, fields, pieces);
    return pieces::finish;
  }

  static SeriesDump read(ModuleInput fields) {
    try {
      return SeriesDump.read(fields);
    } catch (SeriesException tooLarge) {
      throw new TransferException("cannot store a time series: " + tooLarge.reply(), tooLarge);
    }
  }

  private static final class Pieces implements SampleSink {
    private final SeriesDump dump;
    private final byte[] key;
    private final ValuePieces.Sink sink;
    private final Samples first = new Samples(16);
    private final List<Object> words = new ArrayList<>();
    private boolean isBegun;

    Pieces(SeriesDump dump, byte[] key, ValuePieces.Sink sink) {
      this.dump = dump;
      this.key = key;
      this.sink = sink;
    }

    @Override
    public boolean accept(long time, double value) {
      if (first.size() < FIRST_SAMPLES) {
        first.add(time, value);
        return true;
      } else if (!isBegun) {
        isBegun = true;
        sink.first(payload());
      }
      double finite = Math.clamp(value, -Double.MAX_VALUE, Double.MAX_VALUE);
      Collections.addAll(words, key, time, finite);
      if (Double.isInfinite(value)) {
        flush(); // TS.ADD refuses infinity, so overflow a sum instead.
        sink.more(Words.of("TS.ADD", key, time, finite, "ON_DUPLICATE", "SUM"), true);
      } else if (words.size() / 3 * (key.length + 32L) > ValuePieces.PIECE) {
        flush();
      }
      return true;
    }

    private void flush() {
      if (!words.isEmpty()) {
        words.addFirst("TS.MADD");
        sink.more(Words.of(words.toArray()), false);
        words.clear();
      }
    }

    void finish() {
      if (isBegun) {
        flush();
      } else {
        dump.samples = first.size();
        sink.whole(payload());
      }
    }

    private byte[] payload() {
      ValueWriter writer = new ValueWriter(256);
      dump.chunks = 1;
      ModuleOutput out = dump.write(writer);
      DumpedChunk.write(first, dump.options.isCompressed(), out);
      out.end();
      return ValuePieces.finish(writer);
    }
  }

  @Override
  void summarize(ModuleInput fields, Digest content) {
    summarizeLinked(fields, content);
  }

  /**
   * Adds a series to a digest. The compaction rules are left out, because DUMP omits them. Expired
   * samples are left out too, because a server keeps them until their whole chunk has expired.
   */
  @Override
  List<byte[]> summarizeLinked(ModuleInput fields, Digest content) {
    SeriesDump dump = read(fields);
    long retention = dump.options.retention();
    content.add(dump.options);
    Label.decode(dump.labels).forEach(label -> content.add(label.name(), label.value()));
    DumpedChunk.readAll(
        dump,
        fields,
        (time, value) -> {
          if (retention == 0 || time >= dump.last.time() - retention) {
            content.add(time, Double.doubleToLongBits(value));
          }
          return true;
        });
    return dump.linkedNames().stream().map(name -> name.getBytes(ISO_8859_1)).toList();
  }

  @Override
  List<KeyLinks> readLinks(List<byte[]> keys, KeyLinks.Reads server) {
    return SeriesLinks.read(keys, server);
  }

  /** The fields of a reply to TS.INFO, by name. */
  static Function<String, Reply> fields(Reply reply) {
    List<Reply> info = reply.parts();
    Map<String, Reply> fields = new TreeMap<>();
    for (int i = 0; i < info.size(); i += 2) {
      fields.put(info.get(i).utf8(), info.get(i + 1));
    }
    return name -> Objects.requireNonNull(fields.get(name));
  }

  /** Reads a pair of a timestamp and a value. */
  static Sample sample(Reply pair) {
    return new Sample(pair.parts().getFirst().number(), decimal(pair.parts().getLast()));
  }

  private static double decimal(Reply text) {
    return Doubles.parse(text.bytes(), 0, text.bytes().length);
  }

  @Override
  void summarizeLarge(KeyCalls key, Digest content) {
    Function<String, Reply> field = fields(key.ask("TS.INFO"));
    Reply policy = field.apply("duplicatePolicy");
    content.add(
        new SeriesOptions(
            field.apply("retentionTime").number(),
            (int) field.apply("chunkSize").number(),
            field.apply("chunkType").utf8().equals("compressed"),
            policy.isNil()
                ? DuplicatePolicy.NONE
                : DuplicatePolicy.valueOf(Words.keyword(policy.bytes())),
            field.apply("ignoreMaxTimeDiff").number(),
            decimal(field.apply("ignoreMaxValDiff"))));
    for (Reply label : field.apply("labels").parts()) {
      content.add(
          label.parts().stream().map(part -> new String(part.bytes(), ISO_8859_1)).toArray());
    }
    for (long from = 0; from >= 0; ) {
      List<Reply> page = key.ask("TS.RANGE", from, "+", "COUNT", PAGE_SAMPLES).parts();
      for (Reply pair : page) {
        Sample sample = sample(pair);
        content.add(sample.time(), Double.doubleToLongBits(sample.value()));
      }
      from = page.size() < PAGE_SAMPLES ? -1 : page.getLast().parts().getFirst().number() + 1;
    }
  }
}
