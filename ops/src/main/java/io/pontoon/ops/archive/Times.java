package io.pontoon.ops.archive;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** The forms of a time, which is ms since 1970, in names and for people. */
@NullMarked
public final class Times {
  static final String IN_NAME = "\\d{8}T\\d{6}\\.\\d{3}Z";

  private static final DateTimeFormatter NAME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSSX", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final DateTimeFormatter SHOWN =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private Times() {}

  /** In the form that {@code --at} takes. */
  public static String shown(long time) {
    return SHOWN.format(Instant.ofEpochMilli(time));
  }

  static String inName(long time) {
    return NAME.format(Instant.ofEpochMilli(time));
  }

  static long ofName(String text) {
    return NAME.parse(text, Instant::from).toEpochMilli();
  }
}
