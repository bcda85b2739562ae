package io.pontoon.node.replica.machine;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.KeyHashes;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.node.replica.batch.EncodedCommands;
import io.pontoon.node.run.Footprint;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a leader's unapplied commands write. A pipeline with reserved keys is ordered after
 * these commands. A client may already have seen that pipeline's effects in another group, and must
 * then see these writes too.
 *
 * <p>The keys are collected only when a read conflicts with a reservation, or is part of one. Owned
 * by the group's lane.
 */
@NullMarked
public final class UnappliedWrites {
  /** The leader's batches, in the order in which they will be applied. */
  @FunctionalInterface
  public interface Log {
    /**
     * Visits the batches in the log entries after index {@code after}, and then the batches
     * collected for the next entry.
     */
    void forEachBatch(long after, Consumer<EncodedCommands> action);
  }

  private final CommandTable table;
  private final Footprint footprint;

  private final Args args = new Args();
  private @Nullable Log log;
  private @Nullable KeyHashes keys;
  private long collectedAfter;
  private boolean writesAnyKey;

  UnappliedWrites(CommandTable table, Footprint footprint) {
    this.table = table;
    this.footprint = footprint;
  }

  /**
   * Called when commands may have been added to the leader's log, so that the keys are collected
   * again.
   */
  public void changed(Log changed) {
    log = changed;
    keys = null;
  }

  /** Whether a command after the applied index writes a key of the read. */
  boolean conflicts(Footprint read, long applied) {
    return log != null && (read.conflicts(keys(log, applied)) || writesAnyKey);
  }

  /** Like {@link #conflicts}, for one access as {@link KeyHashes} defines it. */
  boolean writes(int access, long applied) {
    return log != null && (keys(log, applied).conflicts(access) || writesAnyKey);
  }

  private KeyHashes keys(Log from, long applied) {
    if (keys == null || collectedAfter != applied) {
      keys = collect(from, applied);
      collectedAfter = applied;
    }
    return keys;
  }

  private KeyHashes collect(Log from, long applied) {
    KeyHashes found = new KeyHashes(0);
    writesAnyKey = false;
    from.forEachBatch(applied, commands -> add(commands, found));
    args.forget();
    return found;
  }

  private void add(EncodedCommands commands, KeyHashes found) {
    int at = commands.from();
    for (int i = 0; i < commands.count(); i++) {
      CommandSpec spec = table.byId(CommandCodec.id(commands.bytes(), at));
      at = CommandCodec.readArgs(commands.bytes(), at, commands.to(), args);
      if (spec.isWrite()) {
        footprint.of(spec, 0, args).addTo(found);
        writesAnyKey |= footprint.isAnyKey();
      }
    }
  }
}
