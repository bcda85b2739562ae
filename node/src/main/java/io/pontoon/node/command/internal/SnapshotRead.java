package io.pontoon.node.command.internal;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.Keyspace;

/**
 * This group's part of reads over several: the router compares for how long the keys of each have
 * not changed, and so knows whether all that it was told was true at one moment.
 */
public final class SnapshotRead {
  private final TransactionCommands transactions;

  private SnapshotRead(TransactionCommands transactions) {
    this.transactions = transactions;
  }

  public static void bind(Binder binder, CommandTable table, TransactionCommands transactions) {
    binder.bind(table.internal("snapshot_read"), new SnapshotRead(transactions)::run);
  }

  private void run(Execution x) {
    Args args = x.args;
    long rest = Long.MAX_VALUE;
    for (int i = 2; i < transactions.firstCommand(args); i++) {
      byte[] array = args.array();
      int at = args.offset(i);
      int length = args.length(i);
      boolean isOver =
          x.keyspace.find(array, at, length, x.now) == Keyspace.ABSENT
              && x.keyspace.find(array, at, length, Long.MIN_VALUE) != Keyspace.ABSENT;
      rest = Math.min(rest, isOver ? 0 : x.transactions.rest().nanos(array, at, length));
    }
    x.reply.array(2);
    x.reply.integer(rest);
    transactions.runAll(x);
  }
}
