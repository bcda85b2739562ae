package io.pontoon.ops.cli;

import io.pontoon.common.config.StartupException;
import io.pontoon.common.config.UserPath;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.ErrorText;
import io.pontoon.ops.client.ServerUrl;
import io.pontoon.ops.shell.OneShot;
import io.pontoon.ops.shell.RestSession;
import io.pontoon.ops.shell.Shell;
import io.pontoon.ops.shell.ShellSession;
import io.pontoon.ops.shell.TerminalShell;
import java.io.Console;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/**
 * {@code pontoon cli}. Its one-shot verbs are also available directly as verbs of {@code pontoon}.
 */
@NullMarked
@Command(
    name = "cli",
    description = {
      "Open a shell on a server, or execute one command.",
      "WORD is one of the verbs set, get, delete, range-scan, status and leader, or any command."
          + " Without one, commands are read from the terminal or from standard input."
    },
    mixinStandardHelpOptions = true,
    abbreviateSynopsis = true,
    sortOptions = false)
final class CliCommand implements Callable<Integer> {
  private static final Pattern HTTP = Pattern.compile("(?i)^\\s*https?://");

  /**
   * Matches an option before the command's first word, broadly enough that a mistyped one is
   * reported.
   */
  private static final Pattern OPTION = Pattern.compile("(?s)-[^0-9.].*");

  /**
   * Matches an option after the first word: only a long option, or a short one with its value
   * attached.
   */
  private static final Pattern LATER_OPTION =
      Pattern.compile("(?s)--.+|-[pn][0-9]+|-[pna]=.*|-H.+");

  @Parameters(paramLabel = "WORD", description = "Put -- before words that are names of options.")
  private List<String> words = new ArrayList<>();

  @Option(
      names = "--server",
      paramLabel = "SERVER",
      description =
          AccessOptions.SERVER
              + " The verbs also take an http:// or https:// URL. Default: "
              + ServerUrl.DEFAULT
              + ".")
  private @Nullable String server;

  @Option(
      names = {"-H", "--host"},
      paramLabel = "HOST",
      description = "With --port, the same as --server. Also -h HOST, as in redis-cli.")
  private @Nullable String host;

  @Option(
      names = {"-p", "--port"},
      paramLabel = "PORT",
      description = "The server's port.")
  private @Nullable String port;

  @Option(
      names = {"-a", "--pass"},
      paramLabel = "PASSWORD",
      description = "The password. Other users can see it in the process list.")
  private @Nullable String password;

  @Option(names = "--no-auth-warning", description = "Do not warn about -a.")
  private boolean noAuthWarning;

  @Option(names = "-n", paramLabel = "DATABASE", description = "The database number (default: 0).")
  private @Nullable Integer database;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description = "The timeout for a reply, except for blocking commands (default: 10s).")
  private String timeout = "10s";

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "The most keys that range-scan lists (default: 100).")
  private int limit = 100;

  @Mixin private AccessOptions access = new AccessOptions();

  private final String verb;
  private final PrintStream out;
  private final PrintStream errors;
  private final CommandLine line;

  private CliCommand(String verb, PrintStream out, PrintStream errors) {
    this.verb = verb;
    this.out = out;
    this.errors = errors;
    this.line = new CommandLine(this);
  }

  /** The command for {@code cli}, or for one of {@link OneShot#VERBS}. */
  static CommandLine line(String verb, PrintStream out, PrintStream errors) {
    CommandLine line = new CliCommand(verb, out, errors).line;
    OneShot.Verb known = OneShot.VERBS.get(verb);
    if (known != null) {
      line.getCommandSpec()
          .name(verb)
          .usageMessage()
          .description(known.description())
          .customSynopsis(("pontoon " + verb + " [OPTIONS] " + known.arguments()).strip());
    }
    return line;
  }

  @Override
  public Integer call() throws StartupException {
    int code = execute();
    if (out.checkError()) {
      throw new StartupException("cannot write to standard output; the output is incomplete");
    }
    return code;
  }

  /**
   * Returns the arguments with the options first, then {@code --} and the words, so that a word
   * such as {@code -inf} is not parsed as an option. redis-cli's {@code -h HOST} becomes {@code -H
   * HOST}.
   *
   * @param args the verb and its arguments
   */
  static String[] withWordsLast(CommandSpec verb, String[] args) {
    List<String> options = new ArrayList<>(List.of(args[0]));
    List<String> words = new ArrayList<>();
    ArrayDeque<String> rest = new ArrayDeque<>(List.of(args).subList(1, args.length));
    while (!rest.isEmpty()) {
      String next = rest.removeFirst();
      if (next.equals("--")) {
        words.addAll(rest);
        break;
      }
      boolean isHost = next.equals("-h") && !rest.isEmpty() && !rest.getFirst().startsWith("-");
      OptionSpec option = verb.optionsMap().get(isHost ? "-H" : next);
      if (option != null) {
        options.add(isHost ? "-H" : next);
        if (option.arity().min() > 0 && rest.isEmpty()) {
          return args; // The parser reports the missing value.
        } else if (option.arity().min() > 0) {
          options.add(rest.removeFirst());
        }
      } else {
        ((words.isEmpty() ? OPTION : LATER_OPTION).matcher(next).matches() ? options : words)
            .add(next);
      }
    }
    options.add("--");
    options.addAll(words);
    return options.toArray(String[]::new);
  }

  private int execute() throws StartupException {
    if (!verb.equals("cli")) {
      words.addFirst(verb);
    }
    String named = serverText();
    boolean isHttp = HTTP.matcher(named).find();
    ServerUrl url = withLogin(AccessOptions.url("--server", isHttp ? asRedisUrl(named) : named));
    checkWords();
    CountRange.check("--limit", limit, 1, 1_000_000);
    int millis = FlagValues.millis("--timeout", timeout);
    if (isHttp) {
      return overHttp(url, millis);
    }
    Clock clock = Clock.system();
    try (ShellSession session =
        new ShellSession(access.endpoint(url), url.database(), json, millis, clock)) {
      Shell shell = new Shell(session, out, json, clock);
      if (!words.isEmpty()) {
        return new OneShot(session, shell, out, json).run(words, limit, errors);
      }
      if (isTerminal()) {
        TerminalShell.run(shell, session, UserPath.home().resolve(".pontoon_history"), out);
        return 0;
      }
      return shell.run(System.in);
    } catch (IOException e) {
      throw new StartupException("cannot read the input: " + ErrorText.of(e), e);
    }
  }

  /** Applies {@code -a} and {@code -n}, which override the URL. */
  private ServerUrl withLogin(ServerUrl url) {
    if (password != null && !noAuthWarning) {
      errors.println(
          "pontoon: other users can see -a in the process list; prefer PONTOON_PASSWORD");
    }
    if (database != null && database < 0) {
      throw new ParameterException(line, "-n: a database number is 0 or more");
    }
    return new ServerUrl(
        url.place(),
        url.tls(),
        url.user(),
        password == null ? url.password() : password,
        database == null ? url.database() : database);
  }

  /**
   * Converts an HTTP URL to a Redis URL with the same host, login and use of TLS, which {@link
   * ServerUrl} can parse.
   */
  private static String asRedisUrl(String http) {
    String url = http.strip().replaceFirst("/$", "");
    boolean isSecure = url.regionMatches(true, 0, "https", 0, 5);
    String port = url.matches(".*:[0-9]+(/.*)?") ? "" : isSecure ? ":443" : ":80";
    return HTTP.matcher(url).replaceFirst(isSecure ? "rediss://" : "redis://") + port;
  }

  private int overHttp(ServerUrl url, int millis) throws StartupException {
    if (words.isEmpty() || url.database() != 0 || access.hasServerName()) {
      throw RestSession.needsRedisPort(
          words.isEmpty() ? "the shell" : "a database number or --sni");
    }
    try (RestSession session = new RestSession(access.endpoint(url), millis)) {
      return new OneShot(session, out, json).run(words, limit, errors);
    }
  }

  @SuppressWarnings("SystemConsoleNull") // From Java 25 on, it is null without a terminal.
  private static boolean isTerminal() {
    Console console = System.console();
    return console != null && console.isTerminal();
  }

  /**
   * The server's address as the user gave it. {@code pontoon cli HOST PORT} is accepted too, unless
   * HOST is the name of a command.
   */
  private String serverText() throws StartupException {
    boolean unnamed = server == null && host == null && port == null;
    if (unnamed
        && words.size() == 2
        && words.get(1).matches("[0-9]{1,5}")
        && !OneShot.isKnown(words.getFirst())) {
      host = words.removeFirst();
      port = words.removeFirst();
    }
    return AccessOptions.serverText(server, host, port);
  }

  private void checkWords() {
    if (words.isEmpty()) {
      return;
    }
    OneShot.Verb known = OneShot.VERBS.get(words.getFirst());
    if (known != null && (words.size() - 1 < known.least() || words.size() - 1 > known.most())) {
      String arguments = known.arguments().isEmpty() ? "no argument" : known.arguments();
      throw new ParameterException(line, words.getFirst() + " takes " + arguments);
    }
    if (words.stream().anyMatch(word -> word.indexOf('\ufffd') >= 0)) {
      throw new ParameterException(
          line, "an argument is not UTF-8; pipe the command into 'pontoon cli' with \"\\xff\"");
    }
  }
}
