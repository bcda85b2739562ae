package io.pontoon.tests.bench.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;

/** The options of one run of a workload, and its output. */
@NullMarked
public final class Run {
  public final String launcher;
  public final Path directory;

  /** The {@code --set} options, as arguments of {@code pontoon cluster start}. */
  public final List<String> settings = new ArrayList<>();

  private final Map<String, String> options;
  private final CommandLine line;
  private boolean missed;

  public Run(String launcher, Path directory, Workload workload, CommandLine line) {
    this.launcher = launcher;
    this.directory = directory;
    this.line = line;
    ParseResult given = line.getParseResult();
    options = workload.defaults();
    options.replaceAll(
        (name, value) -> given.<Object>matchedOptionValue("--" + name, value).toString());
    for (String setting : given.matchedOptionValue("--set", List.<String>of())) {
      settings.addAll(List.of("--set", setting));
    }
  }

  public String text(String option) {
    return Objects.requireNonNull(options.get(option), option);
  }

  public int number(String option) {
    return Integer.parseInt(text(option));
  }

  public double decimal(String option) {
    return Double.parseDouble(text(option));
  }

  public List<Integer> numbers(String option) {
    return Arrays.stream(text(option).strip().split("[ ,]+")).map(Integer::valueOf).toList();
  }

  public int scaled(int amount) {
    return (int) Math.max(1, amount * decimal("scale"));
  }

  /** Removes the rows that {@code --rows} leaves out. Fails the run if it names an unknown one. */
  public boolean keepNamedRows(Set<String> rows) {
    if (!text("rows").isEmpty()) {
      List<String> chosen = List.of(text("rows").strip().split("[ ,]+", -1));
      if (!rows.containsAll(chosen)) {
        fail("the rows are " + rows);
        return false;
      }
      rows.retainAll(chosen);
    }
    return true;
  }

  /** Prints a result. */
  public void print(String text) {
    line.getOut().println(text);
  }

  /** Prints progress, apart from the results. */
  public void log(String text) {
    line.getErr().println(text);
  }

  public void report(String workload, String measured, String target, boolean met) {
    missed |= !met;
    print("| %s | %s | %s | %s |".formatted(workload, measured, target, met ? "" : "MISSED"));
  }

  /** Prints why the run has no result, and makes it exit with 1. */
  public void fail(String reason) {
    missed = true;
    print(reason);
  }

  public boolean missed() {
    return missed;
  }

  public static double seconds() {
    return System.nanoTime() / 1e9;
  }

  public static void pause(long millis) {
    pauseUntil(System.nanoTime() + millis * 1_000_000);
  }

  static void pauseUntil(long nanoTime) {
    for (long left = nanoTime - System.nanoTime(); left > 0; left = nanoTime - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
  }

  /** Polls until the condition holds; returns false after {@code limit} seconds. */
  public static boolean await(double limit, int pollMillis, Callable<Boolean> condition)
      throws Exception {
    double deadline = seconds() + limit;
    while (!condition.call()) {
      if (seconds() > deadline) {
        return false;
      }
      pause(pollMillis);
    }
    return true;
  }

  /** Polls until the condition holds; throws after ten minutes. */
  public static void require(String what, int pollMillis, Callable<Boolean> condition)
      throws Exception {
    if (!await(600, pollMillis, condition)) {
      throw new IllegalStateException("not within ten minutes: " + what);
    }
  }

  /** The median. With an even number of values, it is the lower of the two middle ones. */
  public static <T> double median(List<T> rounds, ToDoubleFunction<T> value) {
    return rounds.stream().mapToDouble(value).sorted().toArray()[(rounds.size() - 1) / 2];
  }

  public static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
    }
  }
}
