package io.pontoon.ops.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests whether {@code ops/docker/runtime} runs jlink on the host or in a container, with stand-ins
 * for jlink and an x86-64 container engine.
 */
class ImageRuntimeTest {
  @TempDir Path root;

  @ParameterizedTest
  @CsvSource({
    "Linux, x86_64, gnu, host",
    "Darwin, x86_64, default, container",
    "Linux, aarch64, gnu, container",
    "Linux, x86_64, musl, container"
  })
  void onlyAJdkForTheEnginesPlatformIsUsed(String os, String cpu, String libc, String place)
      throws IOException, InterruptedException {
    String linked = link(os, cpu, libc);
    assertTrue(linked.startsWith(place + " "), linked);
  }

  @Test
  void theRuntimeHasTheAgentForRemoteJmx() throws IOException, InterruptedException {
    assertTrue(link("Linux", "x86_64", "gnu").contains(",jdk.management.agent,"));
  }

  /** Returns where jlink ran, and its arguments. */
  private String link(String os, String cpu, String libc) throws IOException, InterruptedException {
    program("jdk/bin/jlink", "mkdir out/java && echo host \"$@\" >out/java/release");
    program(
        "bin/docker",
        """
        if [ "$1" = info ]; then echo x86_64; exit; fi
        mkdir java && echo container "$@" >java/release && tar -cf - java
        """);
    Files.writeString(
        root.resolve("jdk/release"),
        "OS_NAME=\"%s\"\nOS_ARCH=\"%s\"\nLIBC=\"%s\"\n".formatted(os, cpu, libc));
    ProcessBuilder builder =
        new ProcessBuilder(Path.of("docker/runtime").toAbsolutePath().toString(), "jdk", "out")
            .directory(root.toFile())
            .redirectErrorStream(true);
    builder.environment().put("PATH", root.resolve("bin") + ":" + System.getenv("PATH"));
    builder.environment().remove("JDK_IMAGE");
    Process script = builder.start();
    String output = new String(script.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, script.waitFor(), output);
    return Files.readString(root.resolve("out/java/release"));
  }

  private void program(String name, String text) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, "#!/bin/sh\n" + text + "\n");
    assertTrue(file.toFile().setExecutable(true));
  }
}
