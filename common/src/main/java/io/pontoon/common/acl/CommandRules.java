package io.pontoon.common.acl;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.resp.Args;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The commands of one {@link Selector}: {@code +get}, {@code -@admin}, {@code +config|get}, {@code
 * +select|0}. Changed only while its user is being built.
 */
final class CommandRules {
  private static final String UNKNOWN = "Unknown command or category name in ACL";

  /** A rule that was written for a Redis holds for our own name of the same command, too. */
  private static final Map<String, String> SYNONYMS = Map.of("del", "delete", "exists", "has");

  /** A command that is allowed only with this first argument, in upper case. */
  private record FirstArgument(int command, String word) {}

  private final CommandTable table = CommandTable.standard();
  private final BitSet allowed = new BitSet();
  private final List<FirstArgument> firstArguments = new ArrayList<>(0);

  /** The rules in force, in their order, behind the last {@code +@all} or {@code -@all}. */
  private final List<String> rules = new ArrayList<>();

  private boolean beginsWithAll;
  private boolean all;

  /** {@code +@all} or {@code -@all}. */
  void reset(boolean allow) {
    beginsWithAll = allow;
    all = allow;
    allowed.set(0, table.rows().getLast().id() + 1, allow);
    firstArguments.clear();
    rules.clear();
  }

  /**
   * @param rule begins with {@code +} or {@code -}
   * @param stored whether it was accepted before, perhaps by a build that knows more commands
   */
  void apply(String rule, boolean stored) {
    boolean allow = rule.charAt(0) == '+';
    String name = rule.substring(1).toLowerCase(Locale.ROOT);
    boolean known =
        name.startsWith("@") ? setCategory(name.substring(1), allow) : setCommand(name, allow);
    if (!known && !stored && !ForeignCommands.contains(name)) {
      throw new AclException(UNKNOWN);
    }
    rules.removeIf(old -> old.substring(1).equals(name) || old.startsWith(name + "|", 1));
    rules.add(rule.charAt(0) + name);
  }

  private boolean setCategory(String category, boolean allow) {
    for (CommandSpec row : table.rows()) {
      if (row.aclCategories().contains(category)) {
        set(row, allow);
      }
    }
    return CommandTable.ACL_CATEGORIES.contains(category);
  }

  private boolean setCommand(String name, boolean allow) {
    CommandSpec row = table.find(name);
    if (row != null) {
      set(row, allow);
      return true;
    }
    int bar = name.lastIndexOf('|');
    CommandSpec command = allow && bar >= 0 ? table.find(name.substring(0, bar)) : null;
    if (command == null) {
      return false;
    }
    if (command.name().contains("|")) {
      throw new AclException("Allowing first-arg of a subcommand is not supported");
    }
    if (bar == name.length() - 1) {
      throw new AclException(AclException.SYNTAX);
    }
    if (!command.hasSubcommands()) {
      String word = name.substring(bar + 1).toUpperCase(Locale.ROOT);
      firstArguments.add(new FirstArgument(command.id(), word));
    }
    return !command.hasSubcommands();
  }

  private void set(CommandSpec row, boolean allow) {
    all &= allow;
    allowed.set(row.id(), allow);
    firstArguments.removeIf(first -> first.command == row.id());
    if (SYNONYMS.containsKey(row.name())) {
      set(table.find(SYNONYMS.get(row.name())), allow);
    }
    row.subcommands().forEach(subcommand -> allowed.set(subcommand.id(), allow));
  }

  boolean allowsAll() {
    return all;
  }

  boolean allows(CommandSpec spec, Args args) {
    if (allowed.get(spec.id()) || spec.has(CommandSpec.Flag.NO_AUTH)) {
      return true;
    }
    return args.count() > 0
        && firstArguments.stream()
            .anyMatch(first -> first.command == spec.id() && args.is(0, first.word));
  }

  List<String> rules() {
    List<String> listed = new ArrayList<>(rules);
    listed.addFirst(beginsWithAll ? "+@all" : "-@all");
    return listed;
  }
}
