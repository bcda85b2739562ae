package io.pontoon.tests.check.serial;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.check.EverySerialOrder;
import io.pontoon.tests.check.Operation;
import io.pontoon.tests.check.Operation.Fate;
import io.pontoon.tests.check.Spoiler;
import io.pontoon.tests.check.TransactionRun;
import io.pontoon.tests.check.serial.Anomaly.Kind;
import io.pontoon.tests.check.serial.Transaction.Append;
import io.pontoon.tests.check.serial.Transaction.Read;
import io.pontoon.tests.check.serial.Transaction.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SerializabilityTest {
  private static Transaction done(long invoked, long returned, Step... steps) {
    return new Transaction((int) invoked, List.of(steps), invoked, returned, Fate.ANSWERED);
  }

  private static Transaction lost(long invoked, Step... steps) {
    return new Transaction((int) invoked, List.of(steps), invoked, Operation.NEVER, Fate.UNKNOWN);
  }

  private static Transaction refused(long invoked, long returned, Step... steps) {
    return new Transaction((int) invoked, List.of(steps), invoked, returned, Fate.REFUSED);
  }

  private static Append append(String key, String element, int place) {
    return new Append(key, element, place);
  }

  private static Read read(String key, String... seen) {
    return new Read(key, List.of(seen));
  }

  private static void right(Transaction... history) {
    assertEquals(List.of(), Serializability.check(List.of(history)));
  }

  private static Anomaly wrong(Kind kind, Transaction... history) {
    List<Anomaly> found = Serializability.check(List.of(history));
    assertTrue(!found.isEmpty(), "nothing was found");
    assertEquals(kind, found.getFirst().kind(), found::toString);
    return found.getFirst();
  }

  @Test
  void nothingAndOneAfterTheOther() {
    right();
    right(
        done(1, 2, read("x"), append("x", "a", 1), read("x", "a")),
        done(3, 4, append("x", "b", 2), append("y", "c", 1)),
        done(5, 6, read("y", "c"), read("x", "a", "b")));
  }

  @Test
  void whatOverlapsMayComeInEitherOrder() {
    right(done(1, 9, append("x", "a", 1)), done(2, 3, read("x")), done(4, 5, read("x", "a")));
    right(
        done(1, 9, append("x", "a", 2), append("y", "b", 1)),
        done(2, 8, append("x", "c", 1), read("y")));
  }

  @Test
  void whatNobodyAppendedIsInvented() {
    wrong(Kind.INVENTED, done(1, 2, read("x", "a")));
    wrong(Kind.INVENTED, done(1, 2, append("y", "a", 1)), done(3, 4, read("x", "a")));
  }

  @Test
  void whatWasRefusedIsNotThere() {
    wrong(Kind.ABORTED_READ, refused(1, 2, append("x", "a", 0)), done(3, 4, read("x", "a")));
    right(refused(1, 2, append("x", "a", 0)), done(3, 4, read("x")));
  }

  @Test
  void whatWasAnsweredStays() {
    wrong(Kind.LOST_APPEND, done(1, 2, append("x", "a", 1)), done(3, 4, read("x")));
    wrong(Kind.LOST_APPEND, done(1, 2, append("x", "a", 1)), done(3, 4, append("x", "b", 1)));
    wrong(
        Kind.LOST_APPEND,
        done(1, 2, append("x", "a", 1)),
        done(3, 4, append("x", "b", 1)),
        done(5, 6, read("x", "b")));
  }

  @Test
  void anElementIsThereOnce() {
    wrong(Kind.DOUBLED, done(1, 2, append("x", "a", 1)), done(3, 4, read("x", "a", "a")));
  }

  @Test
  void listsOnlyGrowAtTheirEnd() {
    Transaction first = done(1, 8, append("x", "a", 1));
    Transaction second = done(2, 9, append("x", "b", 2));
    wrong(
        Kind.INCOMPATIBLE_ORDER,
        first,
        second,
        done(3, 10, read("x", "b")),
        done(4, 11, read("x", "a", "b")));
    wrong(Kind.INCOMPATIBLE_ORDER, first, second, done(3, 10, read("x", "b", "a")));
  }

  @Test
  void aTransactionSeesWhatItDidItself() {
    wrong(Kind.INTERNAL, done(1, 2, append("x", "a", 1), read("x")), done(3, 4, read("x", "a")));
    wrong(Kind.INTERNAL, done(1, 9, read("x"), read("x", "a")), done(2, 8, append("x", "a", 1)));
  }

  @Test
  void nobodySeesHalfATransaction() {
    wrong(
        Kind.INTERMEDIATE_READ,
        done(1, 8, append("x", "a", 1), append("x", "b", 2)),
        done(2, 9, read("x", "a")));
    Anomaly half =
        wrong(
            Kind.G_SINGLE,
            done(1, 8, append("x", "a", 1), append("y", "b", 1)),
            done(2, 9, read("x", "a"), read("y")),
            done(10, 11, read("y", "b")));
    assertEquals(
        """
        G-single: 2 transactions, each before the next and the last before T1
          T1: client 2, 2 to 9: read x, 1 elements: a; read y, 0 elements:\s
          T2: client 1, 1 to 8: append a to x as number 1; append b to y as number 1
          T1 < T2: it read y without b of T2
          T2 < T1: T1 read its a in x\
        """,
        half.toString());
  }

  @Test
  void cyclesHaveTheirNames() {
    wrong(
        Kind.G0,
        done(1, 8, append("x", "a", 1), append("y", "b", 2)),
        done(2, 9, append("x", "c", 2), append("y", "d", 1)));
    wrong(
        Kind.G1C,
        done(1, 8, append("x", "a", 1), read("y", "b")),
        done(2, 9, append("y", "b", 1), read("x", "a")));
    wrong(
        Kind.G2,
        done(1, 8, append("x", "a", 1), read("y")),
        done(2, 9, append("y", "b", 1), read("x")),
        done(10, 11, read("x", "a"), read("y", "b")));
  }

  @Test
  void timeCounts() {
    wrong(
        Kind.G_SINGLE,
        done(1, 2, append("x", "a", 1)),
        done(3, 4, read("x")),
        done(5, 6, read("x", "a")));
    wrong(Kind.G0, done(1, 2, append("x", "a", 2)), done(3, 4, append("x", "b", 1)));
  }

  /** A second reader goes back behind the first, though nothing else shows the order of both. */
  @Test
  void timeCountsOverOthers() {
    wrong(
        Kind.G_SINGLE,
        done(1, 20, append("x", "a", 1)),
        done(2, 3, read("x", "a")),
        done(4, 5, read("z")),
        done(6, 7, read("z")),
        done(8, 9, read("x")));
  }

  @Test
  void unknownFateMeansOnceWholeOrNever() {
    Transaction both = lost(1, append("x", "a", 0), append("y", "b", 0));
    right(both, done(3, 4, read("x")), done(5, 6, read("x", "a"), read("y", "b")));
    right(both, done(3, 4, read("x")), done(5, 6, read("x"), read("y")));
    wrong(Kind.G_SINGLE, both, done(5, 6, read("x", "a"), read("y")));
    wrong(Kind.G_SINGLE, both, done(3, 4, read("x", "a")), done(5, 6, read("y")));
    wrong(
        Kind.G_SINGLE,
        both,
        done(3, 4, append("y", "c", 1)),
        done(5, 6, read("x", "a"), read("y", "c")));
  }

  /** Against every order of a few transactions, right answers and spoilt ones. */
  @Test
  void sameVerdictAsTryingEveryOrder() {
    Random random = new Random(7);
    int wrong = 0;
    for (int i = 0; i < 6_000; i++) {
      int clients = 1 + random.nextInt(4);
      List<Transaction> history =
          new ArrayList<>(
              TransactionRun.of(1 + random.nextInt(6), clients, 1 + random.nextInt(3), random));
      for (int spoilt = random.nextInt(3); spoilt > 0; spoilt--) {
        Spoiler.spoil(history, random);
      }
      boolean explained = EverySerialOrder.explains(history);
      List<Anomaly> found = Serializability.check(history);
      assertEquals(explained, found.isEmpty(), () -> told(history, found));
      wrong += explained ? 0 : 1;
    }
    assertTrue(wrong > 600 && wrong < 5_400, "too one-sided to show anything: " + wrong);
  }

  private static String told(List<Transaction> history, List<Anomaly> found) {
    return String.join("\n", history.stream().map(Transaction::toString).toList()) + "\n" + found;
  }

  @Test
  void longRunsOfManyClientsAreRight() {
    for (int seed = 1; seed <= 10; seed++) {
      assertEquals(
          List.of(),
          Serializability.check(TransactionRun.of(3_000, 3 * seed, 5, new Random(seed))));
    }
  }

  @Test
  void oneStaleReadInALongRunIsFound() {
    for (int seed = 1; seed <= 20; seed++) {
      Random random = new Random(seed);
      List<Transaction> history = new ArrayList<>(TransactionRun.of(3_000, 12, 5, random));
      Spoiler.makeStale(history, random);
      List<Anomaly> found = Serializability.check(history);
      assertTrue(!found.isEmpty(), "seed " + seed);
    }
  }
}
