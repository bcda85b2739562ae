package io.pontoon.node.replica.batch;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.MapPatch;
import io.pontoon.node.command.Execution;
import io.pontoon.node.migration.SlotChange;
import io.pontoon.node.store.Keyspace;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Builds and applies the log entries that {@code pontoon migrate} writes. Their {@code CONVERTED}
 * sections hold commands that are known to have been executed, so they run without a session or a
 * slot check. They also keep the first format's rule that a key is gone at its expiry time, one
 * millisecond earlier than in the current format.
 *
 * <pre>
 *   COMMANDS:   1 | commands
 *   SWEEP:      2 | keys, each varint length and bytes
 *   CLEAR_SLOT: 3 | varint slot
 * </pre>
 */
@NullMarked
public final class ConvertedEntry {
  private static final int COMMANDS = 1;
  private static final int SWEEP = 2;
  private static final int CLEAR_SLOT = 3;

  /**
   * The reply size in bytes after which the first format skipped the remaining commands of a batch.
   */
  private static final int REPLIES_MAX = 32 << 20;

  private final LogPayload.Builder entry = new LogPayload.Builder();
  private final ByteWriter section = new ByteWriter(256);

  public void add(ClusterMap map) {
    entry.addMap(MessageCodec.encode(map));
  }

  public void add(MapPatch patch) {
    entry.addMapPatch(MessageCodec.encode(patch));
  }

  public void add(SlotChange change) {
    entry.addSlot(change.encode());
  }

  /** Adds a command to the batch that {@link #endBatch} closes. */
  public void addCommand(CommandSpec spec, List<byte[]> arguments) {
    if (section.length() == 0) {
      section.putByte(COMMANDS);
    }
    Args args = Args.of(arguments);
    int at = section.extend(CommandCodec.sizeBound(args));
    section.truncate(CommandCodec.write(section.array(), at, spec.id(), 0, args));
  }

  public void endBatch() {
    if (section.length() > 0) {
      endSection();
    }
  }

  /** Adds a section that removes each of these keys if it has expired. */
  public void addSweep(List<byte[]> keys) {
    section.putByte(SWEEP);
    keys.forEach(key -> section.putSized(key, 0, key.length));
    endSection();
  }

  /** Adds a section that removes all keys of a slot. */
  public void addClearSlot(int slot) {
    section.putByte(CLEAR_SLOT);
    section.putVarint(slot);
    endSection();
  }

  private void endSection() {
    entry.addConverted(section.toBytes());
    section.clear();
  }

  public byte[] finish(long stamp, long seed) {
    return entry.take(false, stamp, seed);
  }

  /**
   * Applies one section, using the time and the random seed of {@code x}.
   *
   * @param execute runs the current command of {@code x}
   */
  public static void apply(byte[] payload, int from, int to, Execution x, Runnable execute) {
    ByteReader in = new ByteReader(payload, from + 1, to);
    switch (payload[from]) {
      case COMMANDS -> applyCommands(payload, from + 1, to, x, execute);
      case SWEEP -> {
        while (in.hasMore()) {
          removeIfExpired(in.nextSized(), x);
        }
      }
      case CLEAR_SLOT -> x.keyspace.walk().clearSlot((int) in.nextVarint(), Integer.MAX_VALUE);
      default -> throw new IllegalStateException("a converted section of kind " + payload[from]);
    }
  }

  private static void applyCommands(
      byte[] payload, int from, int to, Execution x, Runnable execute) {
    long replies = 0;
    for (int at = from; at < to && replies <= REPLIES_MAX; ) {
      CommandSpec spec = CommandTable.standard().byId(CommandCodec.id(payload, at));
      at = CommandCodec.readArgs(payload, at, to, x.args);
      List<byte[]> keys = new ArrayList<>();
      KeyCursor cursor = new KeyCursor();
      for (cursor.reset(spec, x.args); cursor.next(); ) {
        keys.add(x.args.bytes(cursor.index()));
      }
      keys.forEach(key -> removeIfExpired(key, x));
      x.reply.truncate(0);
      x.database(0);
      x.begin(spec, x.now, x.seed);
      execute.run();
      replies += Integer.BYTES + x.reply.length();
      keys.forEach(key -> removeIfExpired(key, x));
    }
  }

  private static void removeIfExpired(byte[] key, Execution x) {
    long entry = x.keyspace.find(key, 0, key.length, Long.MIN_VALUE);
    if (entry != Keyspace.ABSENT) {
      long expireAt = x.keyspace.expiry().expireAt(entry);
      if (expireAt != Keyspace.NO_EXPIRY && expireAt <= x.now) {
        x.keyspace.remove(entry);
      }
    }
  }
}
