package io.pontoon.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.config.choice.LogLevel;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

class LoggingTest {
  @AfterEach
  void restore() {
    Logging.toConsole();
  }

  @Test
  void threeOldFilesAreKept(@TempDir Path dir) throws Exception {
    Path file = dir.resolve("log");
    for (int i = 1; i <= 5; i++) {
      Files.writeString(file, "part " + i);
      new LogRotation(file).rollover();
    }
    assertEquals("part 5", Files.readString(dir.resolve("log.1")));
    assertEquals("part 3", Files.readString(dir.resolve("log.3")));
    assertFalse(Files.exists(dir.resolve("log.4")));
  }

  @Test
  void theLogOfADevelopmentClusterIsRotated(@TempDir Path dir) throws Exception {
    Path file = dir.resolve("log");
    try (RandomAccessFile full = new RandomAccessFile(file.toFile(), "rw")) {
      full.setLength(64 << 20);
    }
    Logging.toFile(file);
    LoggerFactory.getLogger(LoggingTest.class).warn("one more line");

    assertEquals(64 << 20, Files.size(dir.resolve("log.1")));
  }

  @Test
  void noMessageCanPassForAnAuditRecord(@TempDir Path dir) throws Exception {
    Path file = dir.resolve("log");
    Logging.configure(LogLevel.INFO, Optional.empty(), file);
    LoggerFactory.getLogger(LoggingTest.class)
        .warn("a\n{\"forged\":1}\r  {}", "{b", new IllegalStateException("\n{c"));

    List<String> lines = Files.readAllLines(file);
    assertEquals("a {\"forged\":1}   {b", lines.getFirst().replaceFirst(".*LoggingTest: ", ""));
    assertEquals("java.lang.IllegalStateException:  {c", lines.get(1));
    assertEquals(1, lines.stream().filter(line -> line.contains("{c")).count());
  }

  @Test
  void theSettingsApplyUntilTheClusterSetsALevel(@TempDir Path dir) throws Exception {
    Path file = dir.resolve("logs (1) 100%/pontoon.log");
    Logger log = LoggerFactory.getLogger(LoggingTest.class);
    Logger raft = LoggerFactory.getLogger("io.pontoon.node.replica.Replica");
    ClusterLogLevel cluster = new ClusterLogLevel();

    Logging.configure(LogLevel.WARN, Optional.of(LogLevel.ERROR), file);
    cluster.apply(ClusterSettings.DEFAULTS);
    log.info("hidden");
    log.warn("first");
    cluster.apply(ClusterSettings.DEFAULTS.with(Map.of("loglevel", "debug")));
    log.debug("second");
    raft.warn("hidden");
    LoggerFactory.getLogger("io.netty").debug("hidden");

    assertEquals(
        List.of("first", "log level is debug, by CONFIG SET loglevel", "second"),
        Files.readAllLines(file).stream().map(line -> line.replaceFirst(".*: ", "")).toList());
  }
}
