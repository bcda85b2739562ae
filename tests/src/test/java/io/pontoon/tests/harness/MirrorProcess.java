package io.pontoon.tests.harness;

import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.Randomness;
import io.pontoon.ops.objectstore.MasterKeys;
import io.pontoon.ops.objectstore.Sealer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Runs {@code pontoon mirror} on an encrypted copy of a release's archive, without a cluster. */
public final class MirrorProcess implements AutoCloseable {
  private static final String ARCHIVE = "/releases/39709de4/archive.zip";
  private static final String KEY = "test " + "a".repeat(64);

  private final Launcher launcher = new Launcher("mirror");
  private final Path output = launcher.dir().resolve("mirror.log");
  private final int port = Places.freePort();

  public MirrorProcess() throws IOException, StartupException {
    Path archive = launcher.dir().resolve("archive");
    Sealer sealer = Sealer.encrypting(MasterKeys.parse(KEY, "a test"), Randomness.system());
    try (ZipInputStream zip = new ZipInputStream(getClass().getResourceAsStream(ARCHIVE))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        if (!entry.isDirectory()) {
          String name = entry.getName();
          byte[] content = Sealer.unencrypted().open(name, zip.readAllBytes());
          Files.createDirectories(archive.resolve(name).getParent());
          Files.write(archive.resolve(name), sealer.seal(name, content));
        }
      }
    }
    launcher.environment().put("PONTOON_ARCHIVE_URL", "file://" + archive);
    launcher.environment().put("PONTOON_ARCHIVE_KEY_FILE", file("key", KEY));
    launcher.environment().put("PONTOON_DATA_DIR", launcher.dir().resolve("data").toString());
    launcher.environment().put("PONTOON_MIRROR_PORT", Integer.toString(port));
  }

  /** Writes a file that is deleted with this object, and returns its path. */
  public String file(String name, String text) throws IOException {
    return Files.writeString(launcher.dir().resolve(name), text).toString();
  }

  /** Runs a mirror that ends by itself. */
  public Processes.Ended run(String... flags) {
    return launcher.run(command(flags));
  }

  /** Starts a mirror, waits until it has loaded the archive, and returns its port. */
  public int start(String... flags) {
    Process process = launcher.start(output, command(flags));
    Await.until(
        () -> "the mirror is ready; it said: " + Processes.read(output),
        Await.PATIENCE,
        () -> !process.isAlive() || Processes.read(output).contains("ready with"));
    if (!process.isAlive()) {
      throw new IllegalStateException("the mirror has ended: " + Processes.read(output));
    }
    return port;
  }

  private static String[] command(String... flags) {
    return Stream.concat(Stream.of("mirror"), Stream.of(flags)).toArray(String[]::new);
  }

  @Override
  public void close() {
    launcher.close();
  }
}
