package io.pontoon.common.command;

import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * The argument of {@code follow_command}: a command of an earlier batch of the same session. For
 * the flag {@link CommandCodec#FOLLOWS}, it takes the role of the previous command in the batch.
 *
 * @param place the command's position in its batch
 * @param isWrite whether a refusal in its reply counts, which it does not for a read
 */
@NullMarked
public record Predecessor(long session, long batch, int place, boolean isWrite) {
  public static final int LENGTH = 2 * Long.BYTES + Integer.BYTES + 1;

  public static final CommandSpec ROW = CommandTable.standard().internal("follow_command");

  public static Predecessor read(Args args) {
    ByteBuffer in = ByteBuffer.wrap(args.array(), args.offset(0), args.length(0));
    return new Predecessor(in.getLong(), in.getLong(), in.getInt(), in.get() != 0);
  }

  public Args args() {
    ByteBuffer out = ByteBuffer.allocate(LENGTH).putLong(session).putLong(batch).putInt(place);
    Args args = new Args();
    args.reset(out.put((byte) (isWrite ? 1 : 0)).array());
    args.add(0, LENGTH);
    return args;
  }
}
