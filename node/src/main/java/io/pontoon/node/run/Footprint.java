package io.pontoon.node.run;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.KeyHashes;
import io.pontoon.common.command.ScriptRequest;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/** The keys that one command may access. Reused for each command; owned by the group's lane. */
@NullMarked
public final class Footprint {
  private final CompoundCommand compound;
  private final CommandSpec runUpload;
  private final KeyCursor cursor = new KeyCursor();
  private final CRC32C crc = new CRC32C();
  private int[] accesses = new int[16];
  private int count;
  private boolean anyKey;
  private boolean locks;

  public Footprint(CommandTable table) {
    compound = new CompoundCommand(table);
    runUpload = table.internal("run_upload");
  }

  /** Analyzes a command that has passed the state machine's check; returns this. */
  public Footprint of(CommandSpec spec, int flags, Args args) {
    count = 0;
    locks =
        compound.isPart(spec) || spec.id() == runUpload.id(); // what it stands for is not known yet
    anyKey =
        spec.id() == runUpload.id()
            || ((flags & CommandCodec.ROUGHLY) == 0 && reachesAnyKey(spec, args));
    for (cursor.reset(spec, args); cursor.next(); ) {
      if (count == accesses.length) {
        accesses = Arrays.copyOf(accesses, count * 2);
      }
      int key = cursor.index();
      accesses[count++] =
          KeyHashes.access(crc, args.array(), args.offset(key), args.length(key), spec.isWrite());
    }
    return this;
  }

  private boolean reachesAnyKey(CommandSpec spec, Args args) {
    if (!spec.isInternal()) {
      return !spec.hasKeys();
    }
    if (spec.has(Trait.SEARCH)) {
      return true;
    }
    if (ScriptRequest.is(spec)) {
      return args.count() == 0
          || !ScriptRequest.hasHeader(args)
          || !ScriptRequest.has(args, ScriptRequest.PIPELINED);
    }
    if (compound.isTransaction(spec)) {
      for (int i = compound.firstCommand(args); i < args.count(); i++) {
        if (ScriptRequest.is(compound.command(args, i))) {
          return true;
        }
      }
    }
    return compound.isOfAllKeys(spec, args) || compound.isInPlace(spec, args);
  }

  /** Whether it may access keys that it does not name. */
  public boolean isAnyKey() {
    return anyKey;
  }

  /** Whether it prepares a transaction, and so leaves its keys locked. */
  public boolean locks() {
    return locks;
  }

  public boolean conflicts(KeyHashes keys) {
    for (int i = 0; i < count; i++) {
      if (keys.conflicts(accesses[i])) {
        return true;
      }
    }
    return anyKey && !keys.isEmpty();
  }

  /** Whether one of its keys may have changed in an entry after {@code index}. */
  public boolean isChanged(RecentChanges changes, long index) {
    for (int i = 0; i < count; i++) {
      if (changes.isChanged(accesses[i], index)) {
        return true;
      }
    }
    return anyKey;
  }

  /** Adds the keys that it names, as writes. */
  public void addTo(KeyHashes keys) {
    for (int i = 0; i < count; i++) {
      keys.add(accesses[i] | KeyHashes.WRITE);
    }
  }
}
