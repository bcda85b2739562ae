package io.pontoon.ops.process;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.joran.spi.ConsoleTarget;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.util.FileSize;
import io.pontoon.common.config.LogConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.config.choice.LogLevel;
import io.pontoon.common.env.ErrorText;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/** Where log lines go. Set up in code: reading an XML file would cost a tenth of the start. */
public final class Logging {
  /** No line may begin with a brace, or a client's text could pass for an audit record. */
  private static final String PATTERN =
      "%d{yyyy-MM-dd'T'HH:mm:ss.SSS} %-5level %-16thread %logger{0}: "
          + "%replace(%msg%n%ex{12}){'\\v(\\h*[{])', ' $1'}";

  private static final List<String> RAFT_LOGGERS =
      List.of("io.pontoon.node.replica", "io.pontoon.node.lane", "io.pontoon.node.heartbeat");
  private static final long FILE_BYTES_MAX = 64 << 20;

  private Logging() {}

  /** For a process whose standard output is its log. */
  public static void toConsole() {
    ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
    start(appender);
  }

  /** For a process whose standard output carries data. */
  public static void toStandardError() {
    ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
    appender.setTarget(ConsoleTarget.SystemErr.getName());
    start(appender);
  }

  /** For a process whose screen belongs to a person. */
  public static void toFile(Path file) throws StartupException {
    create(file);
    start(rotating(file));
  }

  /** Applies the settings of {@link LogConfig}. With an empty path the log stays where it is. */
  public static void configure(LogLevel level, Optional<LogLevel> raftLevel, Path file)
      throws StartupException {
    if (!file.toString().isEmpty()) {
      create(file);
      start(rotating(file));
    }
    level(level);
    for (String name : RAFT_LOGGERS) {
      context().getLogger(name).setLevel(raftLevel.map(Logging::logback).orElse(null));
    }
  }

  /** Libraries log no more than at INFO: their debug output would bury Pontoon's. */
  static void level(LogLevel wanted) {
    Level level = logback(wanted);
    context().getLogger("io.pontoon").setLevel(level);
    context().getLogger(Logger.ROOT_LOGGER_NAME).setLevel(atLeast(Level.INFO, level));
    // Who comes and goes is told by Pontoon itself, in one line each.
    context().getLogger("io.atomix").setLevel(atLeast(Level.WARN, level));
  }

  private static Level atLeast(Level floor, Level level) {
    return level.isGreaterOrEqual(floor) ? level : floor;
  }

  private static Level logback(LogLevel level) {
    return Level.toLevel(level.name());
  }

  private static LoggerContext context() {
    return (LoggerContext) LoggerFactory.getILoggerFactory();
  }

  private static LogFile rotating(Path file) {
    PrintStream console =
        new PrintStream(ConsoleTarget.SystemErr.getStream(), true, StandardCharsets.UTF_8);
    LogFile appender = new LogFile(file, NodeReserves.OF_PROCESS, console);
    appender.setContext(context());
    SizeBasedTriggeringPolicy<ILoggingEvent> trigger = new SizeBasedTriggeringPolicy<>();
    trigger.setContext(context());
    trigger.setMaxFileSize(new FileSize(FILE_BYTES_MAX));
    appender.setRollingPolicy(new LogRotation(file));
    appender.setTriggeringPolicy(trigger);
    trigger.start();
    return appender;
  }

  private static void create(Path file) throws StartupException {
    try {
      Files.createDirectories(file.toAbsolutePath().getParent());
      Files.newOutputStream(
              file,
              java.nio.file.StandardOpenOption.CREATE,
              java.nio.file.StandardOpenOption.APPEND)
          .close();
    } catch (IOException e) {
      throw StartupException.storage("cannot write " + file + ": " + ErrorText.of(e), e);
    }
  }

  private static void start(OutputStreamAppender<ILoggingEvent> appender) {
    LoggerContext context = context();
    context.reset();
    PatternLayoutEncoder encoder = new PatternLayoutEncoder();
    encoder.setContext(context);
    encoder.setPattern(PATTERN);
    encoder.start();
    appender.setContext(context);
    appender.setEncoder(encoder);
    appender.start();
    context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(appender);
    level(LogLevel.INFO);
  }
}
