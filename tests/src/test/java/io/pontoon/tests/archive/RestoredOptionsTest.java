package io.pontoon.tests.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.option.BackupOptions;
import io.pontoon.common.command.option.ConfigOption;
import io.pontoon.common.config.HostPort;
import io.pontoon.ops.backup.BackupFile;
import io.pontoon.ops.backup.BackupSummary;
import io.pontoon.ops.client.Access;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.RedisServer;
import io.pontoon.tests.harness.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Changes every option, and checks that a backup and an archive both carry it into a new cluster.
 */
@Tag("integration")
final class RestoredOptionsTest {
  private static final int KEYS = 20;

  /**
   * Test values for the options whose syntax does not suggest one, or whose value must be harmless.
   */
  private static final Map<String, String> SAMPLES =
      Map.ofEntries(
          Map.entry("auto-shards", "yes"),
          Map.entry("bf-error-rate", "0.02"),
          Map.entry("client-output-buffer-limit", "pubsub 4194304 1048576 30"),
          Map.entry("default-expiry", "3600"),
          Map.entry("latency-tracking-info-percentiles", "90"),
          Map.entry("maxmemory", "1073741824"),
          Map.entry("maxmemory-clients", "104857600"),
          Map.entry("notify-keyspace-events", "KEA"),
          Map.entry("redis-version", "7.4.0"),
          Map.entry("save", "60 1"),
          Map.entry("ts-ignore-max-val-diff", "0.5"));

  @TempDir private static Path directory;
  private static final Map<String, String> CHANGED = new TreeMap<>();
  private static TestCluster source;

  private static Path file(String name) {
    return directory.resolve(name + ".rdb");
  }

  /**
   * Changes every option. Records an archive point before the changes, and a second point and a
   * backup after them.
   */
  @BeforeAll
  static void changeEveryOption() throws Exception {
    source = TestCluster.start(1, 2);
    try (RespConnection client = source.connect();
        SteppedArchive archive = new SteppedArchive(source.port(), directory.resolve("archive"))) {
      client.ask("FLUSHALL");
      for (int i = 0; i < KEYS; i++) {
        client.ask("SET", "key:" + i, "x".repeat(100_000));
      }
      archive.start();
      archive.base();
      long before = archive.cut();
      client.ask("CONFIG", "SET", "slowlog-max-len", "7");
      long idle = archive.cut();
      for (ConfigOption option : ConfigOption.all().values().stream().distinct().toList()) {
        if (option.scope().isOfCluster()) {
          change(client, option);
        }
      }
      long after = archive.cut();
      for (Map.Entry<String, Long> point :
          Map.of("before", before, "idle", idle, "after", after).entrySet()) {
        SteppedArchive.save(
            SteppedArchive.restore(archive.catalog()).at(point.getValue(), false),
            file(point.getKey()));
      }
      client.ask("FT.CONFIG", "SET", "DEFAULT_DIALECT", "2");
      client.ask("FT.CONFIG", "SET", "TIMEOUT", "7000");
      backUp("backup");
      client.ask("CONFIG", "SET", "maxmemory-policy", "noeviction", "maxmemory", "1000000");
      backUp("tight");
    } finally {
      source.close();
    }
  }

  private static void backUp(String name) throws IOException {
    new BackupFile(new Endpoint(new HostPort("127.0.0.1", source.port()), Access.OPEN), file(name))
        .save();
  }

  private static void change(RespConnection client, ConfigOption option) {
    String name = option.name();
    String before = value(client, name);
    client.ask("CONFIG", "SET", name, SAMPLES.getOrDefault(name, other(option, before)));
    assertNotEquals(before, value(client, name), name + " needs a value in SAMPLES");
    if (BackupOptions.whyLeftOut(option).isEmpty()) {
      CHANGED.put(name, value(client, name));
    }
  }

  /** Returns a valid value for the option that differs from {@code current}. */
  private static String other(ConfigOption option, String current) {
    Stream<String> near =
        current.matches("-?[0-9]+")
            ? Stream.of(1, -1).map(step -> Long.toString(Long.parseLong(current) + step))
            : Stream.concat(Stream.of("yes", "no"), Stream.of(option.allowed().split(" ")));
    return near.filter(value -> !value.equals(current) && isValid(option, value))
        .findFirst()
        .orElse(current);
  }

  private static boolean isValid(ConfigOption option, String value) {
    try {
      return option.normalize(value, option.defaultValue()).equals(value);
    } catch (IllegalArgumentException invalid) {
      return false;
    }
  }

  private static String value(RespConnection client, String name) {
    return client.ask("CONFIG", "GET", name).parts().getLast().utf8();
  }

  private static Map<String, String> options(String name) throws IOException {
    return new TreeMap<>(BackupSummary.read(file(name)).options());
  }

  private static String restore(TestCluster target, Path file) {
    Processes.Ended ended =
        target.pontoon("restore", file.toString(), "--server=127.0.0.1:" + target.port());
    assertEquals(0, ended.exit(), ended.text());
    return ended.text();
  }

  private static void assertHas(String words, String text) {
    assertTrue(text.contains(words), text);
  }

  @Test
  void backupsAndArchivesHaveTheOptionsOfTheirMoment() throws IOException {
    assertEquals(Map.of("redis-version", "8.8.0"), options("before"));
    assertEquals(Map.of("redis-version", "8.8.0", "slowlog-max-len", "7"), options("idle"));
    assertEquals(CHANGED, options("after"));
    assertEquals(CHANGED, options("backup"));
    String dump = Files.readString(file("backup"), StandardCharsets.ISO_8859_1);
    for (String secret : List.of("outcome-key", "archive-", "protected-mode", "expiry-paused")) {
      assertFalse(dump.contains(secret), secret);
    }
  }

  @Test
  void aNewClusterGetsThemUnlessItHasSetThemItself() {
    try (TestCluster target = TestCluster.start(1, 1);
        RespConnection client = target.connect()) {
      client.ask("FLUSHALL");
      client.ask("CONFIG", "SET", "hz", "10", "lfu-log-factor", "3");
      client.ask("FT.CONFIG", "SET", "TIMEOUT", "9000");
      Map<String, String> expected = new TreeMap<>(CHANGED);
      expected.putAll(Map.of("hz", "10", "lfu-log-factor", "3", "auto-shards", "no"));

      String printed = restore(target, file("backup"));

      expected.forEach((name, value) -> assertEquals(value, value(client, name), name));
      CHANGED.keySet().forEach(name -> assertHas("set: " + name + " ", printed));
      assertHas("option set: redis-version 7.4.0", printed);
      assertHas("option not set: hz 11, because the cluster has set it to 10 itself", printed);
      assertEquals("2", value(client, "search-default-dialect"));
      assertEquals("9000", value(client, "search-timeout"));
      assertHas("option not set: FT.CONFIG TIMEOUT 7000", printed);
      assertEquals(KEYS, client.ask("DBSIZE").number());
      assertEquals(-1, client.ask("TTL", "key:0").number());
    }
  }

  @Test
  @Tag("long")
  void aChosenVersionStaysAndALimitBelowTheKeysIsLeft() {
    try (TestCluster target = TestCluster.start(1, 1, "--set", "memory.policy=allkeys-lru");
        RespConnection client = target.connect()) {
      client.ask("FLUSHALL");
      client.ask("CONFIG", "SET", "redis-version", "8.8.0");

      String printed = restore(target, file("tight"));

      assertHas("option not set: maxmemory 1000000, because the restored keys use", printed);
      assertEquals("0", value(client, "maxmemory"));
      assertEquals("allkeys-lru", value(client, "maxmemory-policy"));
      assertEquals("8.8.0", value(client, "redis-version"));
      assertEquals(KEYS, client.ask("DBSIZE").number());
    }
  }

  /** An empty {@code release} means the installed Redis 7.0. */
  @ParameterizedTest
  @ValueSource(strings = {"", "redis-8.8"})
  void redisLoadsTheDumpAndItsOwnDumpHasNoOptions(String release, @TempDir Path own)
      throws IOException {
    Path dump = Files.copy(file("backup"), own.resolve("dump.rdb"));
    String[] settings = {"--dir", own.toString()};
    try (RedisServer redis =
            release.isEmpty()
                ? new RedisServer(settings)
                : RedisServer.ofRelease(release, settings);
        RespConnection client = redis.connect()) {
      assertEquals(KEYS, client.ask("DBSIZE").number());
      client.ask("SAVE");
    }
    assertEquals(Map.of(), BackupSummary.read(dump).options());
    assertFalse(BackupSummary.read(dump).lacksVersion());
  }
}
