package io.pontoon.tests.check.serial;

import static io.pontoon.tests.check.serial.ConnectionOrder.ACKNOWLEDGED;
import static io.pontoon.tests.check.serial.ConnectionOrder.EXECUTED;
import static io.pontoon.tests.check.serial.ConnectionOrder.PER_KEY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.check.Operation;
import io.pontoon.tests.check.Operation.Fate;
import io.pontoon.tests.check.serial.Anomaly.Kind;
import io.pontoon.tests.check.serial.Transaction.Append;
import io.pontoon.tests.check.serial.Transaction.Read;
import io.pontoon.tests.check.serial.Transaction.Step;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Histories that are strict serializable, and keep or break the order of a connection. */
class ConnectionOrderTest {
  private static final int WRITER = 1;
  private static final int READER = 2;

  private static Transaction done(int connection, long sent, long answered, Step step) {
    return new Transaction(connection, List.of(step), sent, answered, Fate.ANSWERED);
  }

  private static Transaction unknown(long sent, Step step) {
    return new Transaction(WRITER, List.of(step), sent, Operation.NEVER, Fate.UNKNOWN);
  }

  private static Step first(String key, String element) {
    return new Append(key, element, 1);
  }

  private static Step read(String key, String... seen) {
    return new Read(key, List.of(seen));
  }

  /**
   * Asserts that the history violates {@code weakest} and all stricter orders, and no other. Null
   * means that it violates none.
   */
  private static void breaks(@Nullable ConnectionOrder weakest, Transaction... history) {
    for (ConnectionOrder order : ConnectionOrder.values()) {
      boolean broken = weakest != null && order.compareTo(weakest) >= 0;
      assertEquals(
          broken ? List.of(Kind.CONNECTION_ORDER) : List.of(),
          Serializability.check(List.of(history), order).stream().map(Anomaly::kind).toList(),
          order.word());
    }
  }

  @Test
  void anEarlierWriteMayBeSeenWithoutTheLaterOne() {
    breaks(
        null,
        done(WRITER, 1, 20, first("job", "a")),
        done(WRITER, 2, 21, first("queue", "b")),
        done(READER, 3, 4, read("job", "a")),
        done(READER, 5, 6, read("queue")));
  }

  @Test
  void aLaterWriteMustNotBeSeenWithoutTheEarlierOne() {
    breaks(
        ACKNOWLEDGED,
        done(WRITER, 1, 20, first("job", "a")),
        done(WRITER, 2, 21, first("queue", "b")),
        done(READER, 3, 4, read("queue", "b")),
        done(READER, 5, 6, read("job")));
  }

  @Test
  void writesOfDifferentConnectionsHaveNoOrder() {
    breaks(
        null,
        done(WRITER, 1, 20, first("job", "a")),
        done(3, 2, 21, first("queue", "b")),
        done(READER, 3, 4, read("queue", "b")),
        done(READER, 5, 6, read("job")));
  }

  @Test
  void pipelinedReadsTakeEffectInOrder() {
    breaks(
        ACKNOWLEDGED,
        done(READER, 1, 20, read("queue", "b")),
        done(READER, 2, 21, read("job")),
        done(WRITER, 3, 4, first("job", "a")),
        done(WRITER, 5, 6, first("queue", "b")));
  }

  @Test
  void aReadSeesTheWritesBeforeItAndNoneAfterIt() {
    breaks(PER_KEY, done(WRITER, 1, 20, first("x", "a")), done(WRITER, 2, 21, read("x")));
    breaks(PER_KEY, done(WRITER, 1, 20, read("x", "a")), done(WRITER, 2, 21, first("x", "a")));
  }

  @Test
  void twoConnectionsCannotBothMissTheOthersWrite() {
    breaks(
        ACKNOWLEDGED,
        done(WRITER, 1, 20, first("x", "a")),
        done(WRITER, 2, 21, read("y")),
        done(READER, 3, 22, first("y", "b")),
        done(READER, 4, 23, read("x")));
  }

  @Test
  void aFailedCommandDoesNotSeparateThoseAroundIt() {
    breaks(
        ACKNOWLEDGED,
        done(WRITER, 1, 20, first("job", "a")),
        new Transaction(WRITER, List.of(first("x", "c")), 2, 21, Fate.REFUSED),
        unknown(3, first("y", "d")),
        done(WRITER, 4, 22, first("queue", "b")),
        done(READER, 5, 6, read("queue", "b")),
        done(READER, 7, 8, read("job")));
  }

  @Test
  void aWriteWithoutAReplyIsOrderedOnlyByTheStrictestOrder() {
    breaks(
        EXECUTED,
        unknown(1, first("job", "a")),
        done(WRITER, 2, 21, first("queue", "b")),
        done(READER, 3, 4, read("queue", "b")),
        done(READER, 5, 6, read("job")),
        done(READER, 30, 31, read("job", "a")));
  }

  @Test
  void aWriteWithoutAReplyNeedNotTakeEffect() {
    breaks(
        null,
        unknown(1, first("job", "a")),
        done(WRITER, 2, 21, first("queue", "b")),
        done(READER, 30, 31, read("job")));
  }

  @Test
  void anExemptCommandKeepsItsOrderOnlyWithinItsPartition() {
    List<Transaction> history =
        List.of(
            done(WRITER, 1, 20, first("job", "a")),
            done(WRITER, 2, 21, first("queue", "b")),
            done(READER, 3, 4, read("queue", "b")),
            done(READER, 5, 6, read("job")));
    OrderExemption apart = new OrderExemption(each -> each.invoked() == 2, key -> key);
    assertEquals(List.of(), Serializability.check(history, ACKNOWLEDGED, apart));
    OrderExemption together = new OrderExemption(apart.applies(), key -> "one group");
    assertEquals(1, Serializability.check(history, ACKNOWLEDGED, together).size());
    OrderExemption others = new OrderExemption(each -> each.client() == READER, key -> key);
    assertEquals(1, Serializability.check(history, ACKNOWLEDGED, others).size());
  }

  @Test
  void theReportNamesTheCycleWithoutTheCommandsBetween() {
    List<Transaction> history =
        List.of(
            new Transaction(WRITER, List.of(first("job", "a")), 1, 20, Fate.ANSWERED, "SET job"),
            done(WRITER, 2, 21, first("other", "c")),
            done(WRITER, 3, 22, first("queue", "b")),
            done(READER, 4, 5, read("queue", "b")),
            done(READER, 6, 7, read("job")));
    String report = Serializability.check(history, ACKNOWLEDGED).getFirst().why();
    assertTrue(report.startsWith("4 transactions"), report);
    assertTrue(report.contains("T1: SET job"), report);
    assertTrue(report.contains("T1 < T2: T2 was sent after it on the same connection"), report);
  }
}
