package io.pontoon.tests.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The network tests run what the production guide tells users to run. */
class GuideFilesTest {
  private static final Path GUIDE = Path.of("..", "ops", "docs", "production.md");

  private final GuideFiles files = new GuideFiles(Setup.THREE_MACHINES, Path.of("/etc/pontoon"));

  @Test
  void theSettingsAreThoseOfTheGuide() throws IOException {
    String guide = Files.readString(GUIDE);
    String step = guide.substring(guide.indexOf("## 2."), guide.indexOf("## 3."));
    String written = files.node(1, Path.of("/var/lib/pontoon/data")) + files.router();

    assertEquals(
        settings(step.replace("$id", "1").replace("$host", "db1").lines()),
        settings(written.lines()));
  }

  @Test
  void theUsersAreThoseOfTheGuide() throws IOException {
    List<String> guide = Files.readAllLines(GUIDE);
    GuideFiles.users("$(cat keys/default.password)", "$(cat keys/app.password)")
        .lines()
        .forEach(user -> assertTrue(guide.contains(user), user));
  }

  /** Leaves out the zone, whose name each site chooses. */
  private static Set<String> settings(Stream<String> lines) {
    return new TreeSet<>(
        lines
            .filter(line -> line.matches("[a-z.-]+: .*") && !line.startsWith("node.zone"))
            .toList());
  }
}
