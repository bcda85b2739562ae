package io.pontoon.ops.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProcessTextTest {
  /** The child process of the test, which is needed because a locale applies to an entire JVM. */
  static final class Child {
    private Child() {}

    public static void main(String[] decoded) throws Exception {
      String[] args = ProcessText.arguments(decoded);
      Files.writeString(Path.of(args[0]), args[1] + " " + ProcessText.environment().get("SECRET"));
    }
  }

  @Test
  void argumentsAndVariablesAreUtf8InAnAsciiLocale(@TempDir Path dir) throws Exception {
    assumeTrue(Files.exists(Path.of("/proc/self/environ")));
    Path result = dir.resolve("result");
    String script =
        "SECRET=$(printf 'p\\303\\244ss') LC_ALL=C exec \"$@\" \"$(printf '\\342\\202\\254')\"";
    String java = System.getProperty("java.home") + "/bin/java";
    String classes = System.getProperty("java.class.path");
    Process child =
        new ProcessBuilder(
                "sh", "-c", script, "sh", java, "-cp", classes, Child.class.getName(), "" + result)
            .redirectErrorStream(true)
            .start();
    String output = new String(child.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, child.waitFor(), output);
    assertEquals("\u20ac p\u00e4ss", Files.readString(result));
  }

  @Test
  void argumentsFromAnArgumentFileAreKept() {
    String[] decoded = {"node", "--data-dir=\u00e4"};
    assertArrayEquals(decoded, ProcessText.arguments(decoded, List.of("java", "@arguments")));
    assertArrayEquals(decoded, ProcessText.arguments(decoded, List.of()));
  }
}
