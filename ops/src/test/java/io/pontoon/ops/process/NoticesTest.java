package io.pontoon.ops.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the script {@code ops/notices}, which the build runs on the real jars. */
class NoticesTest {
  @TempDir Path target;

  private void write(String name, String text) throws IOException {
    Path file = target.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }

  private String run(int exit) throws IOException, InterruptedException {
    Process script =
        new ProcessBuilder(Path.of("notices").toAbsolutePath().toString(), target.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(script.getInputStream().readAllBytes(), UTF_8);
    assertEquals(exit, script.waitFor(), output);
    return output;
  }

  @Test
  void textsComeFromTheJarOrFromTheList() throws IOException, InterruptedException {
    write("lib/kryo-1.jar", "");
    write("lib/own-1.jar", "");
    write("licenses/own-1-jar/META-INF/LICENSE", "the terms of that jar\n");
    write("licenses/gone-1-jar/META-INF/LICENSE", "the terms of a former dependency\n");
    run(0);
    String notices = Files.readString(target.resolve("THIRD-PARTY-NOTICES.txt"));
    assertTrue(notices.contains(Files.readString(Path.of("licenses/kryo.txt"))), notices);
    assertTrue(notices.contains("own-1.jar\n    LICENSE: text 2\n"), notices);
    assertTrue(notices.endsWith("the terms of that jar\n"), notices);
    assertFalse(notices.contains("former"), notices);
  }

  @Test
  void aJarWithoutALicenceTextFailsTheBuild() throws IOException, InterruptedException {
    write("lib/bare-1.jar", "");
    write("lib/noted-1.jar", "");
    write("licenses/noted-1-jar/META-INF/NOTICE", "a notice is no licence\n");
    String output = run(1);
    assertTrue(output.contains("no licence text for bare-1.jar noted-1.jar;"), output);
    assertFalse(Files.exists(target.resolve("THIRD-PARTY-NOTICES.txt")));
  }
}
