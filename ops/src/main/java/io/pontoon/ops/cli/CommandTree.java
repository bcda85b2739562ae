package io.pontoon.ops.cli;

import io.pontoon.common.config.Spelling;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.config.UserPath;
import io.pontoon.ops.shell.OneShot;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * All commands, with their help. Every failure is one line on standard error and an exit code,
 * which tells whether it helps to start it again: see ops/docs/deploy.md.
 */
@Command(
    name = "pontoon",
    description =
        "A strongly consistent, sharded, in-memory key-value database that speaks the Redis"
            + " protocol.",
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    synopsisSubcommandLabel = "COMMAND")
public final class CommandTree implements Runnable {
  /** By name, in the order of the help text. */
  private static final Map<String, Supplier<Object>> COMMANDS = new LinkedHashMap<>();

  /** The verbs of the module {@code tests}, whose jar the launcher adds only for them. */
  private static final Map<String, String> PROOFS =
      new TreeMap<>(
          Map.of(
              "demo", "Watch a cluster survive failures and grow, in about a minute.",
              "simulate", "Run simulated clusters with faults, and check every reply.",
              "verify", "Inject faults into a cluster of real processes, and check every reply."));

  private static final String COMPLETION = "completion";

  /** The verbs, besides the clients, whose only result is their output. */
  private static final Set<String> REPORTS = Set.of("check", "version", COMPLETION);

  static {
    COMMANDS.put("dev", DevCommand::new);
    COMMANDS.put("cluster", ClusterCommand::new);
    COMMANDS.put("cli", () -> client("cli"));
    OneShot.VERBS.keySet().forEach(verb -> COMMANDS.put(verb, () -> client(verb)));
    COMMANDS.put(
        "bench", () -> new BenchCommand(writer(FileDescriptor.out), writer(FileDescriptor.err)));
    COMMANDS.put("check", CheckCommand::new);
    COMMANDS.put("import", ImportCommand::new);
    COMMANDS.put("backup", BackupCommand::new);
    COMMANDS.put("archive", ArchiveCommand::new);
    COMMANDS.put("restore", RestoreCommand::new);
    COMMANDS.put("mirror", MirrorCommand::new);
    COMMANDS.put("promote", PromoteCommand::new);
    COMMANDS.put("recover", RecoverCommand::new);
    COMMANDS.put("migrate", MigrateCommand::new);
    COMMANDS.put("upgrade", UpgradeCommand::new);
    COMMANDS.put("certs", CertsCommand::new);
    COMMANDS.put("health", HealthCommand::new);
    COMMANDS.put("version", Version::new);
    COMMANDS.put("node", ServeCommand::node);
    COMMANDS.put("router", ServeCommand::router);
  }

  @CommandLine.Spec private CommandSpec spec;

  private CommandTree() {}

  /** Does what {@code args} ask for, and answers the exit code. */
  public static int execute(String[] args) {
    return execute(line(args), args);
  }

  /**
   * Checks a command line without executing it.
   *
   * @throws ParameterException if a verb, option or value is invalid
   */
  public static void parse(String[] args) {
    CommandLine line = line(args);
    line.parseArgs(rewrite(line, args));
  }

  static int execute(CommandLine line, String[] args) {
    int code = line.execute(rewrite(line, args));
    if (code == 0 && args.length > 0 && REPORTS.contains(args[0]) && line.getOut().checkError()) {
      line.getErr().println("pontoon: cannot write to standard output; the output is incomplete");
      return 1;
    }
    return code;
  }

  private static String[] rewrite(CommandLine line, String[] args) {
    return isClient(args)
        ? CliCommand.withWordsLast(line.getSubcommands().get(args[0]).getCommandSpec(), args)
        : SettingFlags.rewrite(line, args);
  }

  private static boolean isClient(String[] args) {
    return args.length > 0 && (args[0].equals("cli") || OneShot.VERBS.containsKey(args[0]));
  }

  static CommandLine line(String[] args) {
    CommandLine line = new CommandLine(new CommandTree());
    addCommands(line, args.length == 0 ? "" : args[0]);
    if (isClient(args)) {
      line.setExpandAtFiles(false); // A value may begin with @.
    }
    if (args.length > 0 && REPORTS.contains(args[0])) {
      line.setOut(writer(FileDescriptor.out)); // picocli's own writer hides failed writes
    }
    line.registerConverter(Path.class, UserPath::of);
    line.setParameterExceptionHandler(CommandTree::askedWrongly);
    line.setExecutionExceptionHandler(CommandTree::wentWrong);
    return line;
  }

  private static CommandLine client(String verb) {
    return CliCommand.line(verb, stream(FileDescriptor.out), stream(FileDescriptor.err));
  }

  private static PrintStream stream(FileDescriptor screen) {
    return new PrintStream(new FileOutputStream(screen), true, StandardCharsets.UTF_8);
  }

  private static PrintWriter writer(FileDescriptor screen) {
    return new PrintWriter(stream(screen), true, StandardCharsets.UTF_8);
  }

  /**
   * Only the one that is asked for, if there is such a one: to describe all takes half a second.
   */
  private static void addCommands(CommandLine line, String asked) {
    if (COMMANDS.containsKey(asked)) {
      line.addSubcommand(asked, COMMANDS.get(asked).get());
    } else {
      COMMANDS.forEach((name, command) -> line.addSubcommand(name, command.get()));
      line.addSubcommand(COMPLETION, new CompletionCommand(line));
      ServiceLoader.load(Verb.class).forEach(line::addSubcommand);
      PROOFS.forEach((name, description) -> {
        if (!line.getSubcommands().containsKey(name)) {
          line.addSubcommand(name, absent(name, description));
        }
      });
    }
  }

  /** Stands in the help for a verb that is not on the class path. */
  private static CommandSpec absent(String name, String description) {
    Callable<Integer> refusal =
        () -> {
          throw new StartupException(name + " is not in the image; use the archive or a checkout");
        };
    CommandSpec spec = CommandSpec.wrapWithoutInspection(refusal).name(name);
    if (name.equals("verify")) {
      spec.aliases("validate", "quick");
    }
    spec.usageMessage().description(description);
    spec.parser().unmatchedArgumentsAllowed(true);
    return spec;
  }

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  private static int askedWrongly(ParameterException failure, String[] args) {
    CommandLine line = failure.getCommandLine();
    String message = failure.getMessage();
    if (failure instanceof UnmatchedArgumentException unmatched) {
      String word = unmatched.getUnmatched().getFirst();
      message =
          line.getCommand() instanceof ServeCommand serve
              ? serve.unknown(word)
              : unknown(line.getCommandSpec(), word);
    }
    boolean hasRemedy = message.endsWith("?") || message.contains("--help");
    line.getErr()
        .println(
            "pontoon: "
                + oneLine(message)
                + (hasRemedy ? "" : "; see 'pontoon" + path(line) + " --help'"));
    return ExitCode.USAGE;
  }

  private static String unknown(CommandSpec verb, String word) {
    if (!word.startsWith("-")) {
      return (verb.subcommands().isEmpty() ? "unexpected '" : "unknown command '")
          + word
          + "'"
          + suggestion(word, verb.subcommands().keySet());
    }
    String flag = word.replaceFirst("=.*", "");
    List<String> flags = new ArrayList<>(verb.optionsMap().keySet());
    if (SettingFlags.takesSettings(verb) && flag.startsWith("--")) {
      String problem = SettingFlags.problem(flag);
      if (!problem.isEmpty()) {
        return problem;
      }
      flags.addAll(SettingFlags.flags());
    }
    flags.removeIf(known -> known.length() == 2);
    return "unknown option '" + flag + "'" + suggestion(flag, flags);
  }

  private static String suggestion(String word, Collection<String> known) {
    return Spelling.nearest(word, known)
        .or(() -> known.stream().filter(name -> name.startsWith(word)).findFirst())
        .map(near -> "; did you mean '" + near + "'?")
        .orElse("");
  }

  private static int wentWrong(Exception failure, CommandLine line, ParseResult parsed)
      throws Exception {
    if (failure instanceof StartupException refused) {
      line.getErr().println("pontoon: " + refused.getMessage());
      return refused.exitCode();
    }
    throw failure;
  }

  private static String oneLine(String message) {
    return message.replaceAll("\\s*\\R\\s*", " ");
  }

  private static String path(CommandLine line) {
    return line.getParent() == null ? "" : path(line.getParent()) + " " + line.getCommandName();
  }
}
