package io.pontoon.tests.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Launcher;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Types examples into bash and redis-cli, in an empty directory that replaces {@code /tmp}. The
 * examples keep their ports, so a test must hold the lock {@link #PORTS}.
 *
 * <p>No command may fail unless its page says so. In a transcript, the lines below a command are
 * its expected reply. A comment after a command can also state the expected output: all of it if
 * the comment begins with a quoted text or JSON, and its beginning if the comment begins with a
 * word in capitals. With {@code shows "text"}, the command is repeated until its output contains
 * that text.
 */
final class Terminal implements AutoCloseable {
  static final String PORTS = "the default ports";

  private static final List<Integer> NUMBERS = List.of(6379, 7380, 7381, 7382, 8080);
  private static final String MARK = "end-of-reply";
  private static final Pattern WHOLE = Pattern.compile("\"([^\"]*)\"|\\{.*}");
  private static final Pattern CODE = Pattern.compile("[A-Z]{2,}\\b");
  private static final Pattern SHOWS = Pattern.compile("shows \"([^\"]+)\"");

  /**
   * Matches an error in the output, because redis-cli and curl exit with 0 after an error reply.
   */
  private static final Pattern ERROR =
      Pattern.compile("^(ERR|NOAUTH|NOPERM|WRONGTYPE|CLUSTERDOWN|MOVED) |\"success\":false");

  private final Launcher launcher;
  private final StringBuilder definitions = new StringBuilder();
  private String lastOutput = "";
  private int servers;

  Terminal() {
    Places.tool("redis-cli");
    assumeTrue(arePortsFree(), "the examples need the ports " + NUMBERS + "; stop what uses them");
    launcher = new Launcher("manual");
    bash("ln -s '" + Example.HOME.resolve("ops") + "' ops && mkdir tmp");
  }

  /** Whether the examples' ports are free, so that no example can reach an unrelated server. */
  private static boolean arePortsFree() {
    try {
      for (int port : NUMBERS) {
        new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
      }
      return true;
    } catch (IOException taken) {
      return false;
    }
  }

  void type(Example example) {
    if (example.isForRedisCli()) {
      typeIntoRedisCli(example);
    } else {
      example.lines().forEach(this::type);
    }
  }

  void type(String line) {
    String[] parts = line.split("\\s+# ", 2);
    String command = parts[0].replace("/tmp/", launcher.dir() + "/tmp/");
    String comment = parts.length > 1 ? parts[1] : "";
    Matcher shows = SHOWS.matcher(comment);
    if (isAssignment(command)) {
      define(command);
    } else if (command.matches("(ops/)?pontoon dev( .*)?")) {
      serve(command);
    } else if (comment.equals("in a terminal of its own")) {
      bash(command + " >/dev/null 2>&1 &");
    } else if (shows.find()) {
      Await.until(
          () -> line + ": " + lastOutput,
          Await.PATIENCE,
          () -> bash(command).out().contains(shows.group(1)));
    } else {
      check(line, bash(withFlushId(command)), comment);
    }
  }

  static boolean isAssignment(String line) {
    return line.matches("(export )?\\w+=(\\S+|\\$\\(.*\\))");
  }

  /** Runs this script before each later command, because every command has a shell of its own. */
  void define(String script) {
    definitions.append(script).append('\n');
  }

  /** Inserts the flush ID that a reader of the manual would copy from the preceding listing. */
  private String withFlushId(String command) {
    Matcher listed = Pattern.compile("--before-flush \\S+").matcher(lastOutput);
    return listed.find() ? command.replace("--before-flush ID", listed.group()) : command;
  }

  private static void check(String line, Processes.Ended ended, String comment) {
    String told = line + "\n" + ended.text();
    String output = ended.out().strip();
    Matcher whole = WHOLE.matcher(comment);
    Matcher code = CODE.matcher(comment);
    assertEquals(0, ended.exit(), told);
    if (whole.lookingAt()) {
      assertEquals(whole.group(1) == null ? whole.group() : whole.group(1), output, told);
    } else if (code.lookingAt()) {
      assertTrue(output.startsWith(code.group()), told);
    } else {
      assertFalse(ERROR.matcher(output).find(), told);
    }
  }

  private void serve(String command) {
    Path log = launcher.dir().resolve("server-" + ++servers);
    bash("(" + command + "; echo the server has ended) >'" + log + "' 2>&1 &\n: >>'" + log + "'");
    Await.until(
        () -> command + ": " + Processes.read(log),
        Await.PATIENCE,
        () -> Pattern.compile("(?m)^ready: |has ended$").matcher(Processes.read(log)).find());
    assertFalse(Processes.read(log).contains("the server has ended"), Processes.read(log));
  }

  /**
   * Runs a command in bash. The command's words are also passed to bash as arguments. Bash ignores
   * them, but the test launcher reads them to learn which processes the command kills.
   */
  private Processes.Ended bash(String command) {
    String script =
        "cd '%s' && PATH=$PWD/ops:$PATH\n%s%s".formatted(launcher.dir(), definitions, command);
    List<String> arguments = new ArrayList<>(List.of("-c", script, "bash"));
    arguments.addAll(List.of(command.split(" +", -1)));
    Processes.Ended ended = launcher.run(Path.of("bash"), arguments.toArray(String[]::new));
    lastOutput = ended.out();
    return ended;
  }

  /**
   * One command of a transcript. {@code reply} has the expected lines, and is empty if the page
   * shows none.
   */
  private record Step(String connection, String command, List<String> reply) {
    /**
     * Whether this step has a MULTI without its EXEC. A transaction must be sent as one step,
     * because the ECHO that marks the end of a step would be queued in it.
     */
    boolean isOpenTransaction() {
      return command.startsWith("MULTI") && !command.endsWith("EXEC");
    }
  }

  private static void typeIntoRedisCli(Example example) {
    boolean hasPrompts = example.lines().getFirst().matches("[\\w.:]+> .*");
    List<Step> steps = new ArrayList<>();
    for (String commented : example.lines()) {
      String line = commented.replaceFirst("\\s+# .*", "");
      Matcher command = Example.REDIS_COMMAND.matcher(line);
      if (!command.matches() || (hasPrompts && command.group(1) == null)) {
        steps.getLast().reply().add(line);
        continue;
      }
      String connection = hasPrompts ? command.group(1) : "";
      if (!steps.isEmpty() && !steps.getLast().connection().equals(connection)) {
        converse(example.page(), steps);
        steps.clear();
      }
      if (!steps.isEmpty() && steps.getLast().isOpenTransaction()) {
        Step open = steps.removeLast();
        steps.add(new Step(connection, open.command() + "\n" + command.group(2), open.reply()));
      } else {
        steps.add(new Step(connection, command.group(2), new ArrayList<>()));
      }
    }
    converse(example.page(), steps);
  }

  private static void converse(String page, List<Step> steps) {
    StringBuilder input = new StringBuilder();
    steps.forEach(step -> input.append(step.command()).append("\nECHO " + MARK + "\n"));
    List<String> cli = List.of(Places.tool("redis-cli"), "--no-raw");
    String output =
        Processes.run(Await.PATIENCE, Map.of(), input.toString().getBytes(UTF_8), cli).text();
    // A slow reply is followed by its time in seconds.
    String[] replies =
        output.replaceAll("(?m)^\\([0-9.]+s\\)\n", "").split("\"" + MARK + "\"\n", -1);
    assertEquals(steps.size() + 1, replies.length, page + ": " + output);
    for (int i = 0; i < steps.size(); i++) {
      Step step = steps.get(i);
      String told = page + ": " + step.command() + "\n" + replies[i];
      if (step.reply().isEmpty()) {
        assertFalse(replies[i].contains("(error)") || replies[i].startsWith("Invalid"), told);
      } else {
        assertEquals(String.join("\n", step.reply()), replies[i].stripTrailing(), told);
      }
    }
  }

  @Override
  public void close() {
    launcher.close();
    // A killed server keeps its ports for a moment, which would skip the next test.
    Await.until("free ports", Await.PATIENCE, Terminal::arePortsFree);
  }
}
