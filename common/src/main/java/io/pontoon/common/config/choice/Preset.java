package io.pontoon.common.config.choice;

import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Named defaults for syncing the log and for taking snapshots. */
@NullMarked
public enum Preset {
  NONE,
  HIGH_VALUE,
  HIGH_DURABILITY,
  BALANCED,
  HIGH_PERFORMANCE,
  DEVELOPMENT;

  /** The presets' names as they are written in camel case. They are matched case-insensitively. */
  public static final Map<String, Preset> SYNONYMS =
      Map.of(
          "highvalue", HIGH_VALUE,
          "highdurability", HIGH_DURABILITY,
          "highperformance", HIGH_PERFORMANCE);

  /** The values as they would be written in a file, by the names of their settings. */
  public Map<String, String> settings() {
    return switch (this) {
      case NONE -> Map.of();
      case HIGH_VALUE -> settings("always", "16mb", "15m");
      case HIGH_DURABILITY -> settings("always", "32mb", "30m");
      case BALANCED -> settings("everysec", "64mb", "1h");
      case HIGH_PERFORMANCE -> settings("os", "128mb", "2h");
      // No snapshots are taken until the log reaches wal.bytes-max.
      case DEVELOPMENT -> settings("everysec", "64gb", "0");
    };
  }

  private static Map<String, String> settings(String fsync, String bytes, String age) {
    return Map.of("wal.fsync", fsync, "snapshot.after-bytes", bytes, "snapshot.after-age", age);
  }
}
