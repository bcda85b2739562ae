package io.pontoon.router.search;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.row.MemoryAccount;
import org.junit.jupiter.api.Test;

class CursorsTest {
  private static final int UNIT = 4096;

  private final Cursors cursors = new Cursors(64 * UNIT);

  private MemoryAccount cursorOf(String user, String keyspace, String index) {
    return cursors.newAccount(new Cursor.Owner(user, keyspace, index));
  }

  /** Returns how many units the account could take. */
  private static int fill(MemoryAccount account) {
    for (int units = 0; ; units++) {
      try {
        account.add(UNIT);
      } catch (SearchException _) {
        return units;
      }
    }
  }

  @Test
  void oneUsersCursorsLeaveRoomForTheCursorsAndAggregationsOfOthers() {
    MemoryAccount first = cursorOf("ann", "", "one");
    assertEquals(64, fill(first), "the only user has the size of the whole pool");
    assertEquals(0, fill(cursorOf("ann", "", "other")));
    assertEquals(16, fill(cursorOf("bob", "", "one")));
    assertEquals(0, fill(cursorOf("eve", "", "one")));
    MemoryAccount running = cursors.newAccount("");
    assertEquals(16, fill(running));

    first.release();
    running.release();
    assertEquals(32, fill(cursorOf("eve", "", "one")));
  }

  @Test
  void theShareAppliesOnlyWhileAnotherUserHasCursors() {
    MemoryAccount other = cursorOf("bob", "", "one");
    other.add(UNIT);
    MemoryAccount own = cursorOf("default", "", "one");
    assertEquals(32, fill(own));

    other.release();
    assertEquals(32, fill(own));
    own.release();
    cursorOf("default", "", "one").add(64 * UNIT);
  }

  @Test
  void theSameHoldsWithinAPrivateKeyspace() {
    assertEquals(16, fill(cursorOf("ann", "shop", "one")));
    assertEquals(16 * UNIT, cursors.bytes("shop"));
    assertEquals(8, fill(cursors.newAccount("shop")));
    assertEquals(48, fill(cursors.newAccount("")));
  }
}
