package size;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** The options of one run of the benchmark, and its results. */
final class Run {
  final String launcher;
  final Path directory;
  final List<String> settings;
  private final double scale;
  private boolean missed;

  Run(String launcher, Path directory, double scale, List<String> settings) {
    this.launcher = launcher;
    this.directory = directory;
    this.scale = scale;
    this.settings = settings;
  }

  int scaled(int amount) {
    return (int) Math.max(1, amount * scale);
  }

  void report(String workload, String measured, String target, boolean met) {
    missed |= !met;
    System.out.printf("| %s | %s | %s | %s |%n", workload, measured, target, met ? "" : "MISSED");
  }

  boolean missed() {
    return missed;
  }

  static double seconds() {
    return System.nanoTime() / 1e9;
  }

  /** Polls until the condition holds; returns false after so many seconds. */
  static boolean await(double limit, int pollMillis, Callable<Boolean> condition) throws Exception {
    double deadline = seconds() + limit;
    while (!condition.call()) {
      if (seconds() > deadline) {
        return false;
      }
      Thread.sleep(pollMillis);
    }
    return true;
  }

  static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
    }
  }
}
