package io.pontoon.tests.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBufAllocator;
import io.pontoon.common.config.StartupException;
import io.pontoon.ops.process.Logging;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LeakWatchTest {
  /** A process with the product's logging, which leaks buffers until that is logged. */
  static final class Leaking {
    private Leaking() {}

    public static void main(String[] args) throws StartupException {
      Path log = Path.of(args[0]);
      Logging.toFile(log);
      while (log.toFile().length() == 0) {
        System.gc();
        ByteBufAllocator.DEFAULT.directBuffer(1).clear();
      }
    }
  }

  @Test
  void aLeakOfAProcessIsReportedOnce(@TempDir Path dir) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("@" + Places.launcher().resolveSibling("jvm/libraries.options"));
    command.addAll(List.of(LeakWatch.JAVA_OPTIONS.split(" ", -1)));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Leaking.class.getName()));
    command.add(dir.resolve("node1/log").toString());
    Processes.Ended ended = Processes.run(Await.PATIENCE, Map.of(), new byte[0], command);
    assertEquals(0, ended.exit(), ended.text());

    LeakWatch watch = new LeakWatch(dir);
    String report = assertThrows(AssertionError.class, watch::check).getMessage();
    assertTrue(report.contains("Leaking.main"), report);
    watch.check();
  }
}
