package io.pontoon.router.cluster.reply;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.wire.CommandTrace;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutcomeTokenTest {
  private static final CommandTrace TRACE = new CommandTrace(-5, 7, 3, 1L << 40, 0, false);

  @Test
  void anErrorTellsItsToken() {
    OutcomeToken token = new OutcomeToken.OfCommand(true, 4, TRACE);
    Failure error = token.error("key", "group 4 did not confirm");
    assertTrue(error.text().startsWith("INDETERMINATE "));
    assertEquals(token, error.token());
    assertEquals("group 4 did not confirm", error.detail());
  }

  @Test
  void aTransactionIsKnownByItsGroups() {
    OutcomeToken.OfTransaction token =
        new OutcomeToken.OfTransaction(
            false, -9, 12, List.of(1, 300), List.of(0L, 5L), new byte[] {1, 2});
    OutcomeToken.OfTransaction read =
        (OutcomeToken.OfTransaction) OutcomeToken.parse(token.word("key"));
    assertEquals(token.groups(), read.groups());
    assertEquals(token.known(), read.known());
    assertEquals(-9, read.loop());
    assertArrayEquals(token.recipe(), read.recipe());
  }

  @Test
  void otherWordsAreNoTokens() {
    String word = new OutcomeToken.OfCommand(false, 4, TRACE).word("key");
    for (String wrong :
        List.of("", "the", "AAAA", "é", word.substring(1), word + "A", word + "=", "kasCAQEAAA")) {
      assertNull(OutcomeToken.parse(wrong), wrong);
    }
    assertNull(Failure.of("INDETERMINATE the leader did not confirm").token());
    assertEquals("the leader", Failure.of("INDETERMINATE the leader").detail());
  }

  @Test
  void aCommandThatWaitsIsFoundByItsId() {
    Failure asked = new OutcomeToken.OfCommand(false, 4, TRACE).error("key", "x");
    OutcomeToken.OfCommand token =
        (OutcomeToken.OfCommand) OutcomeToken.ofWaiting(asked.token(), 4, false, 77, true);
    assertEquals(TRACE.waitsAs(77, true), token.trace());
  }

  @Test
  void onlyTheClustersKeyMakesAValidSignature() {
    OutcomeToken token = new OutcomeToken.OfCommand(false, 4, TRACE);
    String signed = token.word("key");
    assertTrue(OutcomeToken.parse(signed).isSigned(signed, "key"));
    for (String forged : List.of(token.word(""), token.word("guess"))) {
      assertFalse(OutcomeToken.parse(forged).isSigned(forged, "key"));
    }
    assertFalse(new OutcomeToken.OfCommand(false, 5, TRACE).isSigned(signed, "key"));
  }
}
