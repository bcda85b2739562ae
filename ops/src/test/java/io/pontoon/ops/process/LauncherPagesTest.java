package io.pontoon.ops.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LauncherPagesTest {
  @TempDir Path root;

  @Test
  void serversAskForHugePagesWhereTheKernelWaitsForThat() throws IOException {
    mode("always [madvise] never");
    assertTrue(options("node").contains("-XX:+UseTransparentHugePages"));
    assertEquals(options("node"), options("router"));
    assertEquals("", options("cli"));
  }

  @Test
  void otherSystemsGetNoOption() throws IOException {
    assertEquals("", options("node"));
    mode("always madvise [never]");
    assertEquals("", options("node"));
  }

  private void mode(String text) throws IOException {
    Path directory = Files.createDirectories(root.resolve("sys/kernel/mm/transparent_hugepage"));
    Files.writeString(directory.resolve("enabled"), text + "\n");
  }

  private String options(String role) throws IOException {
    String script = "set -euo pipefail; . ./jvm/pages; huge_pages \"$1\" \"$0\" || echo failed";
    Process bash =
        new ProcessBuilder("bash", "-c", script, root.toString(), role)
            .redirectErrorStream(true)
            .start();
    return new String(bash.getInputStream().readAllBytes(), UTF_8).strip();
  }
}
