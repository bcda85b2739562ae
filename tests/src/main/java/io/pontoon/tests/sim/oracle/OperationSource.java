package io.pontoon.tests.sim.oracle;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Arranges a round's commands as pipelines of single commands, scripts and transactions. */
@NullMarked
final class OperationSource {
  /**
   * The maximum length of a pipeline, without {@code SELECT}. A watched transaction counts as
   * three.
   */
  static final int PIPELINE_MAX = 4;

  private final SimRandom random;
  private final CommandSource commands;
  private final Scripts scripts;
  private final RoundKeys keys;

  /**
   * The share of operations that are plain commands, not scripts or transactions. Scripts and
   * transactions often make a router split a pipeline. So a higher share lets the router send more
   * commands together.
   */
  private final double plainShare;

  /** The share of scripts among the other operations. */
  private final double scriptShare;

  OperationSource(SimRandom random, CommandSource commands, Scripts scripts, RoundKeys keys) {
    this.random = random;
    this.commands = commands;
    this.scripts = scripts;
    this.keys = keys;
    this.plainShare =
        random.pick(commands.isLarge() ? List.of(0.0, 0.5, 0.8) : List.of(0.5, 0.8, 1.0));
    this.scriptShare = !commands.allowsScripts() ? 0 : plainShare == 0 ? 0.8 : 0.45;
  }

  Operation setup() {
    return Operation.transaction(commands.setup().stream().map(Part::of).toList());
  }

  /** Reads the value and lifetime of every key, at one instant. */
  Operation finalRead() {
    List<Part> parts = new ArrayList<>();
    for (int database : keys.databases()) {
      for (String key : keys.names()) {
        parts.add(Part.of(Call.of(database, "dump", key)));
        parts.add(Part.of(Call.of(database, "pttl", key)));
      }
      parts.add(Part.of(select(database, keys.other(database))));
    }
    return Operation.transaction(parts);
  }

  /** Draws a pipeline, which begins and ends in the round's first database. */
  List<Operation> pipeline() {
    List<Operation> operations = new ArrayList<>();
    int database = keys.home();
    int left = plainShare == 0 ? PIPELINE_MAX : 1 + random.below(PIPELINE_MAX);
    while (left > 0) {
      if (random.chance(0.05)) {
        operations.add(Operation.of(select(database, keys.other(database))));
        database = keys.other(database);
      }
      List<Operation> next = next(database, left >= 3);
      operations.addAll(next);
      left -= next.size();
    }
    if (database != keys.home()) {
      operations.add(Operation.of(select(database, keys.home())));
    }
    return operations;
  }

  private List<Operation> next(int database, boolean mayWatch) {
    if (random.chance(plainShare)) {
      return List.of(Operation.of(commands.next(database)));
    } else if (random.chance(scriptShare)) {
      return List.of(Operation.of(script(database, false)));
    }
    Operation transaction = transaction(database);
    if (!mayWatch || random.chance(0.4)) {
      return List.of(transaction);
    }
    Operation watch =
        Operation.of(Call.of(database, "watch", commands.anyKey(), commands.anyKey()));
    transaction.watch = watch;
    return List.of(watch, Operation.of(commands.next(database)), transaction);
  }

  /**
   * Draws a transaction. It ends in the database in which it began, so later commands do not depend
   * on whether it is executed.
   */
  private Operation transaction(int first) {
    List<Part> parts = new ArrayList<>();
    int database = first;
    for (int i = 1 + random.below(4); i > 0; i--) {
      if (random.chance(0.1)) {
        parts.add(Part.of(select(database, keys.other(database))));
        database = keys.other(database);
      }
      boolean isScript = scriptShare > 0 && random.chance(0.1);
      parts.add(isScript ? script(database, true) : Part.of(commands.next(database)));
    }
    if (database != first) {
      parts.add(Part.of(select(database, first)));
    }
    return Operation.transaction(parts);
  }

  private Part script(int first, boolean isQueued) {
    List<Call> calls = new ArrayList<>();
    int database = first;
    for (int i = 1 + random.below(3); i > 0; i--) {
      if (random.chance(0.08)) {
        calls.add(select(database, keys.other(database)));
        database = keys.other(database);
      }
      calls.add(callOfScript(database));
    }
    return scripts.wrap(calls, isQueued, plainShare == 0 ? 0.85 : 0.35);
  }

  /**
   * Picks a command that scripts may call. The reference store does not run Lua, so it would not
   * refuse a forbidden command as the cluster does.
   */
  private Call callOfScript(int database) {
    Call call = commands.next(database);
    boolean isRefused = call.row().has(CommandSpec.Flag.NOSCRIPT) || call.words().contains("BLOCK");
    return isRefused ? callOfScript(database) : call;
  }

  private static Call select(int from, int to) {
    return Call.of(from, "select", Integer.toString(to));
  }
}
