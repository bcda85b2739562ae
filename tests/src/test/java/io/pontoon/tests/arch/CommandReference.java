package io.pontoon.tests.arch;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.ops.shell.CommandHelp;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates the manual's command reference from the command table. */
final class CommandReference {
  /**
   * Marks the commands that Redis does not have: their {@code since} version begins with this
   * prefix.
   */
  private static final String OWN_VERSION = "0.";

  private CommandReference() {}

  static String markdown(CommandTable table) {
    Map<String, List<CommandSpec>> groups =
        table.all().stream()
            .collect(Collectors.groupingBy(CommandSpec::group, TreeMap::new, Collectors.toList()));
    StringBuilder text = new StringBuilder();
    text.append(
        groups.keySet().stream()
            .map(group -> "[" + title(group) + "](#" + group + ")")
            .collect(Collectors.joining(", ", "Groups: ", ".\n")));
    groups.forEach((group, commands) -> {
      text.append("\n## ").append(title(group)).append("\n\n");
      text.append("| Command | Summary | Since | ACL | Mirror |\n");
      text.append("| --- | --- | --- | --- | --- |\n");
      commands.stream().flatMap(CommandReference::forms).forEach(row -> text.append(row(row)));
    });
    return text.toString();
  }

  /** The command itself, unless it needs a subcommand, and then its subcommands. */
  private static Stream<CommandSpec> forms(CommandSpec command) {
    return Stream.concat(
        Stream.of(command).filter(row -> !row.hasSubcommands() || row.accepts(0)),
        command.subcommands().stream().sorted(Comparator.comparing(CommandSpec::name)));
  }

  private static String row(CommandSpec command) {
    return Stream.of(
            "`" + CommandHelp.usage(command) + "`",
            command.summary(),
            command.since().startsWith(OWN_VERSION) ? "Pontoon" : command.since(),
            String.join(", ", command.aclCategories()),
            command.isWrite() ? command.effects().mirror().name().toLowerCase(Locale.ROOT) : "")
        .map(cell -> cell.replace("|", "\\|"))
        .collect(Collectors.joining(" | ", "| ", " |\n"));
  }

  private static String title(String group) {
    if (group.matches("json|bf|cf|cms|topk|tdigest")) {
      return group.toUpperCase(Locale.ROOT);
    }
    return group.substring(0, 1).toUpperCase(Locale.ROOT) + group.substring(1).replace('-', ' ');
  }
}
