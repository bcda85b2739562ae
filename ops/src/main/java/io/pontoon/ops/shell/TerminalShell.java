package io.pontoon.ops.shell;

import io.pontoon.common.config.StartupException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import org.jline.reader.Candidate;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.ParsedLine;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.history.DefaultHistory;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jspecify.annotations.NullMarked;

/** The shell on a terminal: line editing, history and completion. */
@NullMarked
public final class TerminalShell {
  private static final Pattern SECRET =
      Pattern.compile(
          "(?i)(?:^|[\\s'\"])(?:auth2?|signup|setuser|requirepass|masterauth)(?:[\\s'\"]|$)");

  private TerminalShell() {}

  /** Runs the interactive loop until the user quits. */
  public static void run(Shell shell, ShellSession session, Path history, PrintStream out)
      throws IOException, StartupException {
    session.connect();
    shell.chooseStyle();
    try (Terminal terminal = TerminalBuilder.builder().system(true).dumb(true).build()) {
      terminal.handle(Terminal.Signal.INT, signal -> session.interrupt());
      LineReader reader = reader(terminal, history);
      out.println("Type HELP for help, QUIT to leave.");
      boolean goesOn = true;
      while (goesOn) {
        goesOn = step(shell, reader, shell.prompt(), out);
      }
      out.println(Shell.FAREWELL);
    }
  }

  private static boolean step(Shell shell, LineReader reader, String prompt, PrintStream out) {
    try {
      // Pasted text arrives as one input of several lines.
      for (String line : reader.readLine(prompt.replace("%", "%%")).lines().toList()) {
        if (shell.execute(line) == Shell.Outcome.QUIT) {
          return false;
        }
      }
      return true;
    } catch (StartupException e) {
      out.println("ERROR: " + e.getMessage());
      return true;
    } catch (UserInterruptException e) {
      return true;
    } catch (EndOfFileException e) {
      return false;
    }
  }

  private static LineReader reader(Terminal terminal, Path history) {
    LineReaderBuilder builder =
        LineReaderBuilder.builder()
            .terminal(terminal)
            .history(new HistoryWithoutSecrets())
            .completer((reader, line, candidates) -> complete(line, candidates))
            .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
            .option(LineReader.Option.CASE_INSENSITIVE, true)
            .option(LineReader.Option.INSERT_TAB, false);
    if (prepare(history)) {
      builder.variable(LineReader.HISTORY_FILE, history);
    }
    return builder.build();
  }

  private static void complete(ParsedLine line, List<Candidate> candidates) {
    CommandHelp.completions(line.words().subList(0, line.wordIndex()))
        .forEach(word -> candidates.add(new Candidate(word)));
  }

  /** Creates the history file with access for its owner only; returns whether it can be written. */
  private static boolean prepare(Path history) {
    try {
      if (!Files.exists(history)) {
        Files.createFile(
            history,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      }
      return Files.isRegularFile(history) && Files.isWritable(history);
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
  }

  static boolean holdsSecret(String line) {
    return SECRET.matcher(line).find();
  }

  private static final class HistoryWithoutSecrets extends DefaultHistory {
    @Override
    public void add(Instant time, String line) {
      if (!holdsSecret(line)) {
        super.add(time, line);
      }
    }
  }
}
