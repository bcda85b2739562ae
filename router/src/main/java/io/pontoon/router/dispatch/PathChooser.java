package io.pontoon.router.dispatch;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandSpec.Route;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.LongMerge;
import io.pontoon.common.command.SortSyntax;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.wire.Refusal;
import io.pontoon.common.command.wire.ScriptRefusal;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.link.LinkedCommands;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.command.blocking.BlockingCommands;
import io.pontoon.router.dispatch.CommandPath.Bounce;
import io.pontoon.router.dispatch.CommandPath.Fixed;
import io.pontoon.router.dispatch.CommandPath.OneGroup;
import io.pontoon.router.dispatch.CommandPath.Planned;
import io.pontoon.router.dispatch.CommandPath.Transaction;
import io.pontoon.router.script.ScriptCatalog;
import io.pontoon.router.transaction.NumberedWrite;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The one routing decision: a pure function from a command or MULTI block, its {@link Origin} and
 * the route table to a {@link CommandPath}. One for each loop, because it reuses a key cursor.
 */
@NullMarked
final class PathChooser {
  /**
   * The most commands in a MULTI block that is planned in order to move single elements. A longer
   * block fetches entire values instead, which avoids a round trip for each command.
   */
  private static final int PLANNED_COMMANDS_MAX = 256;

  /** The paths of plain commands, by group, so that choosing one allocates nothing. */
  private static final OneGroup[] PLAIN =
      IntStream.range(0, 1024).mapToObj(id -> new OneGroup(id, null)).toArray(OneGroup[]::new);

  /** Where a command comes from, and how consistent it must be. */
  enum Origin {
    /** A client's command at the level STRONG. */
    STRONG,
    /** A client's command at another level. */
    RELAXED,
    /**
     * A MULTI block whose watched keys were in several groups. No single group can then tell
     * whether a watched key has changed.
     */
    SPREAD_WATCH,
    /**
     * A command that a leader has returned after a slot move. It cannot become a snapshot read,
     * whose retries would break the client's order.
     */
    MOVED_FROM_LEADER,
    /** A read that a replica has returned after a slot move. */
    MOVED_FROM_REPLICA
  }

  private final CompoundCommand compound;
  private final CommandSpec gather;
  private final boolean servesAllKeys;
  private final KeyGroups keyGroups = new KeyGroups();

  /** {@code servesAllKeys} is false at a node's own client port. */
  PathChooser(CommandTable table, boolean servesAllKeys) {
    this.compound = new CompoundCommand(table);
    this.gather = table.internal("gather");
    this.servesAllKeys = servesAllKeys;
  }

  /** Whether the row's path is {@link Fixed#HANDLER}, which needs no route table. */
  static boolean isAnswered(CommandSpec row) {
    return row.route() == Route.ROUTER && !ScriptCatalog.isInvocation(row);
  }

  CommandPath of(CommandSpec spec, Args args, Origin origin, RouteTable routes) {
    if (spec.route() == Route.ROUTER) {
      return isAnswered(spec) ? Fixed.HANDLER : Fixed.SCRIPT;
    } else if (spec.across() == Across.TRANSACTION) {
      return ofCompound(spec, args, origin, routes);
    } else if (BlockingCommands.waits(spec, args)) {
      return Fixed.BLOCKING;
    } else if (LinkedCommands.mayReach(spec, args)) {
      return LinkedCommands.alwaysReaches(spec)
          ? Planned.LINKS
          : byKeys(spec, args, origin, routes, forLinks(routes));
    }
    return switch (spec.across()) {
      case SCAN -> Fixed.SCAN;
      case RANDOM_KEY -> Fixed.RANDOM_KEY;
      case PATTERNS ->
          leavesSlot(spec, args)
              ? new Transaction(false, null)
              : byKeys(spec, args, origin, routes, null);
      default ->
          spec.route() != Route.EVERY_GROUP
              ? byKeys(spec, args, origin, routes, null)
              : spec.isWrite() ? new Transaction(false, null) : Fixed.EVERY_GROUP;
    };
  }

  /**
   * Chooses the path from the command's keys alone, which is the last step of {@link #of}. It is
   * used for an attempt of a blocking command, and for a command that a group has returned.
   */
  CommandPath byKeys(CommandSpec spec, Args args, Origin origin, RouteTable routes) {
    return byKeys(spec, args, origin, routes, null);
  }

  private CommandPath byKeys(
      CommandSpec spec, Args args, Origin origin, RouteTable routes, @Nullable Planned fallback) {
    if (spec.has(Trait.MERGES)
        && LongMerge.of(spec, args, routes.map().effectiveVersion()) != null) {
      return new Transaction(false, null); // a long merge keeps its keys locked between slices
    }
    int group = keyGroups.of(spec, args, routes);
    if (group == KeyGroups.SEVERAL) {
      return ofSeveralGroups(spec, origin, routes, fallback);
    } else if (group == KeyGroups.NONE) {
      return spec.across() == Across.SLOT ? Fixed.INVALID_SLOT : Fixed.NO_KEYS;
    }
    return fallback == null && group < PLAIN.length ? PLAIN[group] : new OneGroup(group, fallback);
  }

  private CommandPath ofSeveralGroups(
      CommandSpec spec, Origin origin, RouteTable routes, @Nullable Planned fallback) {
    Across across = spec.across();
    if (across == Across.WATCH) {
      return routes.map().effectiveVersion() >= ClusterVersion.MOVING_WATCHES
          ? Fixed.SPLIT
          : new Bounce(Refusal.MOVED);
    } else if (across == Across.SCRIPT) {
      return new Bounce(ScriptRefusal.NOT_LOCAL);
    } else if (across == Across.WAIT) {
      return new Bounce(new Signal.Resend());
    } else if (spec.isWrite()) {
      return new Transaction(true, fallback);
    }
    boolean isIndivisible = across == Across.TRANSACTION || across == Across.STREAMS;
    boolean isMoved = origin == Origin.MOVED_FROM_LEADER || origin == Origin.MOVED_FROM_REPLICA;
    boolean isAtomic =
        switch (origin) {
          case STRONG -> isIndivisible || (spec.route() == Route.SPLIT_KEYS && !spec.isInternal());
          case MOVED_FROM_LEADER -> across != Across.GATHER;
          case RELAXED, SPREAD_WATCH, MOVED_FROM_REPLICA -> isIndivisible;
        };
    if (isAtomic) {
      return isMoved ? new Transaction(true, null) : Fixed.SNAPSHOT_READ;
    }
    boolean splits =
        spec.route() == Route.SPLIT_KEYS && (across != Across.GATHER || has(gather, routes));
    return splits ? Fixed.SPLIT : Fixed.CROSS_SLOT;
  }

  /** A MULTI block, or a numbered write, which holds a command or a block. */
  private CommandPath ofCompound(CommandSpec spec, Args args, Origin origin, RouteTable routes) {
    if (compound.isTransaction(spec)) {
      return ofBlock(spec, args, new BlockContents(compound, args), origin, routes);
    }
    NumberedWrite write = NumberedWrite.read(compound, args);
    CommandSpec held = write.spec();
    if (compound.isTransaction(held)) {
      return ofBlock(spec, args, new BlockContents(compound, write.args()), origin, routes);
    } else if (ScriptCatalog.isInvocation(held)) {
      return Planned.SCRIPT;
    } else if (held.has(Trait.FOLLOWS_LINKS)) {
      return Planned.LINKS;
    } else if (leavesSlot(held, write.args())) {
      return new Transaction(false, null);
    }
    return byKeys(spec, args, origin, routes, held.across().renames() ? forLinks(routes) : null);
  }

  private CommandPath ofBlock(
      CommandSpec spec, Args args, BlockContents block, Origin origin, RouteTable routes) {
    boolean isNumbered = !compound.isTransaction(spec);
    boolean maySendWhole = !isNumbered && origin != Origin.SPREAD_WATCH;
    if (block.hasScripts) {
      // The parts of a spread watch move with their slots, so one group may come to have them all.
      boolean movesWatches = routes.map().effectiveVersion() >= ClusterVersion.MOVING_WATCHES;
      return maySendWhole || (!isNumbered && movesWatches) ? Fixed.SCRIPT : Planned.SCRIPT;
    } else if (origin == Origin.SPREAD_WATCH
        || block.isOfAllKeys
        || (block.leavesSlots && servesAllKeys)) {
      return acrossGroups(block, isNumbered, false, routes);
    }
    CommandPath path = byKeys(spec, args, origin, routes, block.renames ? forLinks(routes) : null);
    if (block.followsLinks) {
      // When a command turns out to need a linked key of another group, a group can undo a script
      // or a prepared transaction part, but not a plain MULTI block.
      boolean isInOneGroup = path instanceof OneGroup || path == Fixed.NO_KEYS;
      return maySendWhole && isInOneGroup
          ? Fixed.SCRIPT
          : acrossGroups(block, isNumbered, false, routes);
    }
    return path instanceof Transaction ? acrossGroups(block, isNumbered, true, routes) : path;
  }

  /** Chooses between a transaction and a plan for a block without scripts. */
  private CommandPath acrossGroups(
      BlockContents block, boolean isNumbered, boolean isByKeys, RouteTable routes) {
    boolean hasTrials = has(compound.trial(), routes);
    boolean takesElements = block.takesElements && !block.isOfAllKeys && hasTrials;
    if (takesElements && block.commands <= PLANNED_COMMANDS_MAX) {
      return Planned.ELEMENTS;
    } else if (block.scansAfterWrite && block.mayFetch && hasTrials) {
      return Planned.SCAN;
    } else if (block.followsLinks && (isNumbered || !block.isOnlySplit)) {
      return Planned.LINKS;
    }
    Planned forLinks = block.followsLinks || block.renames ? forLinks(routes) : null;
    return new Transaction(isByKeys, takesElements && !isNumbered ? Planned.ELEMENTS : forLinks);
  }

  private boolean leavesSlot(CommandSpec spec, Args args) {
    return spec.across() == Across.PATTERNS && servesAllKeys && SortSyntax.leavesSlot(args);
  }

  /** The fallback of a command that may reach linked keys; older clusters have no links. */
  private static @Nullable Planned forLinks(RouteTable routes) {
    return routes.map().effectiveVersion() >= ClusterVersion.REDIS_8 ? Planned.LINKS : null;
  }

  private static boolean has(CommandSpec row, RouteTable routes) {
    return row.clusterVersion() <= routes.map().effectiveVersion();
  }
}
