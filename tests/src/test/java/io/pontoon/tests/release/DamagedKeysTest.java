package io.pontoon.tests.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.node.check.CheckReport;
import io.pontoon.node.check.DataCheck;
import io.pontoon.node.server.KeyspaceStateMachines;
import io.pontoon.tests.harness.Launcher;
import io.pontoon.tests.harness.Processes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code pontoon check} names the keys that a release has damaged, and no others. */
@Tag("integration")
final class DamagedKeysTest {
  /**
   * Written by 0.6.0. In nine slots, pipelined scripts copied two trimmed lists to the keys a and
   * b, which share their pages. Then {t3}b and {t4}a were deleted, and {t5}a was moved to database
   * 2. The log ends with an LPOP of {t3}a, which stopped that release.
   */
  private static final Path SHARED_PAGES = Path.of("src/test/resources/damaged/shared-pages.zip");

  @TempDir private Path data;

  static List<ReleaseRecord> releases() throws Exception {
    return ReleaseCompatibilityTest.releases();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theRecordedDataOfEveryReleaseIsSound(ReleaseRecord release) throws Exception {
    ReleaseRecord.unpack(release.data(), data);

    CheckReport report = DataCheck.run(data, new KeyspaceStateMachines(NodeConfig.defaults()));

    assertEquals(List.of(), report.findings());
    assertTrue(report.keys().checked() > 0);
  }

  @Test
  void namesKeysThatSharePagesOrHaveLostThem() throws Exception {
    ReleaseRecord.unpack(SHARED_PAGES, data);
    Files.createDirectory(data.resolve("snapshots")); // The archive has no empty directories.
    try (Launcher launcher = new Launcher("damaged")) {
      Processes.Ended text = launcher.run("check", "--data", data.toString());
      Processes.Ended json = launcher.run("check", "--data", data.toString(), "--json");

      assertEquals(List.of(1, 1), List.of(text.exit(), json.exit()), text.text());
      for (String expected :
          List.of(
              "keys: 40 in 2 groups, 16 damaged",
              "key \"{t3}a\" in database 0: page 5 is missing",
              "key \"{t5}a\" in database 2: it shares its pages with \"{t5}b\"",
              "delete them all")) {
        assertTrue(text.text().contains(expected), text.text());
      }
      JsonObject report = JsonParser.parseString(json.text()).getAsJsonObject();
      JsonObject last =
          report.getAsJsonObject("keys").getAsJsonArray("damaged").get(15).getAsJsonObject();
      assertEquals("{t5}a", last.get("key").getAsString());
      assertEquals(2, last.get("database").getAsInt());
    }
  }
}
