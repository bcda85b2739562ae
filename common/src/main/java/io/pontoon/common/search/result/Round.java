package io.pontoon.common.search.result;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.search.ByteStrings;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A router's request to the groups in one round of an FT.SEARCH.
 *
 * @param statistics those of all groups; null if each group uses its own
 * @param keys the rows to load in a {@link Kind#LOAD} round
 */
@NullMarked
public record Round(Kind kind, @Nullable TextStatistics statistics, List<String> keys) {
  /** The kinds of rounds. Their names are sent to nodes. */
  public enum Kind {
    /** Answered with {@link TextStatistics}. */
    STATISTICS,
    /** Answered with the total and the best rows, with their contents. */
    ROWS,
    /** Answered with the total and the best rows, without contents. */
    KEYS,
    /** Answered with the contents of the named rows that the group has. */
    LOAD
  }

  public static Round decode(byte[] bytes) {
    ByteReader in = new ByteReader(bytes, 0, bytes.length);
    Kind kind = Kind.valueOf(ByteStrings.read(in));
    byte[] statistics = in.nextSized();
    List<String> keys = new ArrayList<>();
    while (in.hasMore()) {
      keys.add(ByteStrings.read(in));
    }
    return new Round(kind, statistics.length == 0 ? null : TextStatistics.decode(statistics), keys);
  }

  public byte[] encode() {
    ByteWriter out = new ByteWriter(32);
    ByteStrings.write(kind.name(), out);
    byte[] encoded = statistics == null ? new byte[0] : statistics.encode();
    out.putSized(encoded, 0, encoded.length);
    keys.forEach(key -> ByteStrings.write(key, out));
    return out.toBytes();
  }
}
