package io.pontoon.tests.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * {@code ops/pontoon} in a directory of its own, whose processes all end with this object. It never
 * builds: the build that runs the tests has built already, and building again under them would pull
 * the jars from under running processes.
 */
public final class Launcher implements AutoCloseable {
  /** The verbs that run until they are told to stop. */
  private static final List<String> SERVERS = List.of("node", "router", "dev");

  private final Path dir;
  private final Leash leash;
  private final Map<String, String> variables = new java.util.TreeMap<>();

  public Launcher(String name) {
    dir = Places.newDirectory(name);
    leash = new Leash(dir);
  }

  public Path dir() {
    return dir;
  }

  /** Variables to add for {@link #run(String...)} and {@link #start(Path, String...)}. */
  public Map<String, String> environment() {
    return variables;
  }

  /** Runs it to its end. */
  public Processes.Ended run(String... arguments) {
    leash.deaths().beforeCommand(List.of(arguments));
    Map<String, String> environment = environment(leash);
    environment.putAll(variables);
    return Processes.run(TestCluster.START_WITHIN, environment, new byte[0], command(arguments));
  }

  /** Runs another launcher, such as that of the archive, to its end. */
  public Processes.Ended run(Path program, String... arguments) {
    return run(program, TestCluster.START_WITHIN, leash, arguments);
  }

  /** Starts it; what it says on both streams is appended to {@code output}. */
  public Process start(Path output, String... arguments) {
    Process process = start(leash, variables, output, command(arguments));
    return SERVERS.contains(arguments[0]) ? leash.deaths().watch(process, output) : process;
  }

  static Process start(Leash leash, Path output, String... arguments) {
    return start(leash, output, UnaryOperator.identity(), arguments);
  }

  static Process start(
      Leash leash, Path output, UnaryOperator<List<String>> wrapper, String... arguments) {
    return start(leash, Map.of(), output, wrapper.apply(command(arguments)));
  }

  private static Process start(
      Leash leash, Map<String, String> variables, Path output, List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().putAll(environment(leash));
    builder.environment().putAll(variables);
    builder
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
    try {
      return builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static Processes.Ended run(Leash leash, String... arguments) {
    return run(TestCluster.START_WITHIN, leash, arguments);
  }

  static Processes.Ended run(Duration deadline, Leash leash, String... arguments) {
    return run(Places.launcher(), deadline, leash, arguments);
  }

  /** The launcher of another checkout. */
  static Processes.Ended run(Path program, Duration deadline, Leash leash, String... arguments) {
    leash.deaths().beforeCommand(List.of(arguments));
    return Processes.run(deadline, environment(leash), new byte[0], command(program, arguments));
  }

  private static Map<String, String> environment(Leash leash) {
    Map<String, String> environment = new java.util.TreeMap<>(leash.environment());
    environment.put("PONTOON_NO_BUILD", "1");
    return environment;
  }

  private static List<String> command(String... arguments) {
    return command(Places.launcher(), arguments);
  }

  private static List<String> command(Path program, String... arguments) {
    List<String> command = new ArrayList<>(List.of(program.toString()));
    command.addAll(List.of(arguments));
    return command;
  }

  @Override
  public void close() {
    try {
      leash.close();
    } finally {
      Places.delete(dir);
    }
  }
}
