package io.pontoon.common.command.wire;

import io.pontoon.common.resp.Args;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * The first argument of the internal command {@code upload}, which carries one piece of a command
 * that is too large for one log entry. The group collects the pieces; {@code run_upload} then
 * executes the whole command in one entry, and {@code drop_upload} frees it unexecuted.
 *
 * @param id chosen at random by the router
 * @param length bytes of the whole command, as {@link CommandCodec} writes it
 * @param arguments how many the command has
 * @param offset of this piece in the command
 */
@NullMarked
public record UploadHeader(long id, int length, int arguments, int offset) {
  public static final int BYTES = Long.BYTES + 3 * Integer.BYTES;

  /** The longest command: Redis's default {@code client-query-buffer-limit}. */
  public static final int COMMAND_MAX = 1 << 30;

  public static final String TOO_LARGE =
      "ERR the command or transaction is larger than 1 GiB, the largest"
          + " client-query-buffer-limit that is supported; not executed";

  /** Writes the header to the beginning of the array. */
  public void write(byte[] to) {
    ByteBuffer.wrap(to).putLong(id).putInt(length).putInt(arguments).putInt(offset);
  }

  /** Parses the header from the command's first argument. */
  public static UploadHeader read(Args args) {
    ByteBuffer from = ByteBuffer.wrap(args.array(), args.offset(0), BYTES);
    return new UploadHeader(from.getLong(), from.getInt(), from.getInt(), from.getInt());
  }

  /** Whether the arguments are a header and a piece that fits within its command. */
  public static boolean isValid(Args args) {
    if (args.count() != 2 || args.length(0) != BYTES) {
      return false;
    }
    UploadHeader header = read(args);
    return header.length <= COMMAND_MAX
        && header.arguments >= 0
        && header.offset >= 0
        && args.length(1) >= (header.offset == 0 ? 4 : 1)
        && (long) header.offset + args.length(1) <= header.length;
  }
}
