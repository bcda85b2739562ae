package io.pontoon.router.transaction.transfer;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.scatter.FetchedValues;
import io.pontoon.router.scatter.TransactionParts;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Fetches the whole values of a command's keys, has one replica execute the command on them, and
 * assigns the changed values to their keys.
 */
@NullMarked
final class FetchPlan implements Transfer {
  private final TransferRows rows;
  private final CommandSpec spec;
  private final Args command;
  private final FetchedValues values;
  private final List<List<byte[]>> unnamed;
  private CommandSpec fetch;

  /**
   * @param unnamed keys to fetch that the command does not name; this plan adds any further such
   *     keys that it finds
   * @param smallOnly whether the groups are to refuse values that should be staged
   */
  FetchPlan(
      TransferRows rows,
      CommandSpec spec,
      Args command,
      TransactionParts parts,
      List<List<byte[]>> unnamed,
      boolean smallOnly) {
    this.rows = rows;
    this.spec = spec;
    this.command = command;
    this.values = new FetchedValues(parts);
    this.unnamed = unnamed;
    this.fetch = smallOnly ? rows.fetchSmall() : rows.fetch();
  }

  @Override
  public void ask() {
    unnamed.forEach(keys -> keys.forEach(values::needs));
    values.fetch(fetch);
    fetch = rows.fetch();
  }

  @Override
  public Step next() {
    return new Evaluate(values.withValues(encodedCommand()));
  }

  @Override
  public Step resume(byte[] result) {
    if (ReplyScan.number(result, 0) > 1) {
      return new Decided(values.take(result, rows.assign(), rows.event()));
    }
    unnamed.add(
        ReplyScan.strings(result, ReplyScan.afterLine(result, 0)).stream()
            .map(key -> Arrays.copyOfRange(result, key.position(), key.limit()))
            .toList());
    return new NeedsKeys();
  }

  private byte[] encodedCommand() {
    Args alone = command;
    if (rows.compound().isTransaction(spec) && command.length(0) > 0) {
      alone = new Args(); // omit the watch; the groups have checked it
      alone.reset(command.array());
      alone.add(0, 0);
      for (int i = 1; i < command.count(); i++) {
        alone.add(command.offset(i), command.length(i));
      }
    }
    byte[] to = new byte[CommandCodec.sizeBound(alone)];
    return Arrays.copyOf(to, CommandCodec.write(to, 0, spec.id(), 0, alone));
  }
}
