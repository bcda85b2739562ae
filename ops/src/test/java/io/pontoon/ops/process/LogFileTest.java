package io.pontoon.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class LogFileTest {
  private static final int LINE_BYTES = LogFile.RESERVE_BYTES_MAX / 2;

  @Test
  void linesBeyondItsPartOfTheReserveGoToTheStream(@TempDir Path dir) throws Exception {
    Path file = dir.resolve("log");
    AtomicLong reserve = new AtomicLong(Long.MAX_VALUE);
    ByteArrayOutputStream overflow = new ByteArrayOutputStream();
    LogFile log =
        new LogFile(
            file, _ -> reserve.get(), new PrintStream(overflow, true, StandardCharsets.UTF_8));
    start(log, file);
    LoggingEvent event = new LoggingEvent();
    event.setMessage("x".repeat(LINE_BYTES));
    event.setMDCPropertyMap(Map.of());

    for (int i = 0; i < 5; i++) {
      log.doAppend(event);
    }
    assertEquals(2L * LINE_BYTES, Files.size(file));
    assertEquals(3 * LINE_BYTES, overflow.size());

    reserve.set(0);
    log.doAppend(event);
    log.stop();
    assertEquals(3L * LINE_BYTES, Files.size(file));
  }

  private static void start(LogFile log, Path file) {
    LoggerContext context = new LoggerContext();
    PatternLayoutEncoder encoder = new PatternLayoutEncoder();
    encoder.setContext(context);
    encoder.setPattern("%msg");
    encoder.start();
    log.setContext(context);
    log.setEncoder(encoder);
    log.setRollingPolicy(new LogRotation(file));
    log.setTriggeringPolicy(new SizeBasedTriggeringPolicy<>());
    log.getTriggeringPolicy().start();
    log.start();
  }
}
