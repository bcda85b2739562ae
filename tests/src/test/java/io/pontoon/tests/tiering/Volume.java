package io.pontoon.tests.tiering;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Assumptions;

/**
 * A small file system on a loop device, as a pod's volume. A tmpfs would count against the memory
 * limit of the process that writes to it.
 */
@NullMarked
record Volume(Path directory) implements AutoCloseable {
  /** Mounts a new one at this directory, or skips the test if this process cannot. */
  static Volume mount(Path directory, int megabytes) throws IOException {
    String image = Files.createDirectories(directory) + ".image";
    String mkfs = Places.tool("mkfs.ext4");
    Processes.Ended made = run(mkfs, "-q", "-m", "0", "-T", "default", image, megabytes + "M");
    assertEquals(0, made.exit(), made::text);
    Processes.Ended mounted = run("mount", "-o", "loop", image, directory.toString());
    Assumptions.assumeTrue(mounted.exit() == 0, "cannot mount a loop device: " + mounted.text());
    return new Volume(directory);
  }

  private static Processes.Ended run(String... command) {
    return Processes.run(Await.PATIENCE, Map.of(), new byte[0], List.of(command));
  }

  long freeMegabytes() {
    return directory.toFile().getUsableSpace() >> 20;
  }

  @Override
  public void close() {
    Processes.Ended unmounted = run("umount", "--lazy", directory.toString());
    assertEquals(0, unmounted.exit(), unmounted::text);
  }
}
