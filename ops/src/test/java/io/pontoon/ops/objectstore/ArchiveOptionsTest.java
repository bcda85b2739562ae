package io.pontoon.ops.objectstore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.ArchiveConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.config.choice.Encryption;
import io.pontoon.common.config.choice.PathStyle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

class ArchiveOptionsTest {
  @Command(name = "verb")
  static final class Verb {
    @Parameters(arity = "0..1")
    String url;

    @Mixin ArchiveOptions archive = new ArchiveOptions();
  }

  @Test
  void flagsOverrideTheFile(@TempDir Path dir) throws IOException, StartupException {
    Path file = dir.resolve("archive.yaml");
    Files.writeString(file, "archive:\n  url: file:///x\n  retention: 90d\n  interval: 5s\n");
    Verb verb =
        parse("--config", file.toString(), "--archive.encryption", "none", "--archive.interval=2s");
    ArchiveConfig config = verb.archive.config();
    assertEquals(Encryption.NONE, config.get(ArchiveConfig.ENCRYPTION));
    assertEquals(2000, config.get(ArchiveConfig.INTERVAL));
    assertEquals(Duration.ofDays(90).toMillis(), config.retentionMillis());
    assertEquals("file:///x/a", verb.archive.open(verb.url).url("a"));
    assertTrue(new CommandLine(new Verb()).getUsageMessage().contains("--archive.key-file"));
  }

  @Test
  void theKeyFileMayBeAMountedSecret(@TempDir Path dir) throws IOException, StartupException {
    Files.createDirectory(dir.resolve("..data"));
    Path file = Files.writeString(dir.resolve("any-name"), "ab".repeat(32));
    ArchiveOptions mounted = parse("--archive.key-file", dir.toString()).archive;
    byte[] object = mounted.writer().seal("a", new byte[3]);
    assertEquals(3, parse("--archive.key-file=" + file).archive.reader().open("a", object).length);
    Files.createFile(dir.resolve("other"));
    assertRefused("2 files", mounted::writer);
  }

  @Test
  void aSwitchNeedsNoValue() throws StartupException {
    Verb bare = parse("--archive.path-style", "s3://b/p");
    assertEquals("s3://b/p", bare.url);
    assertEquals(PathStyle.ON, bare.archive.config().get(ArchiveConfig.PATH_STYLE));
    Verb valued = parse("--archive.path-style", "false", "s3://b/p");
    assertEquals(PathStyle.OFF, valued.archive.config().get(ArchiveConfig.PATH_STYLE));
  }

  @Test
  void mistakesNameTheRemedy() {
    assertRefused("openssl rand -hex 32", () -> parse().archive.writer());
    assertRefused("archive.url", () -> parse().archive.open(null));
    assertRefused("aes-256-gcm, none", () -> parse("--archive.encryption=x").archive.config());
    assertRefused("s3://bucket/prefix", () -> open("gs://b/p", Map.of()));
    assertRefused("file:///absolute/path", () -> open("file://relative", Map.of()));
    assertRefused("s3://bucket/prefix", () -> open("s3:///p", Map.of()));
    assertRefused("AWS_ACCESS_KEY_ID", () -> open("s3://id:hunter2@b/p", Map.of()));
    assertRefused("https://", () -> open("s3://b", Map.of("AWS_ENDPOINT_URL", "localhost:9000")));
    assertRefused("--archive.instance-metadata", () -> open("s3://b/p", Map.of()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"30", "0", "3599999", " 604800 "})
  void aSmallRetentionWithoutAUnitPrunesNothing(String number) throws StartupException {
    ArchiveConfig config = parse("--archive.retention", number).archive.config();
    assertTrue(config.retentionMillis() > Duration.ofDays(1_000_000).toMillis());
    assertTrue(config.retentionWarning().orElseThrow().contains("nothing is pruned"));
  }

  @Test
  void aLargeRetentionWithoutAUnitIsMilliseconds() throws StartupException {
    ArchiveConfig bare = parse("--archive.retention", "604800000").archive.config();
    assertEquals(Duration.ofDays(7).toMillis(), bare.retentionMillis());
    assertTrue(bare.retentionWarning().orElseThrow().contains("read as milliseconds"));
    ArchiveConfig brief = parse("--archive.retention", "30ms").archive.config();
    assertEquals(30, brief.retentionMillis());
    assertTrue(brief.retentionWarning().isEmpty());
  }

  @Test
  void anExistingDirectoryMayResembleAUrl() throws IOException, StartupException {
    Path existing = Files.createTempDirectory(Path.of(""), "s3:bucket");
    try {
      open(existing.toString(), Map.of());
    } finally {
      Files.delete(existing);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "s3:bucket/prod",
        "s3:/bucket",
        "s3//bucket",
        "s3;//bucket",
        "S3:bucket",
        " s3://bucket",
        "://bucket",
        "s3:id:hunter2@bucket",
        "file:archive",
        "store:9000/bucket",
        "bucket/prod"
      })
  void aMistypedUrlIsNoDirectory(String url) throws StartupException {
    Map<String, String> environment = Map.of("AWS_ENDPOINT_URL", "http://127.0.0.1:1");
    assertRefused("s3://bucket/prefix", () -> open(url, environment));
    open("./" + url, environment);
  }

  private static void open(String url, Map<String, String> environment) throws StartupException {
    ObjectStores.open(url, ArchiveConfig.defaults(), environment).close();
  }

  private static Verb parse(String... args) {
    return CommandLine.populateCommand(new Verb(), args);
  }

  private static void assertRefused(String words, Executable call) {
    String message = assertThrows(StartupException.class, call).getMessage();
    assertTrue(message.contains(words), message);
    assertFalse(message.contains("hunter2"), message);
  }
}
