package io.pontoon.node.command;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandSpec.Route;
import io.pontoon.common.command.CommandTable;
import org.jspecify.annotations.NullMarked;

/**
 * Collects the functions that implement commands, and checks that each command of the command table
 * has exactly one.
 */
@NullMarked
public final class Binder {
  private final CommandTable table;
  private final CommandFunction[] byId;

  public Binder(CommandTable table) {
    this.table = table;
    this.byId = new CommandFunction[table.rows().getLast().id() + 1];
  }

  public void bind(String name, CommandFunction function) {
    CommandSpec spec = table.find(name);
    if (spec == null || spec.route() == Route.ROUTER) {
      throw new IllegalStateException(
          "the command table has no row '" + name + "' that nodes execute");
    }
    bind(spec, function);
  }

  public void bind(CommandSpec spec, CommandFunction function) {
    if (byId[spec.id()] != null) {
      throw new IllegalStateException("command " + spec.quoted() + " is bound twice");
    }
    byId[spec.id()] = function;
  }

  public CommandFunction[] complete() {
    for (CommandSpec spec : table.rows()) {
      if (spec.route() != Route.ROUTER && byId[spec.id()] == null) {
        throw new IllegalStateException(
            "command " + spec.quoted() + " is in the table but has no implementation");
      }
    }
    return byId;
  }
}
