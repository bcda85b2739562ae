package io.pontoon.node.command;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.ScriptRequest;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.UploadHeader;
import io.pontoon.common.resp.Args;
import org.jspecify.annotations.NullMarked;

/**
 * What a write does to a node's disk, which decides whether a full disk admits it. It follows from
 * the command table, and does not depend on the write's size.
 */
@NullMarked
public enum DiskEffect {
  /** It deletes data, or changes no more than bookkeeping. */
  FREES,

  /** It moves data, as a queue's worker does when it takes a job, and may add a little. */
  MOVES,

  /** Only apply can tell, as for a script, or for a batch with both deletions and additions. */
  MIXED,

  ADDS;

  public static final String DISK_FULL = "MISCONF No space left on device; not executed";

  private static final CommandTable TABLE = CommandTable.standard();
  private static final CompoundCommand COMPOUND = new CompoundCommand(TABLE);
  private static final CommandSpec UPLOAD = TABLE.internal("upload");
  private static final CommandSpec RUN_UPLOAD = TABLE.internal("run_upload");
  private static final CommandSpec STAGE_MOVED = TABLE.internal("stage_moved");
  private static final CommandSpec OPEN_SESSION = TABLE.internal("open_session");

  /** The effect of a command that has passed {@link CompoundCommand#check}. */
  public static DiskEffect of(CommandSpec spec, Args args) {
    if (COMPOUND.is(spec)) {
      return ofCompound(spec, args);
    } else if (spec.id() != UPLOAD.id()) {
      return of(spec);
    }
    // Only the first piece of a large command shows its row.
    boolean isFirst = UploadHeader.read(args).offset() == 0;
    CommandSpec row = isFirst ? TABLE.byId(CommandCodec.id(args.array(), args.offset(1))) : null;
    return row != null && !COMPOUND.is(row) && of(row) == ADDS ? ADDS : MOVES;
  }

  private static DiskEffect of(CommandSpec spec) {
    if (!spec.isWrite()) {
      return FREES;
    } else if (ScriptRequest.is(spec) || spec.id() == RUN_UPLOAD.id()) {
      return MIXED;
    } else if (spec.across() == Across.MOVE_ELEMENT
        || spec.has(Trait.GROWS)
        || spec.id() == OPEN_SESSION.id()
        || spec.id() == COMPOUND.remember().id()) {
      return MOVES;
    }
    return spec.denyOom() || spec.id() == STAGE_MOVED.id() ? ADDS : FREES;
  }

  /** A transaction is refused as a whole, so it has the worst effect of its commands. */
  private static DiskEffect ofCompound(CommandSpec spec, Args args) {
    DiskEffect worst = FREES;
    for (int i = COMPOUND.firstCommand(args); i < args.count() && worst != ADDS; i++) {
      CommandSpec row = COMPOUND.command(args, i);
      DiskEffect effect =
          COMPOUND.isTransaction(row) ? ofCompound(row, CompoundCommand.held(args, i)) : of(row);
      int flags = CommandCodec.flags(args.array(), args.offset(i));
      if (effect == ADDS
          && (flags & (CommandCodec.ALLOW_OOM | CommandCodec.ALLOW_FULL_DISK)) != 0) {
        // Outside of parts, only a put-back has such a flag, and refusing it would lose an element.
        effect = COMPOUND.isTransaction(spec) ? FREES : MOVES;
      }
      worst = worst.compareTo(effect) < 0 ? effect : worst;
    }
    return worst;
  }

  /** The effect of a batch with writes of both effects, each of which can be refused alone. */
  public DiskEffect and(DiskEffect other) {
    if (this == other) {
      return this;
    }
    return compareTo(MIXED) < 0 && other.compareTo(MIXED) < 0 ? MOVES : MIXED;
  }
}
