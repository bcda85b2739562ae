package io.pontoon.router.dispatch;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.SortSyntax;
import io.pontoon.common.command.Trait;
import io.pontoon.common.link.LinkedCommands;
import io.pontoon.common.resp.Args;
import io.pontoon.router.script.ScriptCatalog;
import io.pontoon.router.transaction.transfer.ElementPlan;
import org.jspecify.annotations.NullMarked;

/** The properties of a MULTI block's commands that decide its {@link CommandPath}. */
@NullMarked
final class BlockContents {
  final int commands;

  /** Whether the block has a script, a search, or a PUBLISH that travels with the block. */
  boolean hasScripts;

  /** Whether the block has a command on all keys, such as DBSIZE. */
  boolean isOfAllKeys;

  /** Whether the block has a SORT whose patterns may name keys of other slots. */
  boolean leavesSlots;

  /** Whether the block has a command that may reach linked keys, other than RENAME. */
  boolean followsLinks;

  boolean renames;

  /** Whether the block has a command such as LMOVE, which needs only elements of its source. */
  boolean takesElements;

  /**
   * Whether every command of the block can be split by key, so that each group executes its share
   * without data from other groups.
   */
  boolean isOnlySplit = true;

  /** Whether a SCAN follows a write. */
  boolean scansAfterWrite;

  /** Whether the block has a command that may be executed on values fetched from several groups. */
  boolean mayFetch;

  BlockContents(CompoundCommand compound, Args block) {
    int first = compound.firstCommand(block);
    commands = block.count() - first;
    boolean writes = false;
    for (int i = first; i < block.count(); i++) {
      CommandSpec row = compound.command(block, i);
      Across across = row.across();
      hasScripts |= ScriptCatalog.isPlanned(row) || row.route() == CommandSpec.Route.ROUTER;
      isOfAllKeys |= row.isOfAllKeys();
      leavesSlots |=
          across == Across.PATTERNS && SortSyntax.leavesSlot(CompoundCommand.held(block, i));
      followsLinks |=
          row.has(Trait.FOLLOWS_LINKS)
              && LinkedCommands.mayReach(row, CompoundCommand.held(block, i));
      renames |= across.renames();
      takesElements |= ElementPlan.takesElements(row);
      isOnlySplit &= row.hasKeys() && (across == Across.NONE || across == Across.SPLIT);
      scansAfterWrite |= writes && across == Across.SCAN;
      writes |= row.isWrite();
      mayFetch |=
          row.hasKeys() && (across != Across.NONE || row.combine() == CommandSpec.Combine.GATHER);
    }
  }

  /**
   * Whether a node's client port can serve the block as Redis Cluster would, provided that all its
   * keys are in one slot.
   */
  boolean isPlain() {
    return !hasScripts && !isOfAllKeys && !followsLinks;
  }
}
