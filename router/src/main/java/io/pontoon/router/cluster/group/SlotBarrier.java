package io.pontoon.router.cluster.group;

import io.pontoon.common.ring.Slots;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds back new commands for slots that have just moved, until the commands in flight to the
 * former group have been replied to or sent on: otherwise they could be overtaken. Usually empty.
 */
public final class SlotBarrier {
  private record MovedSlot(int slot, GroupLink before, long mark) {}

  /** In place of a slot: all of them. */
  private static final int ALL = Slots.COUNT;

  private final boolean[] held = new boolean[ALL + 1];
  private final List<MovedSlot> movedSlots = new ArrayList<>();
  private List<Runnable> waiting = new ArrayList<>();
  private boolean anyRerouted;
  private long reroutedUntil;

  /** Whether new commands for this slot must wait. */
  public boolean isHeld(int slot) {
    return !movedSlots.isEmpty() && (held[slot] || held[ALL]);
  }

  /** The prefix rules have changed: any key may have moved away from {@code before}. */
  public void beginAll(GroupLink before) {
    begin(ALL, before);
  }

  /** A slot has moved away from {@code before}. */
  public void begin(int slot, GroupLink before) {
    long mark = before.mark();
    if (!before.hasPassed(mark)) {
      held[slot] = true;
      movedSlots.add(new MovedSlot(slot, before, mark));
    }
  }

  /** A command was sent on to another group; it has its reply by {@code deadline}. */
  public void rerouted(long deadline) {
    anyRerouted = true;
    reroutedUntil = deadline;
  }

  /** Whether a write may be in flight to another group than the one it was first sent to. */
  public boolean hasRerouted(long now) {
    anyRerouted &= now - reroutedUntil < 0;
    return anyRerouted;
  }

  /** Runs the action when slots have been released; it must check its own slots again. */
  public void await(Runnable action) {
    waiting.add(action);
  }

  public boolean isEmpty() {
    return movedSlots.isEmpty() && waiting.isEmpty();
  }

  /** Releases slots whose earlier commands are done. */
  public void release() {
    if (isEmpty()) {
      return;
    }
    int before = movedSlots.size();
    for (int i = movedSlots.size() - 1; i >= 0; i--) {
      MovedSlot each = movedSlots.get(i);
      if (each.before.hasPassed(each.mark)) {
        movedSlots.remove(i);
        held[each.slot] = false;
      }
    }
    for (MovedSlot each : movedSlots) {
      held[each.slot] = true; // a slot may have moved twice
    }
    if (movedSlots.size() < before || movedSlots.isEmpty()) {
      List<Runnable> released = waiting;
      waiting = new ArrayList<>();
      released.forEach(Runnable::run);
    }
  }
}
