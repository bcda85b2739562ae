package io.pontoon.router.command.plan;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.GatherRequest;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.locality.SlotGathering;
import io.pontoon.router.scatter.FlushSyntax;
import io.pontoon.router.scatter.TransactionParts;
import io.pontoon.router.transaction.RetryDriver;
import io.pontoon.router.transaction.TransactionCoordinator.Command;
import io.pontoon.router.transaction.TransactionLoop;
import io.pontoon.router.transaction.plan.PlannedTransaction;
import io.pontoon.router.transaction.plan.Procedure;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Moves slots into one group for a MULTI block that is too large to be planned. Only the keys of
 * commands that use several values at once need to move. The block then copies no values between
 * groups, and has the limits of a cluster with one group. The same is done for one command with
 * more keys than the router can fetch. One for each loop.
 */
@NullMarked
final class BlockGathering {
  /** Ends the trial of a flush that every group has accepted. No client sees it. */
  private static final Failure SMALL = Failure.of("ERR no group is too large for a planned flush");

  private final CompoundCommand compound;
  private final CommandSpec flush;
  private final Failure large;
  private final TransactionLoop loop;
  private final RetryDriver<PlannedTransaction> planned;

  BlockGathering(
      CommandTable table, TransactionLoop loop, RetryDriver<PlannedTransaction> planned) {
    this.compound = new CompoundCommand(table);
    this.flush = table.find("flushdb");
    this.large = Failure.of(CommandErrors.largeFlush(flush));
    this.loop = loop;
    this.planned = planned;
  }

  /** Runs {@code then} in a later turn, when the slots are together or cannot move. */
  void gather(Command block, Runnable then) {
    block.endTurn();
    RouteTable routes = loop.clusterClient().table();
    BitSet slots = new BitSet();
    if (compound.isTransaction(block.spec())) {
      slots.or(slots(block.args(), routes));
    } else {
      addSlots(block.spec(), block.args(), routes, slots);
    }
    if (slots.isEmpty()) {
      loop.later(0, then);
    } else {
      GatherRequest request = new GatherRequest(routes.groupOf(slots.nextSetBit(0)), slots);
      new SlotGathering(loop, request, block.sink()::isCancelled, _ -> then.run()).begin();
    }
  }

  /** Whether the block has a flush, and a move of slots could spare it a plan. */
  boolean mayAvoidPlannedFlush(Args block) {
    RouteTable routes = loop.clusterClient().table();
    return IntStream.range(compound.firstCommand(block), block.count())
            .anyMatch(i -> FlushSyntax.isFlush(compound.command(block, i)))
        && !SlotGathering.areTogether(slots(block, routes), routes.map());
  }

  /**
   * Learns whether a group is large, by the trial of a flush that is never executed. A plan removes
   * the keys one by one, which would stop such a group for long.
   *
   * @param failed gets any other failure, such as that of an unreachable group
   */
  void ifGroupIsLarge(Command block, Runnable isLarge, Runnable otherwise, ReplySink failed) {
    Args none = Args.of(List.<byte[]>of());
    Procedure probe =
        (planner, _) -> planner.call(flush, 0, none, true, _ -> planner.cancel(SMALL.text()));
    ReplySink outcome =
        new ReplySink() {
          @Override
          public void onReply(byte[] from, int offset, int length) {
            onError(Failure.ofReply(from, offset));
          }

          @Override
          public void onError(Failure failure) {
            if (failure.equals(large)) {
              loop.later(0, isLarge);
            } else if (failure.equals(SMALL)) {
              loop.later(0, otherwise);
            } else {
              failed.onError(failure);
            }
          }
        };
    planned.run(new PlannedTransaction(block.session(), flush, none, probe, outcome));
  }

  private BitSet slots(Args block, RouteTable routes) {
    BitSet slots = new BitSet();
    for (int i = compound.firstCommand(block); i < block.count(); i++) {
      addSlots(compound.command(block, i), CompoundCommand.held(block, i), routes, slots);
    }
    return slots;
  }

  private static void addSlots(CommandSpec spec, Args args, RouteTable routes, BitSet slots) {
    if (TransactionParts.isSplitByKey(spec) || !spec.hasWholeKeys(args.count())) {
      return;
    }
    int first = -1;
    KeyCursor keys = new KeyCursor();
    for (keys.reset(spec, args); keys.next(); ) {
      int slot = keys.slot(routes.rules());
      first = first < 0 ? slot : first;
      if (slot != first) {
        slots.set(first);
        slots.set(slot);
      }
    }
  }
}
