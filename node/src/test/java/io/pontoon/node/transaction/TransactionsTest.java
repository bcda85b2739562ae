package io.pontoon.node.transaction;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.ring.Slots;
import io.pontoon.node.transaction.Transactions.Id;
import io.pontoon.node.transaction.Transactions.Part;
import io.pontoon.node.transaction.Transactions.State;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransactionsTest {
  private static final long LOOP = -7;
  private static final long MINUTE = 60_000;

  private final Transactions transactions = new Transactions();

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private static Id id(long number) {
    return new Id(LOOP, number);
  }

  private static LockRequest changing(String key) {
    LockRequest keys = new LockRequest();
    keys.add(bytes(key), 0, key.length(), true);
    return keys;
  }

  /** {@code command}: empty for a part that only holds its key. */
  private Part put(long number, String key, String command) {
    LockRequest keys = changing(key);
    Part before = transactions.part(id(number));
    long holding = before == null ? transactions.hold(keys) : before.holding();
    Part part =
        new Part(id(number), List.of(1, 2), keys, bytes(command), 1_000, 42, 0, 100, holding);
    transactions.put(part);
    return part;
  }

  private boolean isHeld(String key) {
    return transactions.locks().isHeld(bytes(key), 0, key.length());
  }

  @Test
  void aPartIsGrantedOnceItHasCommands() {
    assertNull(transactions.state(id(1)));
    put(1, "k", "");
    assertNull(transactions.state(id(1)), "it only holds its keys");
    assertTrue(isHeld("k"));
    put(1, "k", "set");
    assertEquals(State.GRANTED, transactions.state(id(1)));
  }

  @Test
  void aCommitIsRememberedUntilAllGroupsKnowOfIt() {
    transactions.end(put(1, "k", "set"), true);
    transactions.end(put(2, "k", "set"), true);
    assertFalse(isHeld("k"));
    transactions.expire(1_000 + 1_000 * MINUTE);
    assertEquals(State.COMMITTED, transactions.state(id(1)));
    transactions.settled(LOOP + 1, 9);
    transactions.settled(LOOP, 2);
    assertNull(transactions.state(id(1)));
    assertEquals(State.COMMITTED, transactions.state(id(2)));
  }

  @Test
  void aCommitOfWhichAClientMayAskIsRememberedForTenMinutes() {
    transactions.end(put(1, "k", "set"), true);
    transactions.keepReply(id(1), bytes("*0"), 1_000);
    transactions.settled(LOOP, 9);
    transactions.forget(id(1));
    byte[] written = transactions.write();
    transactions.read(written);
    assertArrayEquals(written, transactions.write());
    assertArrayEquals(bytes("*0"), transactions.reply(id(1)));
    assertFalse(transactions.mayHaveForgotten(0));
    transactions.expire(1_000 + 10 * MINUTE);
    assertEquals(State.COMMITTED, transactions.state(id(1)));
    transactions.forget(id(1));
    assertNull(transactions.state(id(1)));
  }

  @Test
  void whatWasGivenUpIsNeverGranted() {
    put(1, "k", "set");
    transactions.giveUp(id(1), false, 1_000);
    transactions.giveUp(id(2), false, 1_000); // of which nothing was known
    assertFalse(isHeld("k"));
    assertEquals(State.ABORTED, transactions.state(id(1)));
    assertTrue(transactions.isGivenUp(id(2), 0));
    assertFalse(transactions.isGivenUp(id(3), 0));
    transactions.settled(LOOP, 9);
    assertTrue(transactions.isGivenUp(id(2), 0), "its prepare may still be on its way");
  }

  @Test
  void whatAGroupHasRefusedIsForgottenWhenAllKnow() {
    put(1, "k", "set");
    transactions.giveUp(id(1), true, 1_000);
    assertTrue(transactions.isGivenUp(id(1), 0));
    transactions.settled(LOOP, 2);
    assertFalse(transactions.isGivenUp(id(1), 0));
    assertTrue(transactions.isEmpty());
  }

  @Test
  void onceAnAbortIsForgottenAttemptsThatBeganBeforeItAreTooLate() {
    transactions.at(50);
    transactions.giveUp(id(1), false, 1_000);
    transactions.at(60);
    transactions.expire(1_000 + 9 * MINUTE);
    assertEquals(State.ABORTED, transactions.state(id(1)));
    transactions.expire(1_000 + 10 * MINUTE);
    assertNull(transactions.state(id(1)));
    assertTrue(transactions.isGivenUp(id(1), 49));
    assertFalse(transactions.isGivenUp(id(2), 50), "it began later");
  }

  @Test
  void aPartThatIsGivenUpWhileItWaitsIsToldSo() {
    put(1, "k", "set");
    transactions.await(77, changing("k"), id(2));
    assertEquals(77, transactions.giveUp(id(2), false, 1_000));
    assertEquals(0, transactions.giveUp(id(2), false, 1_000));
  }

  @Test
  void aSlotLeavesOnceNobodyHoldsItsKeys() {
    int slot = Slots.plain(bytes("k"), 0, 1);
    Part part = put(1, "k", "set");
    assertTrue(transactions.mayLeave(slot + 1, 1_000));
    assertFalse(transactions.mayLeave(slot, 1_000));
    assertTrue(transactions.isLeaving(changing("k"), 1_999));
    assertFalse(transactions.isLeaving(changing("other"), 1_999));
    assertFalse(transactions.isLeaving(changing("k"), 2_000), "nobody has asked again");
    transactions.end(part, true);
    assertTrue(transactions.mayLeave(slot, 1_500));
    assertFalse(transactions.isLeaving(changing("k"), 1_500));
  }

  /** Else the group would refuse everything some day. */
  @Test
  void whatHasEndedTakesNoMemory() {
    for (int i = 1; i <= 100; i++) {
      Part part = put(i, "k", "set");
      transactions.await(i, changing("k"), null);
      transactions.await(1_000 + i, changing("k"), id(1_000 + i));
      assertTrue(transactions.bytes() > 500);
      transactions.end(part, true);
      assertEquals(i, transactions.locks().next());
      transactions.remove(1_000 + i);
      transactions.settled(LOOP, i + 1);
    }
    assertEquals(0, transactions.bytes());
    assertTrue(transactions.isEmpty());
  }

  @Test
  void whatIsWrittenIsReadAgain() {
    transactions.at(50);
    transactions.giveUp(id(1), false, 1_000);
    transactions.expire(1_000 + 10 * MINUTE);
    transactions.giveUp(id(2), false, 2_000);
    transactions.end(put(3, "a", "set"), true);
    put(4, "b", "");
    Part part = put(5, "c", "set");
    transactions.await(77, changing("c"), id(6));
    transactions.await(78, changing("c"), null);
    transactions.mayLeave(Slots.plain(bytes("c"), 0, 1), 2_000);

    Transactions read = new Transactions();
    read.read(transactions.write());
    assertArrayEquals(transactions.write(), read.write());
    assertEquals(transactions.bytes(), read.bytes());
    for (Transactions each : List.of(transactions, read)) {
      each.at(60);
      each.end(each.part(part.id()), true);
      assertEquals(77, each.locks().next());
      each.remove(77);
      each.hold(changing("c"));
      assertEquals(0, each.locks().next());
    }
    assertArrayEquals(transactions.write(), read.write());
  }

  /** An empty one is in no snapshot, so it must be as one that is new. */
  @Test
  void oneThatIsEmptyAgainIsLikeANewOne() {
    transactions.end(put(1, "k", "set"), true);
    transactions.settled(LOOP, 2);
    assertTrue(transactions.isEmpty());
    assertArrayEquals(new Transactions().write(), transactions.write());
    assertEquals(new Transactions().hold(changing("k")), transactions.hold(changing("k")));
  }
}
