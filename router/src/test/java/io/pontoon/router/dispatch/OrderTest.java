package io.pontoon.router.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.command.CommandTable;
import io.pontoon.router.dispatch.CommandPath.Fixed;
import io.pontoon.router.dispatch.CommandPath.OneGroup;
import io.pontoon.router.dispatch.CommandPath.Planned;
import io.pontoon.router.dispatch.CommandPath.Transaction;
import io.pontoon.router.read.Level;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The table of orders. */
final class OrderTest {
  @ParameterizedTest
  @CsvSource({
    // Columns: command, path, level, state of the connection, order
    "ping,   HANDLER,         STRONG,  queued,          BY_PATH",
    "eval,   SCRIPT,          STRONG,  idle,            BY_PATH",
    "sort,   OWN_TRANSACTION, STRONG,  idle,            BY_PATH",
    "set,    ONE_GROUP,       STRONG,  idle,            QUEUED",
    "set,    ONE_GROUP,       ANY,     idle,            QUEUED",
    "set,    ONE_GROUP,       STRONG,  idle unordered,  BY_SESSION",
    "set,    ONE_GROUP,       STRONG,  queued unordered, QUEUED",
    "mset,   TRANSACTION,     STRONG,  idle unordered,  QUEUED",
    "ts.add, LINKED,          STRONG,  idle unordered,  QUEUED",
    "set,    ONE_GROUP,       STRONG,  idle old,        BY_SESSION",
    "set,    ONE_GROUP,       STRONG,  queued old,      AFTER_EARLIER",
    "set,    ONE_GROUP,       STRONG,  idle part,       AT_ONCE",
    "get,    ONE_GROUP,       QUORUM,  idle,            QUEUED",
    "get,    ONE_GROUP,       SESSION, idle,            BY_SESSION",
    "get,    ONE_GROUP,       SESSION, queued,          QUEUED",
    "get,    ONE_GROUP,       ANY,     queued,          BY_SESSION",
    "get,    ONE_GROUP,       ALL,     idle,            BY_SESSION",
    "get,    ONE_GROUP,       ALL,     queued,          AFTER_EARLIER",
    "mget,   SNAPSHOT_READ,   STRONG,  idle,            QUEUED",
    "blpop,  BLOCKING,        STRONG,  idle,            AT_ONCE",
    "blpop,  BLOCKING,        STRONG,  queued,          AFTER_EARLIER",
    "sort,   ONE_GROUP,       STRONG,  queued,          AFTER_EARLIER",
    "dbsize, EVERY_GROUP,     STRONG,  idle,            AT_ONCE",
    "scan,   SCAN,            STRONG,  queued,          AFTER_EARLIER"
  })
  void aCommandKeepsItsPlace(String command, String path, Level level, String state, Order order) {
    Order.Facts facts =
        new Order.Facts(
            level,
            !state.contains("old"),
            !state.contains("unordered"),
            state.contains("queued"),
            state.contains("idle"),
            state.contains("part"));
    assertEquals(order, Order.of(CommandTable.standard().find(command), path(path), facts));
  }

  private static CommandPath path(String name) {
    return switch (name) {
      case "ONE_GROUP" -> new OneGroup(1, null);
      case "LINKED" -> new OneGroup(1, Planned.LINKS);
      case "TRANSACTION" -> new Transaction(true, null);
      case "OWN_TRANSACTION" -> new Transaction(false, null);
      default -> Fixed.valueOf(name);
    };
  }
}
