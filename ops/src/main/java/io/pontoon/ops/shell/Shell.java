package io.pontoon.ops.shell;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.Clock;
import io.pontoon.ops.client.Reply;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.CharacterCodingException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Executes lines of commands and prints their replies. */
@NullMarked
public final class Shell {
  static final String FAREWELL = "Goodbye!";

  private static final Set<String> STREAMS =
      Set.of("subscribe", "psubscribe", "ssubscribe", "monitor");

  /**
   * The commands whose replies are printed as JSON if the cluster has the option {@code
   * seed-compat}.
   */
  private static final Set<String> JSON_REPORTS =
      Set.of(
          "cluster",
          "stats",
          "ring",
          "shards",
          "route",
          "replicas",
          "rebalance",
          "migrate",
          "fault",
          "fault|list",
          "ratelimit");

  /** The result of executing a line. */
  enum Outcome {
    DONE,
    FAILED,
    QUIT
  }

  private final ShellSession session;
  private final PrintStream out;
  private final boolean json;
  private final Clock clock;
  private boolean timed;
  private boolean seedStyle;
  private String typedLevel = "";

  public Shell(ShellSession session, PrintStream out, boolean json, Clock clock) {
    this.session = session;
    this.out = out;
    this.json = json;
    this.clock = clock;
  }

  /**
   * Executes a script. An error reply makes the exit code 1. A line that cannot be parsed or sent
   * ends the script, so that a transaction never commits with that line missing.
   */
  public int run(InputStream input) throws IOException, StartupException {
    chooseStyle();
    // Each line is decoded by itself. A decoder that reads ahead would fail before earlier lines
    // had been executed, and their number would depend on its buffer.
    BufferedReader script = new BufferedReader(new InputStreamReader(input, ISO_8859_1));
    int code = 0;
    long number = 0;
    for (String bytes = next(script); bytes != null; bytes = next(script)) {
      String line = decode(bytes, ++number);
      Outcome outcome = execute(line.startsWith("\ufeff") ? line.substring(1) : line);
      if (outcome == Outcome.QUIT) {
        break;
      }
      code = outcome == Outcome.FAILED ? 1 : code;
    }
    requireNoTransaction();
    if (seedStyle) {
      out.println(FAREWELL);
    }
    return code;
  }

  private static String decode(String bytes, long number) throws StartupException {
    try {
      return UTF_8.newDecoder().decode(ISO_8859_1.encode(bytes)).toString();
    } catch (CharacterCodingException e) {
      throw new StartupException(
          "the input is not UTF-8 at line " + number + "; write other bytes as \"\\xff\"", e);
    }
  }

  private @Nullable String next(BufferedReader script) throws IOException {
    if (seedStyle) {
      out.print(prompt());
      out.flush();
    }
    return script.readLine();
  }

  /**
   * Chooses the prompt. A cluster with {@code seed-compat} gets a different prompt, which is
   * printed even when the input is a script.
   */
  void chooseStyle() {
    seedStyle = !json && session.asksForSeedStyle();
  }

  String prompt() {
    return seedStyle ? "minidb:" + session.port() + "> " : session.prompt();
  }

  void requireNoTransaction() throws StartupException {
    if (session.isInMulti()) {
      throw new StartupException("the input ends inside MULTI, so it was not executed; add EXEC");
    }
  }

  Outcome execute(String line) throws StartupException {
    if (line.isBlank() || line.stripLeading().startsWith("#")) {
      return Outcome.DONE;
    }
    List<String> words;
    try {
      words = Words.split(line);
    } catch (IllegalArgumentException e) {
      throw new StartupException(e.getMessage(), e);
    }
    return execute(words);
  }

  Outcome execute(List<String> words) throws StartupException {
    String name = Words.lower(words, 0);
    String second = Words.lower(words, 1);
    if (name.equals("quit") || name.equals("exit")) {
      return Outcome.QUIT;
    } else if (name.equals("help") || name.equals("?")) {
      out.println(CommandHelp.about(words.subList(1, words.size())));
      return Outcome.DONE;
    } else if (name.equals("debug") && (second.equals("on") || second.equals("off"))) {
      timed = second.equals("on");
      out.println("Timing is " + second);
      return Outcome.DONE;
    }
    long start = clock.monotonicNanos();
    Reply reply =
        isJsonReport(words) ? session.callInResp3(words) : session.call(withExpiryOption(words));
    long nanos = clock.monotonicNanos() - start;
    print(words, reply);
    if (timed) {
      out.printf(Locale.ROOT, "(took %.2fms)%n", nanos / 1e6);
    }
    if (STREAMS.contains(name) && !reply.isError() && !reply.utf8().equals("QUEUED")) {
      while (!out.checkError()) {
        print(List.of(), session.next());
      }
      return Outcome.QUIT;
    }
    boolean failsInside =
        name.equals("exec")
            && reply.parts() != null
            && reply.parts().stream().anyMatch(Reply::isError);
    return reply.isError() || failsInside ? Outcome.FAILED : Outcome.DONE;
  }

  /**
   * Rewrites {@code SET key value seconds}, which Redis rejects, to {@code SET key value EX
   * seconds}.
   */
  static List<String> withExpiryOption(List<String> words) {
    return words.size() == 4
            && Words.lower(words, 0).equals("set")
            && words.get(3).matches("[0-9]+")
        ? List.of(words.get(0), words.get(1), words.get(2), "EX", words.get(3))
        : words;
  }

  private void print(List<String> command, Reply reply) {
    boolean asJson = json || (isJsonReport(command) && reply.parts() != null);
    String level = seedStyle ? seedConsistency(command, reply) : null;
    if (level != null) {
      out.println(level);
      return;
    }
    out.println(asJson ? ReplyJson.print(ReplyJson.of(reply)) : ReplyText.of(command, reply));
  }

  /**
   * The wording of {@code seed-compat} for showing or setting the level; null for other replies.
   */
  private @Nullable String seedConsistency(List<String> command, Reply reply) {
    if (!Words.lower(command, 0).equals("consistency") || command.size() > 2) {
      return null;
    } else if (reply.isError()) {
      return reply.text().startsWith("ERR unknown consistency level")
          ? "Invalid consistency level. Valid: ONE, ANY, QUORUM, ALL, STRONG, SESSION"
          : null;
    } else if (command.size() == 1) {
      return reply.type() == '$'
          ? "Default consistency: " + asTyped(reply.text().split(":", 2)[0])
          : null;
    } else if (reply.type() != '+' || !reply.text().equals("OK")) {
      return null;
    }
    typedLevel = command.get(1).toUpperCase(Locale.ROOT);
    return "Default consistency set to: " + typedLevel;
  }

  /** The server reports {@code ONE} as {@code ANY}, because they are the same level. */
  private String asTyped(String level) {
    return level.equals("ANY") && typedLevel.equals("ONE") ? typedLevel : level;
  }

  private boolean isJsonReport(List<String> words) {
    return seedStyle
        && CommandHelp.find(words).filter(row -> JSON_REPORTS.contains(row.name())).isPresent();
  }
}
