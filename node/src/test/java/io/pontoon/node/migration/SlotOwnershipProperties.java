package io.pontoon.node.migration;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** The stored form of a group's slot table. */
class SlotOwnershipProperties {
  /** After any changes, a copy that is read from the table's bytes behaves like the table. */
  @Property(tries = 200)
  void aTableThatIsWrittenAndReadIsTheSame(@ForAll long seed, @ForAll boolean slotsAtFirst) {
    Random random = new Random(seed);
    SlotOwnership table = new SlotOwnership(slotsAtFirst);
    for (int i = 0; i < 60; i++) {
      SlotOwnership copy = new SlotOwnership(slotsAtFirst);
      copy.freeze(new SlotOwnership.Outgoing(9, 3, 1));
      copy.read(ByteBuffer.wrap(table.write()));
      assertArrayEquals(table.write(), copy.write());
      assertEquals(table.outgoing(), copy.outgoing());
      assertEquals(table.incoming(), copy.incoming());
      long some = random.nextLong();
      for (int slot = 0; slot < 4; slot++) {
        assertEquals(table.since(slot), copy.since(slot));
        assertEquals(table.redirects(slot, i), copy.redirects(slot, i));
        assertEquals(table.mustCheck(i), copy.mustCheck(i));
      }
      assertEquals(change(new Random(some), table, i), change(new Random(some), copy, i));
      table = random.nextBoolean() ? table : copy;
    }
  }

  private static boolean change(Random random, SlotOwnership table, int epoch) {
    int slot = random.nextInt(4);
    return switch (random.nextInt(5)) {
      case 0 -> table.freeze(new SlotOwnership.Outgoing(slot, 2, epoch));
      case 1 -> {
        SlotOwnership.Outgoing leaving = table.outgoing().get(slot);
        yield leaving != null && table.gone(slot, leaving.move(), epoch);
      }
      case 2 -> {
        table.flushed();
        yield true;
      }
      default -> {
        SlotOwnership.Incoming in = table.incoming().get(slot);
        boolean taken =
            in == null
                ? table.piece(slot, 2, epoch, 1, 0)
                : table.piece(slot, 2, in.move(), in.attempt(), in.next());
        if (taken && in != null && random.nextBoolean()) {
          table.take(slot);
        }
        yield taken;
      }
    };
  }
}
