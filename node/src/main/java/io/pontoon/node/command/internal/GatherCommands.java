package io.pontoon.node.command.internal;

import static io.pontoon.node.store.Keyspace.ABSENT;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.GatheredCommand;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.resp.Args;
import io.pontoon.node.blocked.BlockedCommands;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.CommandRunner;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Watches;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.transaction.Transactions;

/**
 * Reads whose keys are in several groups, such as SUNION: routers fetch what the keys hold and have
 * one group carry out the command on that, so that it is answered as if all had been there.
 */
public final class GatherCommands {
  private final CommandRunner commands;
  private final CommandTable table;

  private GatherCommands(CommandTable table, CommandRunner commands) {
    this.table = table;
    this.commands = commands;
  }

  public static void bind(Binder binder, CommandTable table, CommandRunner commands) {
    binder.bind(table.internal("gather"), GatherCommands::gather);
    binder.bind(table.internal("compute"), new GatherCommands(table, commands)::compute);
  }

  private static void gather(Execution x) {
    x.reply.array(x.args.count());
    ByteWriter whole = new ByteWriter(256);
    int left = GatheredCommand.BYTES_MAX;
    for (int i = 0; i < x.args.count(); i++) {
      long entry = x.use(i);
      whole.clear();
      if (entry != ABSENT && !x.keyspace.wholeValues().writeWhole(entry, left, whole)) {
        x.result.fail(Signal.TooLarge.VALUES);
        return;
      }
      left -= whole.length();
      if (!x.result.fits(whole.length())) {
        return;
      }
      x.reply.bulk(whole.array(), 0, whole.length());
    }
  }

  private void compute(Execution x) {
    Args args = x.args;
    try (Keyspace values = x.keyspace.scratch()) {
      Execution on =
          new Execution(
              values, x.reply, x.limits, new Watches(), new BlockedCommands(), new Transactions());
      CommandSpec spec = new GatheredCommand(table).read(args, on.args);
      if (spec == null) {
        x.reply.error("ERR no gathered command");
        return;
      }
      KeyCursor keys = new KeyCursor();
      int value = 1;
      for (keys.reset(spec, on.args); keys.next(); value++) {
        int key = keys.index();
        if (args.length(value) > 0) {
          values
              .wholeValues()
              .putWhole(
                  on.args.array(),
                  on.args.offset(key),
                  on.args.length(key),
                  args.array(),
                  args.offset(value),
                  args.length(value));
        }
      }
      on.timeWithin(x);
      on.begin(spec, x.now, x.seed);
      commands.run(on);
    } catch (IllegalArgumentException damaged) {
      x.result.fail("ERR damaged values");
    }
  }
}
