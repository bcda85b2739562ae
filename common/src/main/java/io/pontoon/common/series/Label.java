package io.pontoon.common.series;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A label of a series. As in Redis, a series may have several with one name. */
@NullMarked
public record Label(String name, String value) {
  /**
   * The size limit in bytes of a series' labels. They are stored with the key itself, so a
   * transaction copies all of them.
   */
  public static final int BYTES_MAX = 64 << 10;

  public static final String TOO_LARGE =
      "ERR TSDB: the labels of a series may take 64 KiB; use fewer or shorter ones";

  public static List<Label> decode(byte[] bytes) {
    List<Label> labels = new ArrayList<>();
    for (ByteReader in = new ByteReader(bytes, 0, bytes.length); in.hasMore(); ) {
      labels.add(new Label(in.nextText(), in.nextText()));
    }
    return labels;
  }

  /** Appends this label to the encoded ones of its series. */
  public void write(ByteWriter out) {
    out.putText(name);
    out.putText(value);
    if (out.length() > BYTES_MAX) {
      throw new SeriesException(TOO_LARGE);
    }
  }
}
