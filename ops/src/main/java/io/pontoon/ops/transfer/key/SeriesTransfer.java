package io.pontoon.ops.transfer.key;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleOutput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.common.series.DumpedChunk;
import io.pontoon.common.series.DuplicatePolicy;
import io.pontoon.common.series.Label;
import io.pontoon.common.series.SampleSink;
import io.pontoon.common.series.Samples;
import io.pontoon.common.series.SeriesDump;
import io.pontoon.common.series.SeriesException;
import io.pontoon.ops.client.Reply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Moves a time series: its options, rules and first samples as a payload, and the other samples by
 * TS.MADD. The payload names the last timestamp, so the rules do not count those samples again.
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

  private static SeriesDump read(ModuleInput fields) {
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
        flush(); // TS.ADD refuses an infinity, but a sum can overflow to one.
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

  /**
   * Leaves out the rules, which DUMP omits, and the expired samples, which go with their chunks.
   */
  @Override
  void summarize(ModuleInput fields, Digest content) {
    SeriesDump dump = read(fields);
    long retention = dump.options.retention();
    content.add(retention, dump.options.policy().name());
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
  }

  @Override
  public Optional<String> linksCommand() {
    return Optional.of("TS.INFO");
  }

  @Override
  public List<List<byte[]>> relink(byte[] key, Reply atSource, Reply atTarget) {
    Function<String, Reply> ours = fields(atTarget);
    List<ShownRule> wanted =
        fields(atSource).apply("rules").parts().stream().map(ShownRule::of).toList();
    List<ShownRule> present = ours.apply("rules").parts().stream().map(ShownRule::of).toList();
    List<List<byte[]>> commands = new ArrayList<>();
    present.stream()
        .filter(rule -> !wanted.contains(rule))
        .forEach(rule -> commands.add(rule.deletion(key)));
    wanted.stream()
        .filter(rule -> !present.contains(rule))
        .forEach(rule -> commands.add(rule.creation(key)));
    if (!present.containsAll(wanted) && ours.apply("totalSamples").number() > 0) {
      // This duplicate changes no sample, but makes new rules compute their open buckets.
      long newest = ours.apply("lastTimestamp").number();
      commands.add(Words.of("TS.ADD", key, newest, "nan", "ON_DUPLICATE", "FIRST"));
    }
    return commands;
  }

  /** A rule in the reply to TS.INFO. Old servers show no alignment. */
  private record ShownRule(String destination, long duration, String aggregation, long alignment) {
    static ShownRule of(Reply reply) {
      List<Reply> parts = reply.parts();
      return new ShownRule(
          new String(parts.getFirst().bytes(), ISO_8859_1),
          parts.get(1).number(),
          Words.keyword(parts.get(2).bytes()),
          parts.size() > 3 ? parts.get(3).number() : 0);
    }

    List<byte[]> deletion(byte[] key) {
      return Words.of("TS.DELETERULE", key, destination.getBytes(ISO_8859_1));
    }

    List<byte[]> creation(byte[] key) {
      byte[] to = destination.getBytes(ISO_8859_1);
      return Words.of("TS.CREATERULE", key, to, "AGGREGATION", aggregation, duration, alignment);
    }
  }

  /** The fields of a reply to TS.INFO, by name. */
  private static Function<String, Reply> fields(Reply reply) {
    List<Reply> info = reply.parts();
    Map<String, Reply> fields = new TreeMap<>();
    for (int i = 0; i < info.size(); i += 2) {
      fields.put(info.get(i).utf8(), info.get(i + 1));
    }
    return name -> Objects.requireNonNull(fields.get(name));
  }

  @Override
  void summarizeLarge(KeyCalls key, Digest content) {
    Function<String, Reply> field = fields(key.ask("TS.INFO"));
    Reply policy = field.apply("duplicatePolicy");
    content.add(
        field.apply("retentionTime").number(),
        policy.isNil() ? DuplicatePolicy.NONE.name() : Words.keyword(policy.bytes()));
    for (Reply label : field.apply("labels").parts()) {
      content.add(
          label.parts().stream().map(part -> new String(part.bytes(), ISO_8859_1)).toArray());
    }
    for (long from = 0; from >= 0; ) {
      List<Reply> page = key.ask("TS.RANGE", from, "+", "COUNT", PAGE_SAMPLES).parts();
      for (Reply sample : page) {
        double value = Double.parseDouble(sample.parts().getLast().utf8());
        content.add(sample.parts().getFirst().number(), Double.doubleToLongBits(value));
      }
      from = page.size() < PAGE_SAMPLES ? -1 : page.getLast().parts().getFirst().number() + 1;
    }
  }
}
