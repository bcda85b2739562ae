package io.pontoon.common.config.choice;

import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The lowest severity that a process logs. */
@NullMarked
public enum LogLevel {
  DEBUG("debug"),
  INFO("notice"),
  WARN("warning"),
  ERROR("warning"),
  OFF("nothing");

  /** Redis's names for the log levels. */
  public static final Map<String, LogLevel> SYNONYMS =
      Map.of("verbose", DEBUG, "notice", INFO, "warning", WARN, "nothing", OFF);

  private final String redisName;

  LogLevel(String redisName) {
    this.redisName = redisName;
  }

  /** The level for a value of {@code CONFIG SET loglevel}. */
  public static LogLevel ofRedisName(String name) {
    LogLevel level = SYNONYMS.get(name);
    return level != null ? level : valueOf(name.toUpperCase(Locale.ROOT));
  }

  /** The nearest of Redis's levels, for {@code CONFIG GET loglevel}. */
  public String redisName() {
    return redisName;
  }
}
