package io.pontoon.ops.shell;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandSpec.Argument;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.config.Spelling;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Help and completion, from the command table. */
@NullMarked
public final class CommandHelp {
  private static final String OVERVIEW =
      """
      Type a command, such as SET key "a value". Tab completes commands and their options.
        HELP command    its arguments and what it does
        HELP @group     the commands of a group
        DEBUG on|off    show how long each command takes
        QUIT, EXIT      leave; so does Ctrl-D
      """;

  private CommandHelp() {}

  /** The row of a command, or of its subcommand. */
  static Optional<CommandSpec> find(List<String> words) {
    String name = Words.lower(words, 0);
    CommandTable table = CommandTable.standard();
    return Optional.ofNullable(table.find(name + "|" + Words.lower(words, 1)))
        .or(() -> Optional.ofNullable(table.find(name)))
        .filter(row -> !row.isInternal());
  }

  /** The answer to {@code HELP} with these words after it. */
  static String about(List<String> topic) {
    if (topic.isEmpty()) {
      return OVERVIEW + "Groups: " + String.join(" ", groups());
    }
    String name = Words.lower(topic, 0);
    if (groups().contains(name)) {
      return table(commands().filter(row -> name.equals("@" + row.group())).toList());
    }
    return find(topic)
        .map(CommandHelp::describe)
        .orElseGet(() ->
            "ERROR: no such command or group; "
                + Spelling.nearest(name, commands().map(CommandSpec::name).toList())
                    .map(near -> "did you mean " + near.toUpperCase(Locale.ROOT) + "?")
                    .orElse("HELP lists the groups"));
  }

  /** The words that may follow {@code before}. */
  static SortedSet<String> completions(List<String> before) {
    SortedSet<String> words = new TreeSet<>();
    CommandSpec row = find(before).orElse(null);
    boolean isHelp = Words.lower(before, 0).equals("help");
    if (before.isEmpty() || (isHelp && before.size() == 1)) {
      commands().forEach(each -> words.add(each.title()));
      words.addAll(isHelp ? groups() : Set.of("HELP", "EXIT"));
    } else if (row != null) {
      if (before.size() == 1) {
        row.subcommands().forEach(sub -> words.add(sub.title().replaceFirst(".* ", "")));
      }
      addTokens(row.docs().arguments(), words);
    }
    return words;
  }

  private static void addTokens(List<Argument> arguments, Set<String> words) {
    for (Argument argument : arguments) {
      if (!argument.token().isEmpty()) {
        words.add(argument.token());
      }
      addTokens(argument.arguments(), words);
    }
  }

  private static Stream<CommandSpec> commands() {
    return CommandTable.standard().all().stream().filter(row -> !row.isInternal());
  }

  private static Set<String> groups() {
    return commands().map(row -> "@" + row.group()).collect(Collectors.toCollection(TreeSet::new));
  }

  /** The command's name and arguments, in the notation of Redis's documentation. */
  public static String usage(CommandSpec row) {
    return (row.title() + " " + syntax(row.docs().arguments(), " ")).strip();
  }

  private static String describe(CommandSpec row) {
    return usage(row)
        + "\n  "
        + row.summary()
        + (row.hasSubcommands() ? "\n" + table(row.subcommands()) : "")
        + (row.complexity().isEmpty() ? "" : "\n  Complexity: " + row.complexity());
  }

  private static String table(List<CommandSpec> rows) {
    int width = rows.stream().mapToInt(row -> row.title().length()).max().orElse(0) + 2;
    return rows.stream()
        .map(row -> "  " + row.title() + " ".repeat(width - row.title().length()) + row.summary())
        .sorted()
        .collect(Collectors.joining("\n"));
  }

  private static String syntax(List<Argument> arguments, String separator) {
    return arguments.stream().map(CommandHelp::syntax).collect(Collectors.joining(separator));
  }

  private static String syntax(Argument argument) {
    boolean optional = argument.flags().contains("optional");
    String value =
        switch (argument.type()) {
          case "pure-token" -> "";
          case "block" -> syntax(argument.arguments(), " ");
          case "oneof" ->
              optional && argument.token().isEmpty()
                  ? syntax(argument.arguments(), " | ")
                  : "<" + syntax(argument.arguments(), " | ") + ">";
          default -> argument.name();
        };
    String text = (argument.token() + " " + value).strip();
    if (argument.flags().contains("multiple")) {
      text += " [" + (argument.flags().contains("multiple_token") ? text : value) + " ...]";
    }
    return optional ? "[" + text + "]" : text;
  }
}
