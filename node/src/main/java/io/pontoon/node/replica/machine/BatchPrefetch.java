package io.pontoon.node.replica.machine;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.node.replica.batch.EncodedCommands;
import io.pontoon.node.store.ColdPrefetch;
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
   * Covers up to {@link KeyPrefetch#KEYS_MAX} commands, from the one at position {@code place} and
   * offset {@code from}. It overwrites {@code args}.
   *
   * @param isExpected whether {@link #fromDisk} has covered the first commands on their arrival
   */
  void run(EncodedCommands batch, int from, int place, boolean isExpected, Args args) {
    if (batch.count() - place >= COMMANDS_MIN) {
      intoCache(batch, from, args);
    }
    if (hasColdValues() && (place > 0 || !isExpected)) {
      fromDisk(batch, from, args);
    }
  }

  boolean hasColdValues() {
    Tiering tiering = keyspace.tiering();
    return tiering != null && tiering.values().stubs() > 0;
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

  /** Call it only if the keyspace {@link #hasColdValues}. */
  void fromDisk(EncodedCommands batch, int from, Args args) {
    ColdPrefetch values = keyspace.tiering().prefetch();
    byte[] bytes = batch.bytes();
    int at = from;
    for (int i = 0; i < KeyPrefetch.KEYS_MAX && at < batch.to(); i++) {
      CommandSpec spec = table.byId(CommandCodec.id(bytes, at));
      at = CommandCodec.readArgs(bytes, at, batch.to(), args);
      if (readsValues(spec) && spec.accepts(args.count())) {
        keys.reset(spec, args);
        for (int key = 0; key < COLD_KEYS_MAX && keys.next(); key++) {
          values.key(bytes, args.offset(keys.index()), args.length(keys.index()));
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
