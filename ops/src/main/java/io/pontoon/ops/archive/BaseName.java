package io.pontoon.ops.archive;

import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The directory of a base within its timeline: {@code base/SEQUENCE-TIME-RUN/}.
 *
 * @param sequence the sequence number of its anchor, the last log object that was stored before the
 *     base was taken
 * @param time the base's time; it contains no write that was sent later
 */
@NullMarked
public record BaseName(long sequence, long time, String run) {
  private static final Pattern OBJECT =
      Pattern.compile("base/(\\d{12})-(" + Times.IN_NAME + ")-([0-9a-f]{16})/(manifest|\\d+-\\d+)");

  /** The base that a manifest or piece belongs to; null if the text names neither. */
  static @Nullable BaseName ofObject(String text) {
    Matcher parts = OBJECT.matcher(text);
    try {
      return parts.matches()
          ? new BaseName(
              Long.parseLong(parts.group(1)), Times.ofName(parts.group(2)), parts.group(3))
          : null;
    } catch (DateTimeParseException noTime) {
      return null;
    }
  }

  /** Compares by log order, because times can repeat or decrease after a clock was set back. */
  boolean isBefore(BaseName other) {
    return sequence == other.sequence ? time < other.time : sequence < other.sequence;
  }

  public String manifest() {
    return this + "manifest";
  }

  /** The bases whose objects include a manifest, in the iteration order of {@code objects}. */
  static List<BaseName> finished(Map<BaseName, List<String>> objects) {
    return objects.entrySet().stream()
        .filter(base -> base.getValue().contains(base.getKey().manifest()))
        .map(Map.Entry::getKey)
        .toList();
  }

  public String piece(int group, int number) {
    return this + (group + "-" + number);
  }

  @Override
  public String toString() {
    return String.format(Locale.ROOT, "base/%012d-%s-%s/", sequence, Times.inName(time), run);
  }
}
