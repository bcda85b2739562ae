package io.pontoon.node.replica.machine;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.node.command.DiskCheck;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.GrowthLimit;
import io.pontoon.node.command.GrowthRoom;
import io.pontoon.node.command.internal.ScriptCommands;
import io.pontoon.node.replica.batch.EncodedCommands;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Tells a leader what the scripts of a reserved run will add, so that it can claim the room before
 * it proposes them. Apply cannot send such a script back for a claim, because the run's later
 * commands would overtake it. A script that may add much is executed here and undone. Owned by the
 * replica's lane.
 */
@NullMarked
public final class ScriptTrials {
  private static final CommandSpec RUN = CommandTable.standard().internal("run_script");
  private static final int REPLY_BYTES = 256;

  private final ScriptCommands scripts;
  private final KeyspaceState state;
  private final BatchExecutor executor;
  private final Args args = new Args();

  ScriptTrials(ScriptCommands scripts, KeyspaceState state, BatchExecutor executor) {
    this.scripts = scripts;
    this.state = state;
    this.executor = executor;
  }

  public static ScriptTrials of(KeyspaceStateMachine machine) {
    return machine.trials;
  }

  /**
   * Returns the bytes to claim. The trials stay within the room's share. If that stops one, the
   * result is at least twice the share, so that few claims lead to a sufficient one.
   */
  public long bytes(EncodedCommands batch, Supplier<GrowthRoom> ofGroup) {
    GrowthRoom room = null;
    long sum = 0;
    boolean isReserved = false;
    int at = batch.from();
    for (int i = 0; i < batch.count(); i++) {
      int began = at;
      at = CommandCodec.readArgs(batch.bytes(), began, batch.to(), args);
      isReserved = ApplyBudget.isReserved(CommandCodec.runFlags(batch.bytes(), began), isReserved);
      if (isReserved
          && CommandCodec.id(batch.bytes(), began) == RUN.id()
          && scripts.mayAddMuch(args)) {
        room = room == null ? ofGroup.get() : room;
        sum += tried(batch, began, room, room.share() - sum);
      }
    }
    args.forget();
    return room != null && sum > Math.max(room.share(), DiskCheck.SMALL_BYTES)
        ? Math.max(sum + DiskCheck.SMALL_BYTES, 2 * room.share())
        : sum;
  }

  private long tried(EncodedCommands batch, int at, GrowthRoom room, long share) {
    if (room.whole() == Long.MAX_VALUE || room.whole() <= DiskCheck.SMALL_BYTES) {
      return 0; // No claim would change what apply does.
    }
    Execution x = execution();
    CommandCodec.readArgs(batch.bytes(), at, batch.to(), x.args);
    x.database(CommandCodec.flags(batch.bytes(), at) >>> CommandCodec.DATABASE_SHIFT);
    x.begin(RUN, state.stamp, 0);
    GrowthLimit limit = state.settings.growth();
    limit.allow(new GrowthRoom(room.disk(), room.memory(), share));
    try {
      scripts.tryOut(x);
    } finally {
      limit.allow(GrowthRoom.UNBOUNDED);
      executor.endLarge();
      executor.end();
    }
    return limit.peak() > room.whole() ? 0 : limit.peak(); // Apply refuses what never fits.
  }

  /** It has its own events, counters and clock, so that a trial shows nowhere. */
  private Execution execution() {
    Execution applied = executor.execution();
    Execution x =
        new Execution(
            state.keyspace,
            new RespWriter(REPLY_BYTES),
            applied.limits,
            state.watches,
            state.blocked,
            state.transactions);
    x.settings(state.settings);
    x.script.slots(state.slots.table());
    x.unixAhead(applied.unixAhead());
    return x;
  }
}
