package io.pontoon.router.transaction.plan;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.scatter.TransactionParts;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Checks that no key of an MSETNX over several groups exists. Each group's share then succeeds, so
 * the plan needs no values.
 */
@NullMarked
final class NewKeysProbe {
  private static final byte[] NOT_SET = ":0\r\n".getBytes(US_ASCII);
  private static final byte[] SET = ":1\r\n".getBytes(US_ASCII);

  /** A shorter MSETNX is evaluated on fetched values, which adds no hits or misses to INFO. */
  private static final int FETCHED_KEYS_MAX = 1024;

  private final Planner planner;
  private final CommandSpec probe;
  private final CommandSpec spec;
  private final int flags;
  private final Args args;

  NewKeysProbe(Planner planner, CommandTable table, CommandSpec spec, int flags, Args args) {
    this.planner = planner;
    this.probe = table.find("exists");
    this.spec = spec;
    this.flags = flags;
    this.args = args;
  }

  static boolean suits(CommandSpec spec, TransactionParts parts) {
    return TransactionParts.isOfNewKeys(spec) && parts.keyCount() > FETCHED_KEYS_MAX;
  }

  /**
   * Gives the command's reply to {@code passed} if it is to be executed, else to {@code failed}.
   */
  void run(Consumer<byte[]> passed, Consumer<byte[]> failed) {
    List<byte[]> keys = new ArrayList<>();
    KeyCursor cursor = new KeyCursor();
    for (cursor.reset(spec, args); cursor.next(); ) {
      keys.add(args.bytes(cursor.index()));
    }
    planner.call(
        probe,
        flags,
        Args.of(keys),
        true,
        found -> {
          if (ReplyScan.isError(found, 0)) {
            failed.accept(found);
          } else if (ReplyScan.number(found, 0) > 0) {
            failed.accept(NOT_SET);
          } else {
            passed.accept(SET);
          }
        });
  }
}
