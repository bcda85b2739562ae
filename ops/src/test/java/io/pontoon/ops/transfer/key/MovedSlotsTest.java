package io.pontoon.ops.transfer.key;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.ring.Slots;
import io.pontoon.ops.client.CommandBytes;
import io.pontoon.ops.source.ClusterNodes;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class MovedSlotsTest {
  private static final Key KEY = key("{a}1");
  private static final Key NEIGHBOR = key("{a}2");

  /** Shard 0 owns all slots; shard 1 has none yet. */
  private final MovedSlots slots = new MovedSlots(true, List.of(master(Slots.COUNT), master(0)));

  private static Key key(String name) {
    return new Key(0, CommandBytes.utf8(name));
  }

  private static ClusterNodes.Node master(int count) {
    BitSet owned = new BitSet();
    owned.set(0, count);
    return new ClusterNodes.Node("id", new HostPort("host", 1), "id", false, owned);
  }

  @Test
  void theOldOwnersDeletionIsNotReplayedAfterTheKeyHasArrivedElsewhere() {
    assertTrue(slots.replays(0, List.of(KEY)));
    assertFalse(slots.replays(1, List.of(KEY)));
    assertFalse(slots.replays(0, List.of(KEY)));
    assertFalse(slots.replays(0, List.of(NEIGHBOR)));
    assertTrue(slots.replays(0, List.of(key("{b}"))));
    assertEquals(List.of(KEY, NEIGHBOR), slots.take(10));
  }

  @Test
  void aWriteThatWasInFlightWhenItsSlotMovedIsReadAgain() {
    assertTrue(slots.replays(0, List.of(KEY)));
    assertFalse(slots.handOver(List.of(KEY)));
    slots.replays(1, List.of(KEY));
    slots.done(slots.take(10));
    assertTrue(slots.handOver(List.of(KEY)));
    assertEquals(List.of(KEY), slots.take(10));
  }

  @Test
  void aTicketIsDoneOnlyWhenAllEarlierWorkIs() {
    slots.replays(1, List.of(KEY));
    slots.requestSweep();
    long ticket = slots.ticket();
    List<Key> taken = slots.take(1);
    assertFalse(slots.isDone(ticket));
    slots.done(taken);
    slots.replays(1, List.of(KEY));
    taken = slots.take(1);
    assertEquals(List.of(MovedSlots.SWEEP), taken);
    assertFalse(slots.isDone(ticket));
    slots.done(taken);
    assertTrue(slots.isDone(ticket));
    assertFalse(slots.isDone(slots.ticket()));
  }
}
