package io.pontoon.ops.archive;

import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The name of a log object within its timeline: {@code log/SEQUENCE-TIME-RUN-RANGE[-flush]}. Names
 * alone give the ranges and gaps, and tell which objects index a flush.
 *
 * @param time the time of the last consistent cut in this object or before it
 * @param run the run ID of the archiver that wrote it, so that a late upload overwrites nothing
 * @param range 1 at first, and one more after each gap
 */
@NullMarked
public record LogName(long sequence, long time, String run, int range, boolean hasFlushes) {
  private static final Pattern FORM =
      Pattern.compile(
          "log/(\\d{12})-(" + Times.IN_NAME + ")-([0-9a-f]{16})-([1-9]\\d{0,8})(-flush)?");

  /** Parses a log object's name; returns null if the text is not one. */
  public static @Nullable LogName parse(String text) {
    Matcher parts = FORM.matcher(text);
    try {
      return parts.matches()
          ? new LogName(
              Long.parseLong(parts.group(1)),
              Times.ofName(parts.group(2)),
              parts.group(3).intern(), // 600,000 names a week share a few run IDs.
              Integer.parseInt(parts.group(4)),
              parts.group(5) != null)
          : null;
    } catch (DateTimeParseException noTime) {
      return null;
    }
  }

  /** The prefix of the names with this sequence number. */
  public static String prefix(long sequence) {
    return String.format(Locale.ROOT, "log/%012d-", sequence);
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "log/%012d-%s-%s-%d%s",
        sequence,
        Times.inName(time),
        run,
        range,
        hasFlushes ? "-flush" : "");
  }
}
