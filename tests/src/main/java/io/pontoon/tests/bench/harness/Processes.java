package io.pontoon.tests.bench.harness;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Starts other programs, and reads what Linux knows about a process. */
@NullMarked
public final class Processes {
  private static final double TICKS_PER_SECOND = 100;

  private Processes() {}

  /** Runs a program to its end and returns its output; throws if it fails. */
  public static String output(String... command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(command[0] + " failed: " + text);
    }
    return text;
  }

  /** Starts a server and returns when its output contains {@code line}. */
  public static Process start(ProcessBuilder builder, Path log, String line) throws Exception {
    Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    Run.await(600, 20, () -> !process.isAlive() || Files.readString(log).contains(line));
    if (!Files.readString(log).contains(line)) {
      process.destroyForcibly();
      throw new IllegalStateException(builder.command() + " failed: " + Files.readString(log));
    }
    return process;
  }

  public static void signal(String name, long pid) throws IOException, InterruptedException {
    output("sh", "-c", "kill -" + name + " " + pid);
  }

  public static void awaitEnd(long pid) throws Exception {
    // A zombie process keeps one thread entry until its parent reaps it.
    Run.require("the end of process " + pid, 20, () -> threads(pid).size() <= 1);
  }

  /** The directories of a process's threads; none if it has ended. */
  public static List<Path> threads(long pid) {
    File[] threads = new File("/proc/" + pid + "/task").listFiles();
    return threads == null ? List.of() : Arrays.stream(threads).map(File::toPath).toList();
  }

  /** The user and system time of a process. */
  public static double processorSeconds(long pid) throws IOException {
    String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) / TICKS_PER_SECOND;
  }

  public static double processorSeconds(List<Long> pids) throws IOException {
    double seconds = 0;
    for (long pid : pids) {
      seconds += processorSeconds(pid);
    }
    return seconds;
  }

  /** The resident memory of a process. Counts a page once even if ZGC maps it several times. */
  public static long residentBytes(long pid) throws IOException {
    return 1024 * number(Path.of("/proc/" + pid + "/smaps_rollup"), "Pss:\\s*(\\d+)");
  }

  /** The bytes that a process has read from the disk, without those from the page cache. */
  public static long readBytes(long pid) throws IOException {
    return number(Path.of("/proc/" + pid + "/io"), "(?m)^read_bytes: (\\d+)");
  }

  /** A size in the process's status, such as {@code VmRSS}. */
  public static long mebibytes(long pid, String field) throws IOException {
    return number(Path.of("/proc/" + pid + "/status"), field + ":\\s*(\\d+)") / 1024;
  }

  /** The first group of the pattern's first match in a file. */
  public static long number(Path file, String pattern) throws IOException {
    Matcher matcher = Pattern.compile(pattern).matcher(Files.readString(file));
    if (!matcher.find()) {
      throw new IOException(file + " does not contain " + pattern);
    }
    return Long.parseLong(matcher.group(1));
  }
}
