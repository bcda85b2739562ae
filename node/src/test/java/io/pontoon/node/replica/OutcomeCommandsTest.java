package io.pontoon.node.replica;

import static io.pontoon.node.replica.PartCommand.bytes;
import static io.pontoon.node.replica.PartCommand.commit;
import static io.pontoon.node.replica.PartCommand.prepare;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.wire.CommandTrace;
import io.pontoon.common.ring.Slots;
import io.pontoon.node.migration.SlotChange;
import io.pontoon.node.replica.machine.TransactionEnd;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a group says of writes of which a router has lost track. */
class OutcomeCommandsTest {
  private static final CommandTable TABLE = CommandTable.standard();

  private final TwoReplicas group = new TwoReplicas();

  @AfterEach
  void close() {
    group.close();
  }

  private String ask(long session, long waiting, boolean ends) {
    CommandTrace trace = new CommandTrace(session, 1, 0, Long.MAX_VALUE, waiting, ends);
    return group.write(PartCommand.encode(TABLE.internal("outcome"), trace.encode()));
  }

  private String askPart(long number, long known) {
    byte[] id = ByteBuffer.allocate(16).putLong(PartCommand.LOOP).putLong(number).array();
    byte[] index = ByteBuffer.allocate(8).putLong(known).array();
    return group.write(PartCommand.encode(TABLE.internal("outcome_of_part"), id, index));
  }

  @Test
  void whatWasCarriedOutHasItsReply() {
    group.write("incr k");
    long session = group.session();
    group.write("incr k");
    assertEquals("+DONE :1", ask(session, 0, false));
  }

  @Test
  void whatHasNotComeNeverWillBeCarriedOut() {
    assertEquals("+NEVER", ask(900, 0, false));
    group.restore();
    assertTrue(group.write(900, 1, 0, CommandLine.encode("incr k")).startsWith("-TRYAGAIN"));
    assertEquals("+NEVER", ask(900, 0, false));
    assertEquals(":1", group.write(900, 2, 0, CommandLine.encode("incr k")));
  }

  @Test
  void whatWaitsForATransactionWaitsNoLonger() {
    group.write(prepare(1, 0, "incr k"));
    assertEquals(TwoReplicas.WAITS, group.write("incr k"));
    long session = group.session();
    assertEquals("+NEVER", ask(session, 0, false));
    group.write(commit(1));
    assertEquals("+NEVER", ask(session, 0, false));
    assertEquals("$1 1", group.read("get k"));
  }

  @Test
  void whatHasWaitedHasItsLateReply() {
    group.write(prepare(1, 0, "incr k"));
    group.write("incr k");
    final long session = group.session();
    group.write(commit(1));
    assertEquals("+DONE :2", ask(session, 0, false));
  }

  /** Returns the session of a cancellation that follows a write for a slot that has left. */
  private long redirectedCancellation(long waiting) {
    group.change(new SlotChange.Freeze(Slots.plain(bytes("gone")), 2, 1));
    assertEquals(TwoReplicas.MOVED, group.write("incr gone"));
    assertEquals(TwoReplicas.MOVED, group.write(group.session(), 2, 0, cancellation(waiting)));
    return group.session();
  }

  private static byte[] cancellation(long waiting) {
    byte[] id = ByteBuffer.allocate(Long.BYTES).putLong(waiting).array();
    return PartCommand.encode(TABLE.internal("unblock"), id);
  }

  private String askCancellation(long session, long waiting) {
    CommandTrace trace = new CommandTrace(session, 2, 0, Long.MAX_VALUE, waiting, true);
    return group.write(PartCommand.encode(TABLE.internal("outcome"), trace.encode()));
  }

  @ParameterizedTest
  @CsvSource({"8, +NEVER", "9, +DONE :2"})
  void aRedirectedCancellationHidesNoWriteFromVersion9On(int version, String outcome) {
    group.clusterVersion(version);
    group.write(prepare(1, 0, "incr k"));
    group.write("incr k");
    long session = redirectedCancellation(group.waiting);
    group.write(commit(1));
    assertEquals(outcome, askCancellation(session, group.waiting));
  }

  @Test
  void aQuestionEndsTheWaitThatARedirectedCancellationHasLeft() {
    group.clusterVersion(9);
    group.write(prepare(1, 0, "incr k"));
    group.write("incr k");
    assertEquals("+NEVER", askCancellation(redirectedCancellation(group.waiting), group.waiting));
    group.write(commit(1));
    assertEquals("$1 1", group.read("get k"));
  }

  @Test
  void aCancellationThatReturnsTheRedirectionOfItsWriteMeansNever() {
    group.clusterVersion(9);
    group.write(prepare(1, 0, "incr k"));
    assertEquals(TwoReplicas.WAITS, group.write("mset k 1 gone 1"));
    long waiting = group.waiting;
    group.change(new SlotChange.Freeze(Slots.plain(bytes("gone")), 2, 1));
    group.write(commit(1));
    assertEquals(TwoReplicas.MOVED, group.write(900, 1, 0, cancellation(waiting)));
    assertEquals("+NEVER", ask(900, waiting, true));
  }

  @Test
  void theGroupsOfATransactionKnowHowItHasEnded() {
    group.write(prepare(1, 0, "incr k", "get k"));
    assertEquals("+OPEN", askPart(1, 9));
    group.end(1, TransactionEnd.COMMIT);
    assertEquals("+DONE *2 :1 $1 1", askPart(1, 9));
    group.restore();
    assertEquals("+DONE *2 :1 $1 1", askPart(1, 9));
    assertEquals("+NEVER", askPart(2, 9));
    assertEquals("ENDED", group.write(prepare(2, 0, "incr k")));
  }

  @ParameterizedTest
  @CsvSource({"8, +DONE", "9, +DONE *1 :1"})
  void aReplyIsKeptForTenMinutesAfterALateCommitFromVersion9On(int version, String outcome) {
    group.clusterVersion(version);
    group.write(prepare(1, 0, "incr k"));
    group.now += 3_600_000;
    group.end(1, TransactionEnd.COMMIT);
    group.restore();

    group.now += 590_000;
    group.write("get k");
    assertEquals(outcome, askPart(1, 9));
    group.now += 10_000;
    group.write("get k");
    assertEquals("+DONE", askPart(1, 9));
  }

  @Test
  void aCommitThatIsForgottenIsNoAbort() {
    group.write(prepare(1, 0, "incr k"));
    group.end(1, TransactionEnd.COMMIT);
    assertEquals("+NEVER", askPart(2, 0));
    group.now += 600_001;
    group.write("get k");
    group.end(1, TransactionEnd.FORGET);
    assertEquals("+FORGOTTEN", askPart(1, 0));
    assertEquals("+NEVER", askPart(3, Long.MAX_VALUE));
  }

  @Test
  void damagedQuestionsAreRefused() {
    byte[] wrong = PartCommand.encode(TABLE.internal("outcome"), bytes("x"));
    assertEquals(
        List.of("damaged batch: 'outcome' without its ids"),
        List.of(
            org.junit.jupiter.api.Assertions.assertThrows(
                    IllegalArgumentException.class, () -> group.write(wrong))
                .getMessage()));
  }
}
