package io.pontoon.tests.bench;

import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Workload;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;
import picocli.CommandLine.ExecutionException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;

/** The command line of {@code ops/bench/run}. It exits with 1 if a workload missed its target. */
@NullMarked
public final class Driver {
  private static final String SIZE_SUITE = "--size";

  private Driver() {}

  /**
   * The arguments are the launcher's path, an empty working directory, and then the user's
   * arguments.
   */
  public static void main(String[] args) {
    Locale.setDefault(Locale.ROOT);
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroy)));
    String[] words = Arrays.copyOfRange(args, 2, args.length);
    System.exit(commandLine(args[0], Path.of(args[1]), List.of(words)).execute(words));
  }

  /** Builds the parser, whose options depend on the workloads that {@code words} name. */
  static CommandLine commandLine(String launcher, Path directory, List<String> words) {
    boolean suite = words.contains(SIZE_SUITE);
    List<Workload> known = suite ? Workloads.SIZE : Workloads.ALL;
    List<Workload> named = known.stream().filter(each -> words.contains(each.name())).toList();
    CommandSpec spec = CommandSpec.create().name("ops/bench/run");
    spec.usageMessage()
        .width(120)
        .sortOptions(false)
        .description(
            named.stream()
                .map(each -> each.name() + ": " + each.method().replace("%", "%%"))
                .toArray(String[]::new));
    spec.addPositional(
        PositionalParamSpec.builder()
            .paramLabel("WORKLOAD")
            .arity("0..*")
            .type(List.class)
            .auxiliaryTypes(String.class)
            .build());
    for (Workload workload : suite ? known : named) {
      workload.defaults().forEach((name, value) -> addOption(spec, "--" + name, value));
    }
    spec.addOption(
        OptionSpec.builder("--set")
            .paramLabel("NAME=VALUE")
            .type(List.class)
            .auxiliaryTypes(String.class)
            .description("a setting of the clusters")
            .build());
    spec.addOption(
        OptionSpec.builder(SIZE_SUITE)
            .description("run the workloads at production size; all unless some are named")
            .build());
    spec.addOption(OptionSpec.builder("--list").description("print the workloads").build());
    spec.addOption(
        OptionSpec.builder("-h", "--help")
            .usageHelp(true)
            .description("print the method and options of the named workloads")
            .build());
    CommandLine line = new CommandLine(spec).setOverwrittenOptionsAllowed(true);
    return line.setExecutionStrategy(parsed -> {
      if (CommandLine.printHelpIfRequested(parsed)) {
        return 0;
      }
      if (parsed.hasMatchedOption("--list")) {
        known.forEach(each ->
            line.getOut()
                .println(suite ? each.name() : "%-20s %s".formatted(each.name(), each.summary())));
        return 0;
      }
      return run(line, choose(line, known, suite), launcher, directory);
    });
  }

  private static void addOption(CommandSpec spec, String name, String value) {
    if (spec.findOption(name) == null) {
      spec.addOption(
          OptionSpec.builder(name)
              .type(String.class)
              .paramLabel("VALUE")
              .description(value.isEmpty() ? "none by default" : "default: " + value)
              .build());
    }
  }

  private static List<Workload> choose(CommandLine line, List<Workload> known, boolean suite) {
    List<String> names = line.getParseResult().matchedPositionalValue(0, List.<String>of());
    if (names.isEmpty() && !suite) {
      throw new ParameterException(line, "name a workload; see --list");
    }
    List<Workload> chosen = new ArrayList<>();
    for (String name : names) {
      chosen.add(
          known.stream()
              .filter(each -> each.name().equals(name))
              .findFirst()
              .orElseThrow(
                  () -> new ParameterException(line, "unknown workload " + name + "; see --list")));
    }
    return names.isEmpty() ? known : chosen;
  }

  private static int run(CommandLine line, List<Workload> chosen, String launcher, Path directory) {
    if (chosen.stream().anyMatch(Workloads.SIZE::contains)) {
      line.getOut().println("| Workload | Measured | Target | |\n| --- | --- | --- | --- |");
    }
    boolean missed = false;
    for (Workload workload : chosen) {
      Run run = new Run(launcher, directory, workload, line);
      try {
        workload.body().run(run);
      } catch (NumberFormatException e) {
        throw new ParameterException(
            line, workload.name() + ": not a number: " + e.getMessage(), e);
      } catch (Exception e) {
        throw new ExecutionException(line, workload.name() + " failed", e);
      }
      missed |= run.missed();
    }
    return missed ? 1 : 0;
  }
}
