package io.pontoon.router.transaction;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.WriteNumber;
import io.pontoon.common.resp.Args;
import io.pontoon.router.scatter.CommandList;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A write with its number, as it travels to the group of its keys, or is taken apart because there
 * are several.
 *
 * @param session by which nodes know the client's session
 * @param args are slices of what was read
 */
public record NumberedWrite(byte[] session, WriteNumber number, CommandSpec spec, Args args) {
  /** In the place of a reply that is not known yet. */
  static final byte[] UNKNOWN = {};

  /** A longer reply is not kept. */
  private static final int REPLY_MAX = 256 << 10;

  private static final byte[] TOO_LONG =
      "-ERR the write was executed before; its reply was not kept\r\n"
          .getBytes(StandardCharsets.US_ASCII);

  /**
   * Fills {@code into} with a command that one group can carry out once; returns false when it is
   * larger than a command may be.
   */
  public static boolean write(
      CompoundCommand compound,
      byte[] session,
      WriteNumber number,
      CommandSpec spec,
      Args args,
      Args into) {
    CommandList one = new CommandList();
    boolean fits = one.addOwn(spec, 0, args);
    if (fits) {
      one.write(compound, number.encode(), List.of(session), into);
    }
    return fits;
  }

  /** Reads what {@link #write} has written. */
  public static NumberedWrite read(CompoundCommand compound, Args once) {
    int last = once.count() - 1;
    Args args = new Args();
    int end = once.offset(last) + once.length(last);
    CommandCodec.readArgs(once.array(), once.offset(last), end, args);
    return new NumberedWrite(
        once.bytes(last - 1), WriteNumber.read(once, 0), compound.command(once, last), args);
  }

  /** Of {@code remember}: the reply that is to be kept; empty: to ask whether it would be. */
  public Args remember(byte[] reply) {
    byte[] kept = reply.length > REPLY_MAX ? TOO_LONG : reply;
    return Args.of(List.of(session, number.encode(), kept));
  }
}
