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
import org.jspecify.annotations.Nullable;

/**
 * Prefetches the keys of a batch's next commands into the CPU cache, and from the disk. Finding the
 * cold values takes a second lookup of each key, so it begins only when a command has needed one.
 * Commands on hot keys therefore cost no more than without tiering.
 */
@NullMarked
final class BatchPrefetch {
  /** The fewest commands for which prefetching into the CPU cache is worthwhile. */
  private static final int COMMANDS_MIN = 4;

  private static final int KEY_BYTES_MAX = 128;

  /** The most keys of one command whose cold values are prefetched. */
  private static final int COLD_KEYS_MAX = 256;

  /** For so many reads after a cold value was needed, reads are prefetched on their arrival. */
  private static final int EXPECTED_READS = 1024;

  private final CommandTable table;
  private final Keyspace keyspace;
  private final KeyCursor keys = new KeyCursor();
  private final Runnable onLoad = this::loading;

  /** The running command still needs the executor's arguments when it loads a value. */
  private final Args coldArgs = new Args();

  /** The batch that is being executed, if the keyspace has cold values. */
  private @Nullable EncodedCommands running;

  /** The offset of its next commands, unless their cold values have been prefetched; else -1. */
  private int uncovered;

  private int expectedReads;

  /** The waiting batches of reads that were not prefetched on their arrival. */
  private int skippedBatches;

  BatchPrefetch(CommandTable table, Keyspace keyspace) {
    this.table = table;
    this.keyspace = keyspace;
  }

  /** Called when plain reads arrive, so that the disk reads of a cycle's batches overlap. */
  void expect(EncodedCommands reads) {
    if (expectedReads > 0 && hasColdValues()) {
      expectedReads -= reads.count();
      fromDisk(reads, reads.from());
    } else {
      skippedBatches = Math.min(skippedBatches + 1, EXPECTED_READS);
    }
  }

  /**
   * Covers up to {@link KeyPrefetch#KEYS_MAX} commands, from the one at position {@code place} and
   * offset {@code from}. It overwrites {@code args}.
   *
   * @param isExpected whether the batch was shown to {@link #expect}
   */
  void run(EncodedCommands batch, int from, int place, boolean isExpected, Args args) {
    if (batch.count() - place >= COMMANDS_MIN) {
      intoCache(batch, from, args);
    }
    boolean isCovered = isExpected && place == 0;
    if (isCovered && skippedBatches > 0) {
      skippedBatches--;
      isCovered = false;
    }
    if (hasColdValues()) {
      running = batch;
      uncovered = isCovered ? -1 : from;
      keyspace.tiering().prefetch().onLoad(onLoad);
    }
  }

  /** Called after the last command of a batch. */
  void end() {
    running = null;
  }

  private void loading() {
    if (running == null) {
      return;
    }
    expectedReads = EXPECTED_READS;
    if (uncovered >= 0) {
      fromDisk(running, uncovered);
      uncovered = -1;
    }
  }

  private boolean hasColdValues() {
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

  private void fromDisk(EncodedCommands batch, int from) {
    Args args = coldArgs;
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
    args.forget();
  }

  /** Generic commands and most writes of strings need only the stub. */
  private static boolean readsValues(CommandSpec spec) {
    return spec.hasKeys()
        && !spec.isInternal()
        && !spec.group().equals("generic")
        && !(spec.isWrite() && spec.group().equals("string"));
  }
}
