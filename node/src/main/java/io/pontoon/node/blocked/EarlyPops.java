package io.pontoon.node.blocked;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.resp.Args;
import io.pontoon.node.blocked.BlockedCommands.Command;
import io.pontoon.node.transaction.LockTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Predicts which pops over several groups a leader's next entry will wake. If the lane has a pop's
 * token, the entry grants that pop. Otherwise the router gets a hint, so that its claim overlaps
 * the entry's replication. A wrong prediction costs only time, because a granted pop still waits
 * for its turn. Owned by the group's lane, and not replicated.
 */
@NullMarked
public final class EarlyPops {
  /** A prediction looks at no more than this many commands of a key's queue. */
  private static final int QUEUE_DEPTH_MAX = 256;

  /** The replica that proposes entries. {@code leads} says whether it still may. */
  public record Leader(PopTokens tokens, BooleanSupplier leads) {}

  private final CommandTable table;
  private final CompoundCommand compound;
  private final BlockedCommands blocked;
  private final StoredPops pops;
  private final Supplier<LockTable> locks;
  private final BiConsumer<Command, Signal> toRouter;
  private final Args args = new Args();
  private final KeyCursor keys = new KeyCursor();

  /** The IDs of the commands that unapplied entries should wake, with the index of that entry. */
  private final LinkedHashMap<Long, Long> predicted = new LinkedHashMap<>();

  private @Nullable Leader leader;

  public EarlyPops(
      CommandTable table,
      BlockedCommands blocked,
      Supplier<LockTable> locks,
      BiConsumer<Command, Signal> toRouter) {
    this.table = table;
    this.compound = new CompoundCommand(table);
    this.blocked = blocked;
    this.pops = blocked.pops();
    this.locks = locks;
    this.toRouter = toRouter;
  }

  /** Called before each proposal. Returns whether its batches are needed for {@link #predict}. */
  public boolean beginProposal(Leader proposer) {
    leader = proposer;
    return !pops.isEmpty();
  }

  /**
   * Looks at the encoded commands of a batch that will be in the entry at {@code index}. Returns
   * the IDs of the waits whose pops that entry must grant.
   */
  public List<Long> predict(byte[] batch, int from, int to, long index) {
    List<Long> grants = new ArrayList<>();
    for (int at = from; at < to; ) {
      CommandSpec spec = table.byId(CommandCodec.id(batch, at));
      at = CommandCodec.readArgs(batch, at, to, args);
      if (!mayPush(spec)) {
        continue;
      }
      for (keys.reset(spec, args); keys.next(); ) {
        int i = keys.index();
        WaitQueue queue = blocked.queue(ByteBuffer.wrap(batch, args.offset(i), args.length(i)));
        if (queue != null) {
          predict(queue, args.bytes(i), elements(spec), index, grants);
        }
      }
    }
    args.forget();
    return grants;
  }

  private void predict(WaitQueue queue, byte[] key, int elements, long index, List<Long> grants) {
    Iterator<Command> commands = queue.all().iterator();
    int left = elements;
    for (int i = 0; i < QUEUE_DEPTH_MAX && left > 0 && commands.hasNext(); i++) {
      Command command = commands.next();
      if (command.hasTurn()
          || command.from().isHeld()
          || predicted.putIfAbsent(command.id(), index) != null) {
        continue;
      }
      left--;
      StoredPops.Pop pop = pops.find(command.id());
      if (pop == null) {
        continue;
      }
      if (pop.token != null && pop.token.lend(pop)) {
        grants.add(command.id());
      } else {
        returnToken(command);
        toRouter.accept(command, new Signal.PushProposed(key));
      }
    }
  }

  /** A transaction's part pushes only at its commit, which names no keys. */
  private boolean mayPush(CommandSpec spec) {
    return spec.has(CommandSpec.Flag.DENYOOM)
        && !compound.isPart(spec)
        && !spec.equals(compound.block());
  }

  /** Estimates how many elements the current command adds to each of its keys. */
  private int elements(CommandSpec spec) {
    boolean isPush = spec.group().equals("list") && spec.across() != Across.MOVE_ELEMENT;
    return isPush ? args.count() - 1 : 1;
  }

  /** Called on every replica after an entry's last wake, and before its late replies are sent. */
  public void endEntry(long index, boolean wasProposedHere) {
    if (wasProposedHere && leader != null && !pops.isEmpty()) {
      updateTokens(leader);
    }
    while (!predicted.isEmpty() && predicted.firstEntry().getValue() <= index) {
      predicted.pollFirstEntry();
    }
    pops.endEntry();
  }

  private void updateTokens(Leader proposer) {
    for (StoredPops.Pop pop : pops.added) {
      Command command = blocked.find(pop.id);
      if (isWaiting(pop)) {
        BooleanSupplier isWatched =
            () -> proposer.leads.getAsBoolean() && !WaitQueue.isLocked(command, locks.get());
        pop.token = proposer.tokens.join(pop.stored, isWatched);
      }
    }
    for (StoredPops.Pop pop : pops.granted) {
      if (pop.token != null && isWaiting(pop)) {
        pop.token.takeBack(pop);
      }
    }
    for (Command command : blocked.replied()) {
      returnToken(command);
    }
  }

  private boolean isWaiting(StoredPops.Pop pop) {
    return pop.equals(pops.find(pop.id));
  }

  /** Saves the router the round in which it would otherwise revoke the stored pops. */
  private void returnToken(Command command) {
    StoredPops.Pop pop = pops.find(command.id());
    if (pop != null && pop.token != null && pop.token.giveUp()) {
      toRouter.accept(command, new Signal.TokenReturned());
    }
  }
}
