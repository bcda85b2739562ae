package io.pontoon.node.message;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.message.ChannelKind;
import io.pontoon.common.message.Notice;
import java.util.List;
import org.junit.jupiter.api.Test;

class MailboxesTest {
  private final Mailboxes mailboxes = new Mailboxes();
  private final Mailbox slow = mailboxes.open(1);
  private final Mailbox quick = mailboxes.open(2);

  private void postMebibytes(int count, long now) {
    for (int i = 0; i < count; i++) {
      mailboxes.post(
          new Notice.Published(false, "c", new byte[1 << 20]), List.copyOf(mailboxes.all()), now);
      mailboxes.trim(quick, quick.end());
    }
  }

  @Test
  void aLoopThatLagsWithMuchIsDroppedForGoodWithItsSubscriptions() {
    mailboxes.subscriptions().set(ChannelKind.CHANNEL, "c", slow.id(), 3);
    postMebibytes(9, 0);
    assertFalse(mailboxes.isDropped(slow.id()));
    postMebibytes(1, 6_000);
    assertNull(mailboxes.open(slow.id()));
    assertEquals(0, mailboxes.subscriptions().subscribers(ChannelKind.CHANNEL, "c"));
    assertEquals(10, mailboxes.find(quick.id()).end());
  }

  @Test
  void publishersAreHeldBackBeforeAnybodyIsDropped() {
    postMebibytes(64, 0);
    assertFalse(mailboxes.makeRoom(0));
    assertFalse(mailboxes.isDropped(slow.id()));
    postMebibytes(32, 0);
    assertTrue(mailboxes.isDropped(slow.id()));
    assertTrue(mailboxes.makeRoom(0));
  }

  @Test
  void aSnapshotHoldsASharedNoticeOnce() {
    mailboxes.post(new Notice.Published(false, "c", new byte[1000]), List.of(slow, quick), 5);
    Mailboxes loaded = new Mailboxes();
    loaded.read(mailboxes.write());
    assertArrayEquals(mailboxes.write(), loaded.write());
    assertTrue(loaded.write().length < 1100);
  }

  @Test
  void aSlotBringsItsListenersButNotAnInterestThatWasGivenUp() {
    mailboxes.follow(slow, new Mailbox.Interest(1, true, false));
    mailboxes.follow(quick, new Mailbox.Interest(1, true, false));
    mailboxes.post(new Notice.Subscribed(1), List.of(slow), 0);
    Mailboxes next = new Mailboxes();
    next.follow(next.open(quick.id()), new Mailbox.Interest(2, false, false));
    next.takeOver(77, 4, mailboxes.handOver(77), 0);
    assertEquals(List.of(next.find(slow.id())), next.forEvents());
    assertEquals(
        new Notice.SlotArrived(4, 1), Notice.decode(next.find(slow.id()).from(0).getFirst()));
  }

  @Test
  void aFullTableTakesNoNewSubscriptionButLetsOthersEnd() {
    SubscriptionTable table = mailboxes.subscriptions();
    String name = "n".repeat(9 << 20);
    assertTrue(table.set(ChannelKind.PATTERN, name, 1, 1));
    assertFalse(table.canMatch(1000));
    assertFalse(table.set(ChannelKind.SHARD, name, 1, 1));
    assertTrue(table.set(ChannelKind.PATTERN, name, 1, 0));
    assertTrue(table.set(ChannelKind.SHARD, name, 1, 1));
    assertTrue(table.canMatch(1000));
  }
}
