package io.pontoon.router.transaction.transfer;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.LongMerge;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.scatter.TransactionParts;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Picks the {@link Transfer} for each attempt of one command or MULTI block: single elements if the
 * command allows it, else whole values, and staging once the values have proved too large.
 */
@NullMarked
public final class TransferChooser {
  /**
   * How often a transaction may restart because it needs keys that its commands do not name (SORT
   * with BY and GET). After that it locks all keys.
   */
  private static final int ENLARGEMENTS_MAX = 4;

  /**
   * For this many attempts, the time spent transferring pieces does not count against the deadline.
   */
  private static final int STAGINGS_MAX = 4;

  private final TransferRows rows;
  private final CommandSpec spec;
  private final Args command;
  private final boolean resp3;

  /** Keys that the commands need without naming them; one list for each time more were found. */
  private final List<List<byte[]>> unnamed = new ArrayList<>();

  private boolean maySlice = true;
  private boolean mayStage;
  private boolean mustStage;
  private int stagings;

  /** {@code command} is kept. */
  public TransferChooser(TransferRows rows, CommandSpec spec, Args command, boolean resp3) {
    this.rows = rows;
    this.spec = spec;
    this.command = command;
    this.resp3 = resp3;
  }

  /**
   * Chooses the transfer for a new attempt with these parts.
   *
   * @param transactionId supplies the attempt's ID once the groups have locked the keys. It is null
   *     if the groups will not lock the keys, and values then cannot be staged
   */
  public Transfer choose(TransactionParts parts, @Nullable Supplier<byte[]> transactionId) {
    if (ElementPlan.takes(spec, command)) {
      return new ElementPlan(rows.table(), spec, command, parts, resp3);
    }
    LongMerge merge = LongMerge.of(spec, command, parts.clusterVersion());
    if (merge != null && transactionId != null && maySlice) {
      stagings++;
      return new MergePlan(rows, spec, command, merge, parts, () -> maySlice = false);
    }
    StagingPlan staging =
        transactionId == null ? null : StagingPlan.of(rows, spec, command, parts, transactionId, 0);
    mayStage = staging != null;
    if (staging != null && mustStage) {
      stagings++;
      return staging;
    }
    if (unnamed.size() > ENLARGEMENTS_MAX) {
      parts.needAllKeys();
    }
    return new FetchPlan(rows, spec, command, parts, unnamed, mayStage && spec.isWrite());
  }

  /** Whether the next attempt will avoid this failure by staging the values. */
  public boolean stagesAfter(Failure failure) {
    if (!failure.is(Failure.Kind.TOO_LARGE) || !mayStage || mustStage) {
      return false;
    }
    mustStage = true;
    return true;
  }

  /** Whether the transfer fetches whole values, which a plan can avoid. */
  public static boolean fetches(@Nullable Transfer transfer) {
    return transfer instanceof FetchPlan;
  }

  /** Whether each transferred piece of a value extends the transaction's deadline. */
  public boolean extendsDeadline() {
    return stagings <= STAGINGS_MAX;
  }
}
