package io.pontoon.ops.mirror;

import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Where a mirror's data comes from. Each dump begins with it, so an import can judge the dump
 * before it deletes anything.
 *
 * @param cluster the ID that the archived cluster shows in CLUSTER INFO
 * @param cutTime the time of the data, in ms since 1970
 * @param dataBytes the memory that one copy of the keys takes without tiering
 */
@NullMarked
public record Origin(String cluster, String timeline, long cutTime, long dataBytes) {
  /** The name of the field of a dump and of INFO that holds the {@link #text}. */
  public static final String FIELD = "mirror_origin";

  /** The origin of a mirror that is loading, or is older than 0.8.0. */
  public static final Origin UNKNOWN = new Origin("unknown", "unknown", 0, 0);

  /** Ignores further words, which a later release may add. */
  public static Origin parse(@Nullable String text) {
    if (text == null || !text.matches("\\w{1,32} \\w{1,32}( [0-9]{1,18}){2}( .*)?")) {
      return UNKNOWN;
    }
    String[] words = text.split(" ", -1);
    return new Origin(words[0], words[1], Long.parseLong(words[2]), Long.parseLong(words[3]));
  }

  /** Whether the mirror with this INFO runs without {@code --for}, and so sends all data. */
  public static boolean isForPontoon(Map<String, String> info) {
    return info.getOrDefault("mirror_for", "pontoon").equals("pontoon");
  }

  public String text() {
    return cluster + " " + timeline + " " + cutTime + " " + dataBytes;
  }

  /** Whether a source has lost more than 99 of 100 keys, as after a flush. */
  public static boolean isEmptied(long keysBefore, long keys) {
    return keys * 100 < keysBefore;
  }
}
