package io.pontoon.common.series;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleOutput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.rdb.RdbException;
import io.pontoon.common.rdb.ValueWriter;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The header before the {@link DumpedChunk}s of a series in Redis's dump format. */
@NullMarked
public final class SeriesDump {
  // The encoding versions in which the dump's layout changed.
  static final int WITH_OPTIONS = 1;
  static final int WITH_CHUNKS = 2;
  static final int WITH_POLICY = 3;
  static final int WITH_OVERFLOW = 4;
  static final int WITH_ALIGNMENT = 6;
  static final int WITHOUT_RESET_FLAGS = 7;
  static final int WITH_IGNORE = 8;
  public static final int WITH_NAN = 9;

  private static final int UNCOMPRESSED = 1;
  private static final int COMPRESSED = 2;

  /** The key's own name, with which Redis checks the links when it loads a file. */
  public String name = "";

  public SeriesOptions options = SeriesOptions.defaults(ClusterSettings.DEFAULTS);
  public byte[] labels = {};
  public Links links = new Links();
  public Sample last = new Sample(0, 0);
  public long samples;
  public long chunks;

  /** Rejects damaged data. */
  public static void require(boolean isSound) {
    if (!isSound) {
      throw new RdbException("a time series is damaged");
    }
  }

  /** Throws a {@link SeriesException} if the labels or the rules exceed their limits. */
  public static SeriesDump read(ModuleInput in) {
    SeriesDump dump = new SeriesDump();
    int encoding = in.encoding();
    dump.name = text(in);
    long retention = natural(in);
    long chunkSize = natural(in) * (encoding < WITH_CHUNKS ? DumpedChunk.PLAIN_BYTES : 1);
    boolean isCompressed = encoding >= WITH_OPTIONS && (in.readUnsigned() & UNCOMPRESSED) == 0;
    DuplicatePolicy policy = DuplicatePolicy.NONE;
    if (encoding >= WITH_CHUNKS) {
      dump.last = new Sample(in.readUnsigned(), in.readDouble());
      dump.samples = in.readUnsigned();
      policy = encoding >= WITH_POLICY ? DuplicatePolicy.ofCode(in.readUnsigned()) : policy;
      dump.links.source = in.readUnsigned() != 0 ? text(in) : null;
    }
    dump.options =
        new SeriesOptions(
            retention,
            Math.clamp(chunkSize, SeriesOptions.CHUNK_SIZE_MIN, SeriesOptions.CHUNK_SIZE_MAX),
            isCompressed,
            policy,
            encoding >= WITH_IGNORE ? natural(in) : 0,
            encoding >= WITH_IGNORE ? in.readDouble() : 0);
    ByteWriter labels = new ByteWriter(0);
    for (long left = natural(in); left > 0; left--) {
      new Label(text(in), text(in)).write(labels);
    }
    dump.labels = labels.toBytes();
    dump.readRules(in);
    dump.chunks = natural(in);
    return dump;
  }

  private void readRules(ModuleInput in) {
    long bytes = 0;
    for (long left = natural(in); left > 0 && bytes <= Links.BYTES_MAX; left--) {
      String destination = text(in);
      Buckets buckets = new Buckets(natural(in), in.encoding() >= WITH_ALIGNMENT ? natural(in) : 0);
      Aggregate aggregate = new Aggregate(Aggregation.ofCode(in.readUnsigned()));
      long open = in.readUnsigned();
      require(buckets.duration() > 0 && open >= Rule.NONE);
      aggregate.restore(in);
      links.rules.add(new Rule(destination, buckets, open, aggregate));
      bytes += destination.length() + Long.BYTES;
    }
    if (links.encode().length > Links.BYTES_MAX) {
      throw new SeriesException(Links.TOO_LARGE);
    }
  }

  /** The names of the destinations of this series' rules, and of its source. */
  public List<String> linkedNames() {
    return links.names();
  }

  static long natural(ModuleInput in) {
    long number = in.readUnsigned();
    require(number >= 0);
    return number;
  }

  private static String text(ModuleInput in) {
    return new String(in.readString(), ISO_8859_1);
  }

  /** Writes the header. The caller then writes the chunks and ends the value. */
  public ModuleOutput write(ValueWriter writer) {
    ModuleOutput out = new ModuleOutput(writer, ModuleType.TIME_SERIES, WITH_NAN);
    write(name, out);
    out.writeUnsigned(options.retention());
    out.writeUnsigned(options.chunkSize());
    out.writeUnsigned(options.isCompressed() ? COMPRESSED : UNCOMPRESSED);
    out.writeUnsigned(last.time());
    out.writeDouble(last.value());
    out.writeUnsigned(samples);
    out.writeUnsigned(options.policy().code());
    out.writeUnsigned(links.source == null ? 0 : 1);
    if (links.source != null) {
      write(links.source, out);
    }
    out.writeUnsigned(options.ignoredTime());
    out.writeDouble(options.ignoredValue());
    List<Label> all = Label.decode(labels);
    out.writeUnsigned(all.size());
    for (Label label : all) {
      write(label.name(), out);
      write(label.value(), out);
    }
    out.writeUnsigned(links.rules.size());
    for (Rule rule : links.rules) {
      write(rule.destination, out);
      out.writeUnsigned(rule.buckets.duration());
      out.writeUnsigned(rule.buckets.alignment());
      out.writeUnsigned(rule.aggregate.type().code());
      out.writeUnsigned(rule.open);
      long start = Math.max(0, rule.open);
      rule.aggregate.dump(out, start, rule.buckets.end(start));
    }
    out.writeUnsigned(chunks);
    return out;
  }

  private static void write(String text, ModuleOutput out) {
    out.beginString(text.length());
    out.append(text.getBytes(ISO_8859_1), 0, text.length());
  }
}
