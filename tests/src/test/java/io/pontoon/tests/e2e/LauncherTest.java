package io.pontoon.tests.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The launcher script in the shell environments of its users. */
@Tag("integration")
final class LauncherTest {
  @Test
  void startsByARelativePathWithAnExportedCdpath() {
    String checkout = Places.launcher().getParent().getParent().toString();
    Processes.Ended version =
        Processes.run(
            Await.PATIENCE,
            Map.of("CDPATH", ".", "PONTOON_NO_BUILD", "1"),
            new byte[0],
            List.of("bash", "-c", "cd \"$0\" && ops/pontoon version", checkout));
    assertEquals(0, version.exit(), version.text());
    assertTrue(version.out().startsWith("pontoon "), version.text());
  }

  @Test
  void usesNoClassArchiveThatIsOlderThanALibrary(@TempDir Path checkout) throws IOException {
    Path ops = createBuiltCheckout(checkout);
    assertTrue(jvmArguments(checkout).contains("-XX:SharedArchiveFile="));

    write(ops.resolve("target/lib/node.jar"), "rebuilt jar", 3);
    assertFalse(jvmArguments(checkout).contains("-XX:SharedArchiveFile="));
  }

  /** The second link to the file stands for a running JVM that has mapped it. */
  @Test
  void aFailedRenewalLeavesTheClassArchiveToRunningProcesses(@TempDir Path checkout)
      throws IOException {
    Path ops = createBuiltCheckout(checkout);
    Path archive = ops.resolve("target/pontoon.jsa");
    Path mapped = Files.createLink(checkout.resolve("mapped"), archive);
    write(ops.resolve("target/lib/node.jar"), "rebuilt jar", 3);

    launch(checkout, "", "dev");

    assertEquals("", Files.readString(archive));
    assertEquals("archive", Files.readString(mapped));
  }

  /** Returns the directory {@code ops}. The checkout's JVM only prints its arguments. */
  private static Path createBuiltCheckout(Path checkout) throws IOException {
    Path ops = Files.createDirectory(checkout.resolve("ops"));
    Files.copy(Places.launcher(), ops.resolve("pontoon"), StandardCopyOption.COPY_ATTRIBUTES);
    for (String name : List.of("find-jdk", "jvm")) {
      Files.createSymbolicLink(ops.resolve(name), Places.launcher().resolveSibling(name));
    }
    write(checkout.resolve("jdk/release"), "JAVA_VERSION=\"25\"", 0);
    write(checkout.resolve("jdk/bin/java"), "#!/bin/sh\necho \"$@\"", 0);
    assertTrue(checkout.resolve("jdk/bin/java").toFile().setExecutable(true));
    write(ops.resolve("target/pontoon.jar"), "jar", 1);
    write(ops.resolve("target/lib/node.jar"), "jar", 1);
    write(ops.resolve("target/pontoon.jsa"), "archive", 2);
    return ops;
  }

  private static void write(Path file, String text, int day) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
    Files.setLastModifiedTime(file, FileTime.from(day, TimeUnit.DAYS));
  }

  private static String jvmArguments(Path checkout) {
    return launch(checkout, "1", "version");
  }

  private static String launch(Path checkout, String noBuild, String command) {
    String jdk = checkout.resolve("jdk").toString();
    Processes.Ended ended =
        Processes.run(
            Await.PATIENCE,
            Map.of("JAVA_HOME", jdk, "PONTOON_NO_BUILD", noBuild, "PONTOON_JAVA_OPTS", ""),
            new byte[0],
            List.of(checkout.resolve("ops/pontoon").toString(), command));
    assertEquals(0, ended.exit(), ended.text());
    return ended.out();
  }
}
