package io.pontoon.tests.harness;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Fails a test when a process has logged that one of Netty's buffers was never released. */
final class LeakWatch {
  /**
   * The JVM options for leak detection. They track one buffer in eight, because tracking all makes
   * a round trip 75% more expensive.
   */
  static final String JAVA_OPTIONS =
      "-Dio.netty.leakDetection.level=simple -Dio.netty.leakDetection.samplingInterval=8"
          + " -Dio.netty.leakDetection.trackClose=false";

  private static final String REPORT = "LEAK: ";
  private static final int REPORT_CHARS = 4_000;

  /** The maximum depth of a cluster's logs below a test's directory. */
  private static final int DEPTH = 3;

  private final Path dir;
  private final Map<File, Integer> checkedChars = new HashMap<>();

  LeakWatch(Path dir) {
    this.dir = dir;
  }

  /**
   * Triggers a garbage collection, because Netty notices a leak only when the buffer has been
   * collected.
   */
  static void collectGarbage(long pid) {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    Processes.Ended ended =
        Processes.run(
            Await.PATIENCE, Map.of(), new byte[0], List.of(jcmd, Long.toString(pid), "GC.run"));
    if (ended.exit() != 0) {
      throw new AssertionError("jcmd GC.run failed: " + ended.text());
    }
  }

  /** Reports the leaks that were logged since the last check. */
  synchronized void check() {
    List<String> reports = new ArrayList<>();
    scan(dir.toFile(), DEPTH, reports);
    if (!reports.isEmpty()) {
      throw new AssertionError(String.join("\n", reports));
    }
  }

  private void scan(File directory, int depth, List<String> reports) {
    File[] files = depth == 0 ? null : directory.listFiles();
    for (File file : files == null ? new File[0] : files) {
      if (file.isDirectory()) {
        scan(file, depth - 1, reports);
      } else if (file.getName().matches("(.*[.-])?(log|out)")) {
        String text = Processes.read(file.toPath());
        int checked = checkedChars.getOrDefault(file, 0);
        int at = text.indexOf(REPORT, checked <= text.length() ? checked : 0);
        checkedChars.put(file, text.length());
        if (at >= 0) {
          reports.add(
              file
                  + " reports a leaked buffer, perhaps of an earlier test:\n"
                  + text.substring(at, Math.min(text.length(), at + REPORT_CHARS)));
        }
      }
    }
  }
}
