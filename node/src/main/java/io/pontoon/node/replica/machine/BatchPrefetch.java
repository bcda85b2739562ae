package io.pontoon.node.replica.machine;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.node.replica.batch.EncodedCommands;
import io.pontoon.node.store.KeyPrefetch;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.Tiering;
import org.jspecify.annotations.NullMarked;

/** Prefetches the keys of a batch's next commands into the CPU cache, and from the disk. */
@NullMarked
final class BatchPrefetch {
  /** The fewest commands for which prefetching into the CPU cache is worthwhile. */
  private static final int COMMANDS_MIN = 4;

  private static final int KEY_BYTES_MAX = 128;

  /** The most keys of one command whose cold values are prefetched. */
  private static final int COLD_KEYS_MAX = 256;

  private final CommandTable table;
  private final Keyspace keyspace;
  private final KeyCursor keys = new KeyCursor();

  BatchPrefetch(CommandTable table, Keyspace keyspace) {
    this.table = table;
    this.keyspace = keyspace;
  }

  /**
   * Covers up to {@link KeyPrefetch#KEYS_MAX} of the {@code left} commands that begin at {@code
   * from}. It overwrites {@code args}.
   */
  void run(EncodedCommands batch, int from, int left, Args args) {
    if (left >= COMMANDS_MIN) {
      intoCache(batch, from, args);
    }
    Tiering tiering = keyspace.tiering();
    if (tiering != null && tiering.values().stubs() > 0) {
      fromDisk(tiering, batch, from, left, args);
    }
  }

  /** Takes the first argument of each command, which is mostly its key. */
  private void intoCache(EncodedCommands batch, int from, Args args) {
    byte[] bytes = batch.bytes();
    int at = from;
    for (int i = 0; i < KeyPrefetch.KEYS_MAX && at < batch.to(); i++) {
      at = CommandCodec.readArgs(bytes, at, batch.to(), args);
      if (args.count() > 0 && args.length(0) <= KEY_BYTES_MAX) {
        keyspace.prefetch().add(bytes, args.offset(0), args.length(0));
      }
    }
    keyspace.prefetch().load();
  }

  private void fromDisk(Tiering tiering, EncodedCommands batch, int from, int left, Args args) {
    byte[] bytes = batch.bytes();
    int at = from;
    for (int i = 0; i < KeyPrefetch.KEYS_MAX && at < batch.to(); i++) {
      CommandSpec spec = table.byId(CommandCodec.id(bytes, at));
      at = CommandCodec.readArgs(bytes, at, batch.to(), args);
      // A single read overlaps with nothing.
      if (readsValues(spec) && (left > 1 || args.count() > 1) && spec.accepts(args.count())) {
        keys.reset(spec, args);
        for (int key = 0; key < COLD_KEYS_MAX && keys.next(); key++) {
          tiering.prefetch().key(bytes, args.offset(keys.index()), args.length(keys.index()));
        }
      }
    }
  }

  /** Generic commands and most writes of strings need only the stub. */
  private static boolean readsValues(CommandSpec spec) {
    return spec.hasKeys()
        && !spec.isInternal()
        && !spec.group().equals("generic")
        && !(spec.isWrite() && spec.group().equals("string"));
  }
}
