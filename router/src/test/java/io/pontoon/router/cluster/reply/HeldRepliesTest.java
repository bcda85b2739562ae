package io.pontoon.router.cluster.reply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class HeldRepliesTest {
  private static final int MIB = 1 << 20;

  /** It lets 144 MiB be taken. */
  private final LargeLimits limits = new LargeLimits(LargeLimits.PIECE_BYTES, 256 * MIB);

  private HeldReplies account() {
    return new HeldReplies(limits, ReplyConsumer.IN_PLACE, 1);
  }

  @Test
  void partsAreReservedTogetherOrNotAtAll() {
    HeldReplies first = account();
    HeldReplies second = account();
    for (int part = 0; part < 2; part++) {
      first.announce(50 * MIB);
      second.announce(50 * MIB);
    }
    assertTrue(first.reserveAnnounced(false));
    assertFalse(second.reserveAnnounced(true));
    assertEquals(100 * MIB, limits.countedBytes());
    assertNull(second.refusal());
    first.release();
    assertTrue(second.reserveAnnounced(false));
    second.release();
    assertEquals(0, limits.countedBytes());
  }

  @Test
  void aClientThatHasLeftKeepsNoLongReply() {
    ParkedBytes parked = new ParkedBytes(limits);
    parked.close();
    assertFalse(parked.tryAdd(MIB));
    assertEquals(0, limits.countedBytes());
  }

  @Test
  void aFetchedReplyIsCountedOnce() {
    HeldReplies account = account();
    int round = account.announce(140 * MIB);
    assertTrue(account.reserveAnnounced(false));
    account.withdraw(140 * MIB, round);
    assertNull(account.add(140 * MIB));
    assertEquals(140 * MIB, limits.countedBytes());
  }

  @Test
  void partsThatNeverFitAreRefusedAtOnce() {
    HeldReplies account = account();
    account.announce(100 * MIB);
    account.announce(100 * MIB);
    assertFalse(account.reserveAnnounced(false));
    assertTrue(account.refusal().text().startsWith("OOM "));
    assertEquals(0, limits.countedBytes());
  }

  @Test
  void unaskedRepliesFirstSilenceTheNodesAndAreThenRefused() {
    assertEquals(4 * MIB, limits.inlineLimit());
    Failure refusal = null;
    while (refusal == null) {
      HeldReplies account = account();
      account.awaitsParts(true);
      refusal = account.add(4 * MIB);
      assertTrue(limits.countedBytes() <= 176 * MIB);
    }
    assertTrue(refusal.isOutOfRoom(), refusal.text());
    assertEquals(0, limits.inlineLimit());
  }

  @Test
  void aReplyBehindOthersLeavesThemTheHeap() {
    ReplyConsumer behind =
        new ReplyConsumer() {
          @Override
          public boolean isReady() {
            return false;
          }
        };
    HeldReplies later = new HeldReplies(limits, behind, 1);
    later.announce(60 * MIB);
    assertFalse(later.reserveAnnounced(false));
    assertTrue(later.reserveAnnounced(true));
  }
}
