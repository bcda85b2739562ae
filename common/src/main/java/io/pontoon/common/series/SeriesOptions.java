package io.pontoon.common.series;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.option.ClusterSettings;
import java.nio.ByteBuffer;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/**
 * The options of TS.CREATE, without the labels.
 *
 * @param retention how much a sample may be older than the newest one, in ms; 0 for no limit
 * @param ignoredTime with the policy LAST, a sample is dropped if it is within this time and {@code
 *     ignoredValue} of the newest one
 */
@NullMarked
public record SeriesOptions(
    long retention,
    int chunkSize,
    boolean isCompressed,
    DuplicatePolicy policy,
    long ignoredTime,
    double ignoredValue) {

  /** The length of what {@link #write} writes. */
  public static final int BYTES = 3 * Long.BYTES + Integer.BYTES + 2;

  static final int CHUNK_SIZE_MIN = 48;
  static final int CHUNK_SIZE_MAX = 1 << 20;

  public static SeriesOptions defaults(ClusterSettings settings) {
    return new SeriesOptions(
        settings.number("ts-retention-policy"),
        (int) settings.number("ts-chunk-size-bytes") / Long.BYTES * Long.BYTES,
        settings.text("ts-encoding").equals("compressed"),
        DuplicatePolicy.valueOf(settings.text("ts-duplicate-policy").toUpperCase(Locale.ROOT)),
        settings.number("ts-ignore-max-time-diff"),
        Double.parseDouble(settings.text("ts-ignore-max-val-diff")));
  }

  public static SeriesOptions read(ByteBuffer in) {
    return new SeriesOptions(
        in.getLong(),
        in.getInt(),
        in.get() != 0,
        DuplicatePolicy.ofCode(in.get()),
        in.getLong(),
        in.getDouble());
  }

  public void write(ByteBuffer out) {
    out.putLong(retention).putInt(chunkSize).put((byte) (isCompressed ? 1 : 0));
    out.put((byte) policy.code())
        .putLong(ignoredTime)
        .putLong(Double.doubleToLongBits(ignoredValue));
  }

  /**
   * A copy of these options, overridden by those in a command. Only a new series can choose its
   * encoding.
   */
  public SeriesOptions with(SeriesArguments words, boolean isNew) {
    long newRetention = words.option("RETENTION", retention);
    if (newRetention < 0) {
      throw new SeriesException("TSDB: Couldn't parse RETENTION");
    }
    long size = words.option("CHUNK_SIZE", chunkSize);
    if (size != chunkSize && (size < CHUNK_SIZE_MIN || size > CHUNK_SIZE_MAX || size % 8 != 0)) {
      throw SeriesException.of(
          "CHUNK_SIZE value must be a multiple of 8 in the range [48 .. 1048576]");
    }
    boolean compresses = asksForCompression(words);
    DuplicatePolicy newPolicy = DuplicatePolicy.parse(words, "DUPLICATE_POLICY", policy);
    int ignore = words.find("IGNORE");
    long time = ignore < 0 ? ignoredTime : words.integer(ignore + 1, "Couldn't parse IGNORE");
    double value = ignore < 0 ? ignoredValue : words.decimal(ignore + 2, "Couldn't parse IGNORE");
    if (time < 0 || value < 0) {
      throw SeriesException.of("IGNORE arguments cannot be negative");
    }
    return new SeriesOptions(
        newRetention, (int) size, isNew ? compresses : isCompressed, newPolicy, time, value);
  }

  private boolean asksForCompression(SeriesArguments words) {
    int at = words.findWithValue("ENCODING");
    if (at < 0) {
      return words.find("UNCOMPRESSED") < 0 && (isCompressed || words.find("COMPRESSED") >= 0);
    } else if (!words.is(at + 1, "COMPRESSED") && !words.is(at + 1, "UNCOMPRESSED")) {
      throw SeriesException.of("unknown ENCODING parameter");
    }
    return words.is(at + 1, "COMPRESSED");
  }

  /** Encodes the labels of a command, which are all the pairs of words after LABELS. */
  public static byte[] labels(SeriesArguments words) {
    ByteWriter out = new ByteWriter(0);
    for (int at = words.find("LABELS") + 1; at > 0 && at + 1 < words.count(); at += 2) {
      Label label = new Label(words.text(at), words.text(at + 1));
      label.write(out);
      if (label.name().isEmpty()
          || label.value().isEmpty()
          || label.value().chars().anyMatch(c -> c == '(' || c == ')' || c == ',')) {
        throw SeriesException.of("Couldn't parse LABELS");
      }
    }
    return out.toBytes();
  }
}
