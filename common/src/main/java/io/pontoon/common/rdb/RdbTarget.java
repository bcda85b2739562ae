package io.pontoon.common.rdb;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The server that a dump is written for. Most data has one encoding that all servers load. The
 * exceptions are hash fields with an expiry, the stream state that Redis 8 added, and stream
 * strings whose listpack entry is exactly 2^14 - 1, 2^21 - 1 or 2^28 - 1 bytes long.
 *
 * @param release 100 times the major version, plus the minor version; 0 for {@link #DEFAULT}
 */
@NullMarked
public record RdbTarget(boolean isValkey, int release) {
  /**
   * The target that keeps all data, each feature in the encoding of the oldest Redis that supports
   * it.
   */
  public static final RdbTarget DEFAULT = new RdbTarget(false, 0);

  private static final Pattern NAME =
      Pattern.compile("(redis|valkey)-([0-9]{1,2})\\.([0-9]{1,2})(\\.[0-9]+)?");

  /**
   * Parses a name such as {@code redis-8.8} or {@code valkey-9.1}.
   *
   * @throws IllegalArgumentException if it names no Redis or Valkey from 7.0 on
   */
  public static RdbTarget parse(String name) {
    Matcher parts = NAME.matcher(name.toLowerCase(Locale.ROOT));
    if (!parts.matches() || Integer.parseInt(parts.group(2)) < 7) {
      throw new IllegalArgumentException(
          "'" + name + "' is not a server from 7.0 on; write it like redis-8.8 or valkey-9.1");
    }
    int release = releaseOf(parts.group(2) + "." + parts.group(3));
    return new RdbTarget(parts.group(1).equals("valkey"), release);
  }

  /** The {@link #release} of a version such as 8.2.1; 0 if the text is none. */
  public static int releaseOf(String version) {
    String[] numbers = version.split("\\.", -1);
    return version.matches("[0-9]{1,4}\\.[0-9]{1,2}(\\..*)?")
        ? 100 * Integer.parseInt(numbers[0]) + Integer.parseInt(numbers[1])
        : 0;
  }

  public boolean hasFieldExpiry() {
    return equals(DEFAULT) || release >= (isValkey ? 900 : 704);
  }

  /**
   * Whether the server can load the stream state that Redis 8 added: released pending entries and
   * idempotent producers.
   */
  public boolean hasStreamExtensions() {
    return equals(DEFAULT) || (!isValkey && release >= 808);
  }

  /**
   * Whether the server expects the shortest possible encoding of the length that ends each listpack
   * entry.
   */
  boolean hasShortestBackLengths() {
    return release >= (isValkey ? 901 : 808);
  }

  /** The first nine bytes of a dump. */
  String header() {
    return isValkey && hasFieldExpiry()
        ? "VALKEY0" + RdbVersion.VALKEY_9
        : "REDIS00" + RdbVersion.REDIS_7_0;
  }

  @Override
  public String toString() {
    return (isValkey ? "valkey-" : "redis-") + release / 100 + "." + release % 100;
  }
}
