package io.pontoon.tests.arch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** {@code ClusterVersion} says which of its gates the replay of old entries needs. */
final class VersionGatesTest {
  private static final Pattern APPLIES =
      Pattern.compile(
          "/main/.*(/node/(command|meta|replica/machine)/|/(LogPayload|ModuleType)\\.)");
  private static final Pattern USED =
      Pattern.compile("(?m)^[^*\\n]*?ClusterVersion\\.([A-Z_0-9]+)\\b");
  private static final Pattern MARKED =
      Pattern.compile("@Replayed\\s+public static final int (\\w+)");

  @Test
  void theGatesThatApplyReadsAreMarked() throws IOException {
    Set<String> used = new TreeSet<>();
    Set<String> marked = new TreeSet<>();
    for (var file : Sources.java()) {
      if (APPLIES.matcher(Sources.relative(file)).find()) {
        USED.matcher(Sources.read(file)).results().forEach(found -> used.add(found.group(1)));
      } else if (file.endsWith("ClusterVersion.java")) {
        MARKED.matcher(Sources.read(file)).results().forEach(found -> marked.add(found.group(1)));
      }
    }
    used.removeAll(List.of("FIRST", "FLOOR", "CURRENT"));
    assertEquals(used, marked);
  }
}
