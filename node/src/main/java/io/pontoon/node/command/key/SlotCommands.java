package io.pontoon.node.command.key;

import io.pontoon.common.ring.Slots;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Work;

/** What there is in one slot: the parts of CLUSTER that the group of the slot answers. */
public final class SlotCommands {
  /** No more are looked at, so that no call holds up its lane. */
  private static final int LOOKED_AT_MAX = 1 << 20;

  private static final int PAGE = 1024;

  private SlotCommands() {}

  public static void bind(Binder binder) {
    binder.bind("cluster|countkeysinslot", SlotCommands::count);
    binder.bind("cluster|getkeysinslot", SlotCommands::keys);
  }

  private static void count(Execution x) {
    if (isSlot(x)) {
      x.reply.integer(x.keyspace.walk().slotSize((int) x.parser.number));
    }
  }

  private static void keys(Execution x) {
    if (!isSlot(x)) {
      return;
    }
    int slot = (int) x.parser.number;
    if (!x.parser.integer(2)) {
      return;
    }
    if (x.parser.number < 0) {
      x.reply.error("ERR Invalid number of keys");
      return;
    }
    int[] left = {(int) Math.min(x.parser.number, LOOKED_AT_MAX)};
    x.scratch.forgetFound();
    long cursor = 0;
    int looked = 0;
    do {
      cursor =
          x.keyspace
              .walk()
              .scanSlot(
                  slot,
                  cursor,
                  PAGE,
                  entry -> {
                    if (left[0] > 0
                        && x.keyspace.databases().of(entry) == x.database()
                        && x.keyspace.expiry().isAlive(entry, x.now)) {
                      left[0]--;
                      x.scratch.addFound(entry);
                    }
                  });
      looked += PAGE;
      x.spend(PAGE * Work.STEPS_OF_VISIT);
    } while (cursor != 0 && left[0] > 0 && looked < LOOKED_AT_MAX);
    x.result.foundKeys();
    x.result.repliedAtRandom();
  }

  /** The slot is in {@code x.parser.number} then; else the error is the reply. */
  private static boolean isSlot(Execution x) {
    if (!x.parser.integer(1)) {
      return false;
    }
    if (x.parser.number < 0 || x.parser.number >= Slots.COUNT) {
      x.reply.error("ERR Invalid slot");
      return false;
    }
    return true;
  }
}
