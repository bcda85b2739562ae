package io.pontoon.tests.sim.tenant;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.resp.Args;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * One case of {@code tenants/cases.txt}, which describes the format.
 *
 * @param expected the beginning of the last reply; empty for anything but an error
 */
record Case(List<String> commands, String expected) {
  private static final CommandTable TABLE = CommandTable.standard();

  /** The cases of the file, and one for each HELP. */
  static List<Case> all() throws IOException {
    List<Case> cases = new ArrayList<>();
    try (InputStream file = Case.class.getResourceAsStream("/tenants/cases.txt")) {
      for (String line : new String(file.readAllBytes(), ISO_8859_1).lines().toList()) {
        if (line.startsWith("denied ")) {
          Stream.of(line.split(" ")).skip(1).map(Case::denied).forEach(cases::add);
        } else if (!line.isEmpty() && !line.startsWith("#")) {
          String[] parts = line.split(" => ", 2);
          cases.add(new Case(List.of(parts[0].split("; ")), parts.length == 1 ? "" : parts[1]));
        }
      }
    }
    for (CommandSpec row : rows()) {
      if (row.name().endsWith("|help")) {
        cases.add(new Case(List.of(row.name().replace('|', ' ')), ""));
      }
    }
    return cases;
  }

  /** The rows that a client can execute. */
  static List<CommandSpec> rows() {
    return TABLE.rows().stream()
        .filter(row -> !row.isInternal() && (!row.hasSubcommands() || row.accepts(0)))
        .toList();
  }

  private static Case denied(String name) {
    List<String> words = new ArrayList<>(List.of(name.toUpperCase(Locale.ROOT).split("\\|")));
    while (!TABLE.find(name).accepts(words.size() - 1)) {
      words.add("1");
    }
    return new Case(
        List.of(String.join(" ", words)),
        "-NOPERM User ann has no permissions to run the '" + name + "' command");
  }

  static Args arguments(List<String> words) {
    return Args.of(words.stream().skip(1).map(word -> word.getBytes(ISO_8859_1)).toList());
  }

  /** The row of its last command. */
  CommandSpec row() {
    List<String> words = Connection.words(commands.getLast());
    return TABLE.find(words.getFirst().toLowerCase(Locale.ROOT)).refine(arguments(words));
  }

  boolean names(String word) {
    return commands.stream().anyMatch(command -> Connection.words(command).contains(word));
  }

  boolean isRefused() {
    return expected.startsWith("-");
  }

  @Override
  public String toString() {
    return String.join("; ", commands);
  }
}
