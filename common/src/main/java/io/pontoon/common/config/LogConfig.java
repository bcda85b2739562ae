package io.pontoon.common.config;

import io.pontoon.common.config.choice.LogLevel;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The logging settings, which nodes and routers share. */
@NullMarked
public final class LogConfig {
  private static final ValueKind<LogLevel> LEVELS =
      ValueKind.choice(LogLevel.class, LogLevel.SYNONYMS);

  public static final Setting<LogLevel> LEVEL =
      Setting.of(
          "log-level",
          LEVELS,
          "info",
          "the lowest severity that is logged; CONFIG SET loglevel overrides it on all nodes and"
              + " routers");
  public static final Setting<Optional<LogLevel>> RAFT_LEVEL =
      Setting.of(
          "raft-log-level",
          new ValueKind<Optional<LogLevel>>(
              "",
              LEVELS.allowed(),
              text -> text.isEmpty() ? Optional.empty() : Optional.of(LEVELS.reader().apply(text)),
              false,
              ValueKind.Syntax.of(LEVELS.syntax().pattern() + "|")),
          "",
          "a separate level for elections and replication; none: log-level");
  public static final Setting<Path> FILE =
      Setting.of(
          "log-file",
          ValueKind.optionalPath(),
          "",
          "the log file, rotated at 64 MB with three old files kept; none: standard output");

  static final List<Setting<?>> ALL = List.of(LEVEL, RAFT_LEVEL, FILE);

  private LogConfig() {}
}
