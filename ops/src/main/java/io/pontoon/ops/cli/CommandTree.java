package io.pontoon.ops.cli;

import io.pontoon.common.config.StartupException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * All commands, with their help. Every failure is one line on standard error and an exit code,
 * which tells whether it helps to start it again: see ops/docs/exit-codes.md.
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

  static {
    COMMANDS.put("dev", DevCommand::new);
    COMMANDS.put("cluster", ClusterCommand::new);
    COMMANDS.put("check", CheckCommand::new);
    COMMANDS.put("import", ImportCommand::new);
    COMMANDS.put("backup", BackupCommand::new);
    COMMANDS.put("restore", RestoreCommand::new);
    COMMANDS.put("recover", RecoverCommand::new);
    COMMANDS.put("upgrade", UpgradeCommand::new);
    COMMANDS.put("certs", CertsCommand::new);
    COMMANDS.put("health", HealthCommand::new);
    COMMANDS.put("version", Version::new);
    COMMANDS.put("node", ServeCommand::node);
    COMMANDS.put("router", ServeCommand::router);
  }

  @CommandLine.Spec private CommandLine.Model.CommandSpec spec;

  private CommandTree() {}

  /** Does what {@code args} ask for, and answers the exit code. */
  public static int execute(String[] args) {
    CommandLine line = new CommandLine(new CommandTree());
    addCommands(line, args.length == 0 ? "" : args[0]);
    line.setParameterExceptionHandler(CommandTree::askedWrongly);
    line.setExecutionExceptionHandler(CommandTree::wentWrong);
    return line.execute(args);
  }

  /**
   * Only the one that is asked for, if there is such a one: to describe all takes half a second.
   */
  private static void addCommands(CommandLine line, String asked) {
    if (COMMANDS.containsKey(asked)) {
      line.addSubcommand(asked, COMMANDS.get(asked).get());
    } else {
      COMMANDS.forEach((name, command) -> line.addSubcommand(name, command.get()));
      ServiceLoader.load(Verb.class).forEach(line::addSubcommand);
    }
  }

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  private static int askedWrongly(ParameterException failure, String[] args) {
    CommandLine line = failure.getCommandLine();
    String message = failure.getMessage();
    if (failure instanceof UnmatchedArgumentException unmatched
        && line.getCommand() instanceof ServeCommand serve) {
      message = serve.unknown(unmatched.getUnmatched().getFirst());
    }
    line.getErr()
        .println("pontoon: " + oneLine(message) + "; see 'pontoon" + path(line) + " --help'");
    return ExitCode.USAGE;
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
