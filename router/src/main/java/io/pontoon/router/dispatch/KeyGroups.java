package io.pontoon.router.dispatch;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Slots;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.group.SlotBarrier;

/** Finds the group of a command's keys. Allocates nothing; owned by one loop's thread. */
final class KeyGroups {
  /** The keys belong to more than one group. */
  static final int SEVERAL = -1;

  /** The command has no keys. */
  static final int NONE = -2;

  private final KeyCursor keys = new KeyCursor();

  /**
   * The group of all keys, or {@link #SEVERAL}; the one of the slot for {@code CLUSTER …INSLOT}.
   */
  int of(CommandSpec spec, Args args, RouteTable routes) {
    keys.reset(spec, args);
    if (!keys.next()) {
      return ofSlot(spec, args, routes);
    }
    int group = routes.groupOf(keys);
    while (keys.next()) {
      if (routes.groupOf(keys) != group) {
        keys.forget();
        return SEVERAL;
      }
    }
    return group;
  }

  private static int ofSlot(CommandSpec spec, Args args, RouteTable routes) {
    if (spec.across() != Across.SLOT) {
      return NONE;
    }
    int slot = args.text(1).matches("[0-9]{1,5}") ? Integer.parseInt(args.text(1)) : Slots.COUNT;
    return slot < Slots.COUNT ? routes.groupOf(slot) : NONE;
  }

  /** Whether the barrier holds the slot of any key. */
  boolean anyHeld(CommandSpec spec, Args args, SlotBarrier barrier, RouteTable routes) {
    for (keys.reset(spec, args); keys.next(); ) {
      if (barrier.isHeld(keys.slot(routes.rules()))) {
        keys.forget();
        return true;
      }
    }
    return false;
  }

  static String crossSlot(CommandSpec spec) {
    return "CROSSSLOT Keys in request don't hash to the same slot: "
        + spec.quoted()
        + " needs all its keys in one shard group, give them one hash tag, as in {tag}key";
  }
}
