package io.pontoon.node.replica.batch;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.ScriptRequest;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.DiskCheck;
import io.pontoon.node.command.DiskEffect;
import io.pontoon.node.store.Keyspace;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/** Examines a batch before it enters the log. Owned by the replica's lane. */
@NullMarked
public final class BatchCheck {
  /** The least room for a slice of a long script, so that its slices suffice for its limit. */
  private static final long SLICE_BYTES = 4 << 20;

  private final CommandTable table;
  private final CompoundCommand compound;
  private final Args checked = new Args();
  private final Args checkedWithin = new Args();

  public BatchCheck(CommandTable table) {
    this.table = table;
    this.compound = new CompoundCommand(table);
  }

  public void check(EncodedCommands commands) {
    try {
      checkEach(commands);
    } finally {
      checked.forget();
      checkedWithin.forget();
    }
  }

  private void checkEach(EncodedCommands commands) {
    byte[] bytes = commands.bytes();
    int to = commands.to();
    int at = commands.from();
    for (int i = 0; i < commands.count(); i++) {
      if (to - at < 4) {
        throw new IllegalArgumentException(
            "damaged batch: " + commands.count() + " commands announced, " + i + " found");
      }
      CommandSpec spec = table.byId(CommandCodec.id(bytes, at));
      if (spec == null || spec.route() == CommandSpec.Route.ROUTER) {
        throw new IllegalArgumentException(
            "damaged batch: command " + CommandCodec.id(bytes, at) + " is not for nodes");
      }
      at = CommandCodec.readArgs(bytes, at, to, checked);
      if (spec.isInternal()) {
        compound.check(spec, checked, checkedWithin);
      }
    }
    if (at != to) {
      throw new IllegalArgumentException(
          "damaged batch: " + (to - at) + " bytes after its last command");
    }
  }

  public boolean grows(EncodedCommands commands) {
    int at = commands.from();
    boolean grows = false;
    for (int i = 0; i < commands.count() && !grows; i++) {
      CommandSpec spec = table.byId(CommandCodec.id(commands.bytes(), at));
      at = CommandCodec.readArgs(commands.bytes(), at, commands.to(), checked);
      grows = grows(compound, spec, checked);
    }
    checked.forget();
    return grows;
  }

  /** What a batch does to the disk. Its reads do not count, and copying a large value adds it. */
  public DiskEffect diskEffect(EncodedCommands commands, Keyspace keyspace) {
    DiskEffect all = null;
    int at = commands.from();
    for (int i = 0; i < commands.count(); i++) {
      CommandSpec spec = table.byId(CommandCodec.id(commands.bytes(), at));
      at = CommandCodec.readArgs(commands.bytes(), at, commands.to(), checked);
      if (spec.isWrite()) {
        DiskEffect effect =
            DiskCheck.addedBytes(keyspace, spec, checked) > DiskCheck.SMALL_BYTES
                ? DiskEffect.ADDS
                : DiskEffect.of(spec, checked);
        all = all == null ? effect : all.and(effect);
      }
    }
    checked.forget();
    return all == null ? DiskEffect.FREES : all;
  }

  /** How a batch may expand. A write above {@code room} adds nothing, since apply refuses it. */
  public BatchGrowth growth(EncodedCommands commands, Keyspace keyspace, LongSupplier room) {
    boolean hasScript = false;
    boolean mayExpand = false;
    long bytes = 0;
    int at = commands.from();
    for (int i = 0; i < commands.count(); i++) {
      CommandSpec spec = table.byId(CommandCodec.id(commands.bytes(), at));
      at = CommandCodec.readArgs(commands.bytes(), at, commands.to(), checked);
      if (spec.isWrite()
          && (spec.isInternal() || ScriptRequest.is(spec) || DiskCheck.expands(spec))) {
        mayExpand = true;
        hasScript |= hasScript(spec);
        bytes += addedBytes(spec, keyspace, room);
      }
    }
    checked.forget();
    return mayExpand ? new BatchGrowth(bytes, true, hasScript) : BatchGrowth.NONE;
  }

  private long addedBytes(CommandSpec spec, Keyspace keyspace, LongSupplier room) {
    if (compound.isInPlace(spec, checked) && !compound.isPlanned(checked)) {
      return SLICE_BYTES;
    }
    long most = DiskCheck.addedBytes(keyspace, spec, checked);
    return most > DiskCheck.SMALL_BYTES
            && DiskCheck.leastAddedBytes(keyspace, spec, checked) > room.getAsLong()
        ? 0
        : most;
  }

  private boolean hasScript(CommandSpec spec) {
    boolean found =
        ScriptRequest.is(spec)
            || (compound.isInPlace(spec, checked) && !compound.isPlanned(checked));
    if (compound.is(spec)) {
      for (int i = compound.firstCommand(checked); i < checked.count() && !found; i++) {
        found = ScriptRequest.is(compound.command(checked, i));
      }
    }
    return found;
  }

  /** Whether the command, or a command nested in it, may need more memory. */
  public static boolean grows(CompoundCommand compound, CommandSpec spec, Args args) {
    return spec.has(CommandSpec.Flag.DENYOOM) && (!compound.is(spec) || compound.grows(args));
  }
}
