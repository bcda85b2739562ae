package io.pontoon.tests.sim.work;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.node.blocked.BlockedCommands;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Limits;
import io.pontoon.node.command.Watches;
import io.pontoon.node.replica.machine.Commands;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.transaction.Transactions;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** The Bloom filters of checked histories grow, and have no false positives in any order. */
final class FilterItemsTest {
  private static final CommandTable TABLE = CommandTable.standard();
  private static final Commands COMMANDS = new Commands(TABLE);

  private static String run(Execution x, String... words) {
    Args args =
        Args.of(Arrays.stream(words).skip(1).map(each -> each.getBytes(ISO_8859_1)).toList());
    x.args.reset(args.array());
    for (int i = 0; i < args.count(); i++) {
      x.args.add(args.offset(i), args.length(i));
    }
    x.reply.truncate(0);
    x.begin(TABLE.find(words[0]), 1, 1);
    COMMANDS.run(x);
    return new String(x.reply.toBytes(), ISO_8859_1).replace("\r\n", "");
  }

  /**
   * The filter's first sub-filter holds only the first item that is added. The test starts with
   * each item in turn, so it covers every possible first sub-filter.
   */
  @Test
  void noItemLooksPresentBeforeItIsAdded() {
    try (Keyspace keyspace = new Keyspace()) {
      Execution x =
          new Execution(
              keyspace,
              new RespWriter(64),
              Limits.STANDARD,
              new Watches(),
              new BlockedCommands(),
              new Transactions());
      for (int first = 0; first < ElementWork.FILTER_ITEMS.size(); first++) {
        String key = "filter" + first;
        for (int i = first; i < first + ElementWork.FILTER_ITEMS.size(); i++) {
          assertEquals("*1:1", run(x, ElementWork.addition(key, ElementWork.filterItem(i))));
        }
        assertEquals("*1:2", run(x, "BF.INFO", key, "FILTERS"));
      }
    }
  }
}
