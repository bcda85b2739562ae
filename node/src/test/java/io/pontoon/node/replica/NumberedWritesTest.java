package io.pontoon.node.replica;

import static io.pontoon.node.replica.PartCommand.bytes;
import static io.pontoon.node.replica.PartCommand.commit;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.wire.PartHeader;
import io.pontoon.common.command.wire.WriteNumber;
import io.pontoon.common.ring.Database;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a group does with writes that clients have numbered. */
class NumberedWritesTest {
  private static final CommandTable TABLE = CommandTable.standard();
  private static final byte[] SESSION = Database.named(Database.SESSIONS, bytes("till-4"));
  private static final long OLD = 11;
  private static final long NEW = 12;
  private static final String NO_SESSION = "-NOSESSION ";

  private final TwoReplicas group = new TwoReplicas();

  @AfterEach
  void close() {
    group.close();
  }

  private String open(long connection, long from) {
    byte[] header = new WriteNumber(connection, from, 0).encode();
    return group.write(PartCommand.encode(TABLE.internal("open_session"), SESSION, header));
  }

  private String once(long connection, long number, String line) {
    return group.write(PartCommand.once(write(connection, number, line), SESSION, line));
  }

  private static WriteNumber write(long connection, long number, String line) {
    return new WriteNumber(connection, number, line.hashCode());
  }

  private static byte[] remember(long connection, long number, String reply) {
    return PartCommand.encode(
        TABLE.internal("remember"),
        SESSION,
        new WriteNumber(connection, number, 0).encode(),
        bytes(reply));
  }

  @Test
  void aWriteThatComesAgainIsNotCarriedOutAgain() {
    assertEquals("*1 :0", open(OLD, 0));
    assertEquals(":1", once(OLD, 1, "incr k"));
    assertEquals(":1", once(OLD, 1, "incr k"));
    assertEquals(":2", once(OLD, 2, "incr k"));
    group.restore();
    assertEquals(":1", once(OLD, 1, "incr k"));
    assertEquals("$1 2", group.read("get k"));
  }

  @Test
  void whoeverOpensTheSessionHasItAndLearnsWhatWasDone() {
    open(OLD, 0);
    once(OLD, 1, "incr k");
    once(OLD, 3, "incr k");
    String replies = open(NEW, 2);
    assertTrue(replies.startsWith("*3 :3 $8 "), replies);
    assertTrue(replies.endsWith(":2"), replies);
    assertTrue(once(OLD, 4, "incr k").startsWith(NO_SESSION), "it was on its way");
    assertEquals(":3", once(NEW, 4, "incr k"));
    assertEquals("*1 :4", open(OLD, 0));
  }

  @Test
  void nobodyGoesOnWithASessionThatIsForgotten() {
    assertTrue(open(OLD, 2).startsWith(NO_SESSION));
    open(OLD, 0);
    once(OLD, 1, "incr k");
    group.now += 3_600_001;
    assertTrue(once(OLD, 2, "incr k").startsWith(NO_SESSION));
    assertTrue(open(NEW, 2).startsWith(NO_SESSION));
    assertEquals("*1 :0", open(NEW, 1), "what begins at 1 has nothing to go on with");
  }

  @Test
  void aSessionThatIsUsedDoesNotExpire() {
    open(OLD, 0);
    for (int number = 1; number < 10; number++) {
      group.now += 1_800_000;
      assertEquals(":" + number, once(OLD, number, "incr k"));
    }
  }

  @Test
  void oldRepliesAreForgottenAndWhoAsksForThemIsToldSo() {
    open(OLD, 0);
    for (int number = 1; number <= 1_001; number++) {
      once(OLD, number, "incr k");
    }
    assertTrue(open(NEW, 1).startsWith("-ERR the session has forgotten"));
    assertTrue(once(OLD, 1, "incr k").startsWith("-ERR the session has forgotten"));
    assertEquals(":1002", once(OLD, 1_002, "incr k"), "a refusal takes nothing from anybody");
    assertTrue(open(NEW, 1_002).startsWith("*3 :1002 "));
    group.restore();
  }

  @Test
  void longRepliesTakeTheRoomOfOlderOnes() {
    open(OLD, 0);
    group.write("set long " + "x".repeat(200_000));
    for (int number = 1; number <= 7; number++) {
      once(OLD, number, "getex long persist");
    }
    assertTrue(open(NEW, 1).startsWith("-ERR the session has forgotten"));
    assertEquals("+OK", once(OLD, 8, "set long " + "x".repeat(300_000)));
    assertEquals("$300000", once(OLD, 9, "getex long persist").substring(0, 7));
    assertTrue(once(OLD, 9, "getex long persist").startsWith("-ERR the write was executed before"));
  }

  @Test
  void whatMayBeTriedAgainIsNotRemembered() {
    open(OLD, 0);
    group.write("set k v");
    String error = once(OLD, 1, "incr k");
    group.write("set k 1");
    assertEquals(error, once(OLD, 1, "incr k"), "an error is a reply as any other");
    assertEquals(":2", once(OLD, 2, "incr k"));
    assertTrue(once(OLD, 2, "decr k").startsWith("-ERR another command"));
  }

  @Test
  void sessionsAreNoKeysOfClients() {
    open(OLD, 0);
    assertEquals(":0", group.read("dbsize"));
    assertEquals("*0", group.read("keys *"));
    assertEquals("$-1", group.read("randomkey"));
  }

  /** The other keys are in another group; what it answers is known when all have answered. */
  @Test
  void theReplyOfATransactionIsRememberedWithIt() {
    open(OLD, 0);
    int holds = PartHeader.HOLDS;
    byte[] asks = remember(OLD, 1, "");
    assertEquals("*2 :1 +OK", group.write(PartCommand.prepareAll(1, holds, "incr k", asks)));
    assertEquals(TwoReplicas.WAITS, group.write("get k"));
    group.now += 5;
    group.seed++;
    byte[] keeps = remember(OLD, 1, "*2\r\n:1\r\n:7\r\n");
    assertEquals(
        "*2 :1 *2 :1 :7",
        group.write(PartCommand.prepareAll(1, PartHeader.AS_HELD, "incr k", keeps)));
    assertEquals(TwoReplicas.WAITS, open(NEW, 1));
    group.write(commit(1));
    List<String> late = group.late();
    assertEquals("$1 1", late.getFirst());
    assertTrue(late.getLast().endsWith("*2 :1 :7"), late.getLast());
  }

  @Test
  void aTransactionThatIsGivenUpIsNotRemembered() {
    open(OLD, 0);
    group.write(PartCommand.prepareAll(1, 0, "incr k", remember(OLD, 1, ":1\r\n")));
    group.write(PartCommand.abort(1));
    assertEquals("*1 :0", open(NEW, 0));
    assertEquals("$-1", group.read("get k"));
  }
}
