package io.pontoon.tests.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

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
}
