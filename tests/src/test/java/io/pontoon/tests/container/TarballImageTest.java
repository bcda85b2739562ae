package io.pontoon.tests.container;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.harness.Processes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tarball builds the image that its chart needs, without a clone. */
@Tag("long")
final class TarballImageTest {
  private static final String STEPS =
      """
      tar -C "$DIRECTORY" --strip-components=1 -xzf ../ops/target/pontoon-*.tar.gz
      cd "$DIRECTORY"
      docker/build pontoon:of-tarball
      trap 'docker rmi pontoon:of-tarball' EXIT
      docker run --rm pontoon:of-tarball version | grep -F "$(sed -n 's/^appVersion: //p' charts/pontoon/Chart.yaml)"
      """;

  @Test
  void theTarballBuildsItsImage(@TempDir Path directory) {
    Containers.requireImage();
    Processes.Ended ended =
        Processes.run(
            Duration.ofMinutes(10),
            Map.of("DIRECTORY", directory.toString()),
            new byte[0],
            List.of("bash", "-ec", STEPS));
    assertEquals(0, ended.exit(), ended.text());
    assertTrue(ended.out().contains("build: made"), ended.text());
  }
}
