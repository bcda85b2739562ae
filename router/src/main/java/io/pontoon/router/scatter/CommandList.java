package io.pontoon.router.scatter;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.UploadHeader;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.resp.Args;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;

/** Commands that are to travel within another, see {@link CompoundCommand}. */
public final class CommandList {
  private static final int SHARED_FROM = 4 << 20;

  /** The room behind a large command for what {@link #write} appends, which would double it. */
  private static final int SPARE_BYTES = 64 << 10;

  /** One after the other as {@link CommandCodec} writes them. */
  private ByteWriter bytes = new ByteWriter(0);

  private final KeyCursor cursor = new KeyCursor();
  private int[] ends = {};
  private int count;
  private long ownBytes;

  /** Whether {@link #write} has handed out the array for good: then it may only grow. */
  private boolean shared;

  private boolean writes;
  private boolean changesReadKeys;

  public int count() {
    return count;
  }

  /** Bytes of all commands. */
  public int length() {
    return count == 0 ? 0 : ends[count - 1];
  }

  private void unshare() {
    if (shared) {
      byte[] before = bytes.array();
      bytes = new ByteWriter(ByteWriter.grownLength(0, length()));
      System.arraycopy(before, 0, bytes.array(), bytes.extend(length()), length());
      shared = false;
    }
  }

  /** Whether one of them is a write. */
  public boolean writes() {
    return writes;
  }

  /** See {@link CommandSpec#changesReadKeys}. */
  public boolean changesReadKeys() {
    return changesReadKeys;
  }

  /** Adds a command; returns false when there is no room. */
  public boolean add(CommandSpec spec, Args args) {
    return add(spec, 0, args);
  }

  /** {@code flags}: of {@link CommandCodec}. */
  public boolean add(CommandSpec spec, int flags, Args args) {
    long allowed = ownBytes > ClientBatch.COMMAND_MAX ? ownBytes : 0;
    return add(spec, flags, args, allowed + ClientBatch.COMMAND_MAX);
  }

  /** As {@link #add}, for a command that a client has sent: these may take up to a gigabyte. */
  public boolean addOwn(CommandSpec spec, int flags, Args args) {
    ownBytes += CommandCodec.sizeBound(args);
    return add(spec, flags, args, UploadHeader.COMMAND_MAX);
  }

  private boolean add(CommandSpec spec, int flags, Args args, long most) {
    if ((long) length() + CommandCodec.sizeBound(args) > most) {
      return false;
    }
    unshare();
    int size = CommandCodec.sizeBound(args);
    int at = bytes.extend(size > SPARE_BYTES * 16 ? size + SPARE_BYTES : size);
    int end = CommandCodec.write(bytes.array(), at, spec.id(), flags, args);
    bytes.truncate(end);
    endCommand();
    writes |= spec.isWrite();
    changesReadKeys |= spec.changesReadKeys();
    return true;
  }

  /** Sets more {@link CommandCodec} flags of all commands so far. */
  public void addFlags(int flags) {
    for (int i = 0; i < count; i++) {
      CommandCodec.addFlags(bytes.array(), i == 0 ? 0 : ends[i - 1], flags);
    }
  }

  /** Visits them in their order, each with arguments of its own. */
  public void forEach(CompoundCommand compound, BiConsumer<CommandSpec, Args> visitor) {
    Args args = new Args();
    for (int i = 0, from = 0; i < count; i++) {
      CommandSpec spec = compound.command(bytes.array(), from);
      from = CommandCodec.readArgs(bytes.array(), from, ends[i], args);
      visitor.accept(spec, args.copy());
    }
  }

  /** Adds another list's commands from index {@code from} up to, not including, {@code to}. */
  public void addAll(CommandList other, int from, int to) {
    unshare();
    for (int i = from; i < to; i++) {
      int begin = i == 0 ? 0 : other.ends[i - 1];
      int at = bytes.extend(other.ends[i] - begin);
      System.arraycopy(other.bytes.array(), begin, bytes.array(), at, other.ends[i] - begin);
      endCommand();
    }
    ownBytes = Math.max(ownBytes, other.ownBytes);
    writes |= other.writes;
    changesReadKeys |= other.changesReadKeys;
  }

  private void endCommand() {
    if (count == ends.length) {
      ends = Arrays.copyOf(ends, Math.max(8, 2 * count));
    }
    ends[count++] = bytes.length();
  }

  /** Takes back what was added last. */
  void removeLast() {
    unshare();
    count--;
    bytes.truncate(count == 0 ? 0 : ends[count - 1]);
  }

  public void clear() {
    bytes.clear(); // which drops an array as long as a shared one
    shared = false;
    ownBytes = 0;
    ends = ends.length > SHARED_FROM / 64 ? new int[0] : ends;
    count = 0;
    writes = false;
    changesReadKeys = false;
  }

  /**
   * Fills {@code into} with one command that holds them all, and is good until the next one is
   * added.
   *
   * @param compound knows their rows
   * @param more keys beside those of the commands
   */
  public void write(CompoundCommand compound, byte[] id, List<byte[]> more, Args into) {
    int[] keys = new int[2 * count + 2 * more.size()];
    int length = 0;
    for (int i = 0, from = 0; i < count; i++) {
      CommandCodec.readArgs(bytes.array(), from, ends[i], into);
      for (cursor.reset(compound.command(bytes.array(), from), into); cursor.next(); length += 2) {
        if (length == keys.length) {
          keys = Arrays.copyOf(keys, 2 * length);
        }
        keys[length] = into.offset(cursor.index());
        keys[length + 1] = into.length(cursor.index());
      }
      from = ends[i];
    }
    int idAt = put(id);
    keys = Arrays.copyOf(keys, length + 2 * more.size());
    for (byte[] key : more) {
      keys[length++] = put(key);
      keys[length++] = key.length;
    }
    CompoundCommand.write(bytes, idAt, id.length, keys, length / 2, ends, count, into);
    shared = length() > SHARED_FROM;
    if (shared) {
      into.share();
    } else {
      bytes.truncate(length());
    }
  }

  private int put(byte[] more) {
    int at = bytes.extend(more.length);
    System.arraycopy(more, 0, bytes.array(), at, more.length);
    return at;
  }
}
