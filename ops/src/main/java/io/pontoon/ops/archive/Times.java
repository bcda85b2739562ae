package io.pontoon.ops.archive;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Formats and parses times (ms since 1970), for object names and for users. */
@NullMarked
public final class Times {
  static final String IN_NAME = "\\d{8}T\\d{6}\\.\\d{3}Z";

  private static final DateTimeFormatter NAME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSSX", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final DateTimeFormatter SHOWN =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private Times() {}

  /** Formats a time in the form that {@code --at} accepts. */
  public static String shown(long time) {
    return SHOWN.format(Instant.ofEpochMilli(time));
  }

  /**
   * Reads a time with a zone, as ISO 8601, {@code date} and most logs write it.
   *
   * @throws java.time.format.DateTimeParseException if the text is not a time
   */
  public static long parse(String text) {
    String iso =
        text.strip()
            .toUpperCase(Locale.ROOT)
            .replaceFirst("^(\\S{10}) +", "$1T")
            .replace(',', '.')
            .replaceFirst("([+-]00:?00) +(UTC|GMT)$", "$1")
            .replaceFirst(" *(UTC|GMT|Z)$", "Z")
            .replaceFirst(" *([+-]\\d\\d):?(\\d\\d)$", "$1:$2")
            .replaceFirst("(:[\\d.]+) *([+-]\\d\\d)$", "$1$2:00");
    return OffsetDateTime.parse(iso).toInstant().toEpochMilli();
  }

  static String inName(long time) {
    return NAME.format(Instant.ofEpochMilli(time));
  }

  static long ofName(String text) {
    return NAME.parse(text, Instant::from).toEpochMilli();
  }
}
