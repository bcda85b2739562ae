package io.pontoon.tests.bench.stages;

import io.pontoon.tests.bench.harness.Run;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Starts a {@link StageProcess} with a node's JVM options, and sends it requests. */
@NullMarked
final class StageJvm implements AutoCloseable {
  private final Path directory = Files.createTempDirectory(Path.of("/dev/shm"), "pontoon-stages");
  private final Process process;
  private final Writer requests;
  private final BufferedReader replies;

  /** The servers' classes are those of the checkout {@code product}. */
  StageJvm(Path product, Path home, String options) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin/java").toString());
    for (String file : List.of("libraries", "node", "few-processors")) {
      command.add("@" + product.resolve("ops/jvm/" + file + ".options"));
    }
    // With -Xbatch, what is compiled and inlined does not depend on the timing of threads.
    command.addAll(List.of("-Xms1g", "-Xmx1g", "-XX:+UseTransparentHugePages", "-Xbatch"));
    Arrays.stream(options.split(" ", -1)).filter(each -> !each.isEmpty()).forEach(command::add);
    command.add("-cp");
    command.add(
        product.resolve("ops/target/pontoon.jar")
            + ":"
            + home.resolve("tests/target/pontoon-tests.jar"));
    command.addAll(List.of(StageProcess.class.getName(), directory.toString()));
    process = new ProcessBuilder(command).redirectError(directory.resolve("log").toFile()).start();
    requests = process.outputWriter();
    replies = process.inputReader();
  }

  void start(Traffic traffic, int groups, int operations) throws IOException {
    requests.write(traffic.label() + " " + groups + " " + operations + "\n");
    requests.flush();
  }

  /** Waits for the costs of the operations that were started last. Skips the JVM's messages. */
  OneThreadCluster.Costs await() throws IOException {
    for (String line = replies.readLine(); line != null; line = replies.readLine()) {
      if (line.matches("\\d+( \\d+){3}")) {
        long[] fields = Arrays.stream(line.split(" ", -1)).mapToLong(Long::parseLong).toArray();
        return new OneThreadCluster.Costs(fields[0], fields[1], fields[2], fields[3]);
      }
    }
    throw new IOException(
        "the measured JVM has ended: " + Files.readString(directory.resolve("log")));
  }

  @Override
  public void close() throws IOException {
    requests.close();
    process.onExit().join();
    Run.delete(directory);
  }
}
