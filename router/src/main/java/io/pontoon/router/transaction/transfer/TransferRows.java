package io.pontoon.router.transaction.transfer;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.router.scatter.TransactionParts;
import org.jspecify.annotations.NullMarked;

/** The rows of the command table that transfers use. */
@NullMarked
public record TransferRows(
    CommandTable table,
    CompoundCommand compound,
    CommandSpec fetch,
    CommandSpec fetchSmall,
    CommandSpec memoryUsage,
    CommandSpec readPiece,
    CommandSpec stage,
    CommandSpec stageMoved,
    CommandSpec withStaged,
    CommandSpec mergeRead,
    CommandSpec mergeStore,
    CommandSpec evaluate,
    CommandSpec assign,
    CommandSpec event) {
  public static TransferRows of(CommandTable table, CompoundCommand compound) {
    return new TransferRows(
        table,
        compound,
        table.internal("fetch"),
        table.internal("fetch_small"),
        table.find("memory|usage"),
        table.internal("read_piece"),
        table.internal("stage"),
        table.internal("stage_moved"),
        table.internal("with_staged"),
        table.internal("merge_read"),
        table.internal("merge_store"),
        table.internal("evaluate"),
        table.internal("assign"),
        table.internal("notify"));
  }

  /** The row for the staged pieces of these parts. */
  public CommandSpec stageFor(TransactionParts parts) {
    return parts.needsMemory() || parts.clusterVersion() < stageMoved.clusterVersion()
        ? stage
        : stageMoved;
  }
}
