package io.pontoon.router.dispatch;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.router.dispatch.CommandPath.Fixed;
import io.pontoon.router.dispatch.CommandPath.Planned;
import io.pontoon.router.dispatch.CommandPath.Transaction;
import io.pontoon.router.read.Level;
import org.jspecify.annotations.NullMarked;

/**
 * How a command keeps its place among those of its client. {@link #of} is a pure function, which
 * {@code OrderTest} has as a table.
 */
@NullMarked
enum Order {
  /**
   * The code of the command's {@link CommandPath} keeps the order itself, by waiting for the
   * earlier commands or by queuing the command.
   */
  BY_PATH,

  /** The command is queued as a step of its connection's pipeline. */
  QUEUED,

  /** The connection is held until all earlier commands have their replies. */
  AFTER_EARLIER,

  /** The command is sent immediately, because all earlier ones have their replies. */
  AT_ONCE,

  /**
   * The command needs no order across groups. It waits only if its session could not otherwise keep
   * the order within one group.
   */
  BY_SESSION;

  private static final CompoundCommand COMPOUND = new CompoundCommand(CommandTable.standard());

  /**
   * The state of a command's connection.
   *
   * @param hasRuns whether the cluster's version permits runs
   * @param keepsOrder false if the client has asked for order only within each group
   * @param hasQueued whether earlier commands are in the pipeline
   * @param isNext whether all earlier commands have their replies
   * @param isPart whether the command is a part of another one
   */
  record Facts(
      Level level,
      boolean hasRuns,
      boolean keepsOrder,
      boolean hasQueued,
      boolean isNext,
      boolean isPart) {}

  static Order of(CommandSpec spec, CommandPath path, Facts facts) {
    if (path == Fixed.HANDLER
        || path == Fixed.SCRIPT
        || (path instanceof Transaction transaction && !transaction.isByKeys())
        || (path instanceof Planned && COMPOUND.is(spec))) {
      return BY_PATH;
    } else if (path instanceof Planned || path.fallback() == Planned.LINKS) {
      return QUEUED; // Only a pipeline stops the commands after a refused one.
    }
    Level level = facts.level;
    boolean isRelaxed =
        spec.has(CommandSpec.Flag.READONLY) && level != Level.STRONG && level != Level.QUORUM;
    // A command for several groups is queued even if the client does not ask for ordering. Outside
    // the pipeline, it would block the connection until its reply arrives.
    boolean isOrdered =
        facts.hasQueued
            ? !isRelaxed || level != Level.ANY
            : !isRelaxed && facts.hasRuns && (facts.keepsOrder || KeyStep.spansGroups(path));
    if (!isOrdered) {
      return BY_SESSION;
    }
    boolean isStep =
        facts.hasRuns // Queued steps would otherwise be sent one at a time.
            && spec.hasKeys()
            && (!spec.isInternal() || COMPOUND.isTransaction(spec))
            && path != Fixed.BLOCKING
            && spec.across() != Across.PATTERNS
            && !facts.isPart
            && !(isRelaxed && level == Level.ALL);
    if (isStep) {
      return QUEUED;
    }
    return facts.isNext ? AT_ONCE : AFTER_EARLIER;
  }
}
