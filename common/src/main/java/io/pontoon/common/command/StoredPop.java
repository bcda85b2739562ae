package io.pontoon.common.command;

import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A pop over several groups, reduced to the keys of one. That group stores it with the command's
 * {@code await}, and executes it only with permission. It follows the ID in the first argument of
 * {@code block}.
 *
 * @param token the same for all parts of the command; 0 if only the router may give permission
 * @param parts the number of groups at which the command waits
 * @param command as {@link CommandCodec} writes it
 */
@NullMarked
@SuppressWarnings("ArrayRecordComponent") // It is never compared.
public record StoredPop(long token, int parts, byte[] command) {
  private static final int HEADER = Long.BYTES + Integer.BYTES;

  public byte[] encode() {
    return ByteBuffer.allocate(HEADER + command.length)
        .putLong(token)
        .putInt(parts)
        .put(command)
        .array();
  }

  /** Decodes the pop in the arguments of {@code block}; null if they have none. */
  public static @Nullable StoredPop of(Args block) {
    int length = block.length(0) - CompoundCommand.BLOCK_ID_REVISED;
    if (length <= HEADER) {
      return null;
    }
    ByteBuffer in =
        ByteBuffer.wrap(block.array(), block.offset(0) + CompoundCommand.BLOCK_ID_REVISED, length);
    StoredPop pop = new StoredPop(in.getLong(), in.getInt(), new byte[length - HEADER]);
    in.get(pop.command);
    return pop;
  }

  /** Whether nothing follows the ID of this {@code block}, or a blocking pop does. */
  public static boolean isAbsentOrValid(CommandTable table, Args block) {
    StoredPop pop = of(block);
    if (pop == null || pop.command.length < Integer.BYTES) {
      return block.length(0) <= CompoundCommand.BLOCK_ID_REVISED;
    }
    CommandSpec spec = table.byId(CommandCodec.id(pop.command, 0));
    return spec != null
        && spec.across() == Across.POP
        && spec.has(CommandSpec.Flag.BLOCKING)
        && CommandCodec.readArgs(pop.command, 0, pop.command.length, new Args())
            == pop.command.length;
  }
}
