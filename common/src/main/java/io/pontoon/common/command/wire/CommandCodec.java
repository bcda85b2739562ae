package io.pontoon.common.command.wire;

import io.pontoon.common.codec.Varint;
import io.pontoon.common.resp.Args;

/**
 * How one command stands in a peer frame and in the log: id (2 bytes), flags (1), number of
 * arguments (varint), then each argument's length (varint) and bytes. The form is durable: log
 * entries written by one version are read by the next.
 */
public final class CommandCodec {
  /** The client speaks RESP3. */
  public static final int RESP3 = 1;

  /**
   * A read with an unanswered write of its own connection before it, or one behind it: it takes its
   * place in the log, so that order is kept.
   */
  public static final int ORDERED_READ = 2;

  /**
   * A read over all groups that need not be of one moment: carried out even while slots are on the
   * move, which are then counted twice or not at all.
   */
  public static final int ROUGHLY = 4;

  /**
   * From this bit on, four of them: the numbered database that the client has selected. For
   * commands that name no keys, since keys bring it with them; see {@code Database}.
   */
  public static final int DATABASE_SHIFT = 3;

  /**
   * Of a command within another, in the bit of {@link #ORDERED_READ}: it is not refused while
   * memory is short.
   */
  public static final int ALLOW_OOM = 2;

  /**
   * Of a write within a transaction's part, in the bit of {@link #ROUGHLY}: it belongs to the move
   * of an element, so a full disk does not refuse it.
   */
  public static final int ALLOW_FULL_DISK = 4;

  /** Of a queued SPUBLISH, in the same bit: its channel lives in the group of its slot. */
  public static final int SHARD_SLOT = 2;

  /**
   * Of a queued PUBLISH or SPUBLISH, in the bit of {@link #ROUGHLY}: the group returns the message
   * to the router, even if the channel's slot has arrived there meanwhile.
   */
  public static final int RETURNED = 4;

  /**
   * The command is no use of its keys, for eviction. Only a hint: {@link #flags} leaves it out, and
   * so does a command that waits or is sent on.
   */
  public static final int NO_TOUCH = 0x80;

  /**
   * The command neither waits for a lock nor is redirected: it gets {@link Signal.NotTried}
   * instead. This flag and the next are stored in the two highest bits of the id, and {@link
   * #flags} leaves them out.
   */
  public static final int NO_WAIT = 0x200;

  /**
   * With {@link #NO_WAIT}: the command is executed only if the one before it in the batch was. It
   * may also be deferred, see {@link #DEFERRABLE}, unless it follows a command with {@link
   * #NO_WAIT} alone.
   */
  public static final int FOLLOWS = 0x100;

  /**
   * In the bit of {@link #FOLLOWS}, without {@link #NO_WAIT}: the command gets {@link
   * Signal.NotTried} if its batch has taken too long or its replies are too large already.
   */
  public static final int DEFERRABLE = FOLLOWS;

  /**
   * Of a plain read with the trait {@code SLICED}, in the bit of {@link #ROUGHLY}: it may stop
   * after a slice of its work, and then gets {@link Signal.NotTried}. It is also {@link
   * #DEFERRABLE} at first. Without that flag it continues where it has stopped.
   */
  public static final int SLICED = ROUGHLY;

  private static final int RUN_FLAGS = NO_WAIT | FOLLOWS;
  private static final int RUN_SHIFT = 2;
  private static final int ID_HIGH = 0x3f;

  private CommandCodec() {}

  /** Bytes that {@link #write} will use at the most. */
  public static int sizeBound(Args args) {
    int size = 8;
    for (int i = 0; i < args.count(); i++) {
      size = Math.addExact(size, args.length(i) + 5);
    }
    return size;
  }

  /**
   * Writes at {@code at}, which must have {@link #sizeBound} bytes of room; returns the position
   * behind.
   */
  public static int write(byte[] to, int at, int id, int flags, Args args) {
    to[at] = (byte) (id >>> 8 | (flags & RUN_FLAGS) >>> RUN_SHIFT);
    to[at + 1] = (byte) id;
    to[at + 2] = (byte) flags;
    at = Varint.write(to, at + 3, args.count());
    for (int i = 0; i < args.count(); i++) {
      int length = args.length(i);
      at = Varint.write(to, at, length);
      System.arraycopy(args.array(), args.offset(i), to, at, length);
      at += length;
    }
    return at;
  }

  public static int id(byte[] from, int at) {
    return (from[at] & ID_HIGH) << 8 | from[at + 1] & 0xff;
  }

  /** Returns the command's {@link #NO_WAIT} and {@link #FOLLOWS} flags. */
  public static int runFlags(byte[] from, int at) {
    return from[at] << RUN_SHIFT & RUN_FLAGS;
  }

  public static int flags(byte[] from, int at) {
    return from[at + 2] & (NO_TOUCH - 1);
  }

  /** Whether the command has the hint {@link #NO_TOUCH}. */
  public static boolean isNoTouch(byte[] from, int at) {
    return (from[at + 2] & NO_TOUCH) != 0;
  }

  /** Sets more flags of the command that begins at {@code at}. */
  public static void addFlags(byte[] in, int at, int flags) {
    in[at + 2] |= (byte) flags;
  }

  /**
   * Reads the arguments of the command that begins at {@code at} as slices of {@code from}; returns
   * the position behind the command.
   *
   * @throws IllegalArgumentException when the bytes are not a command that ends by {@code end};
   *     nothing of them is to be trusted then
   */
  public static int readArgs(byte[] from, int at, int end, Args into) {
    into.reset(from);
    int count = Varint.readLength(from, at + 3, end); // each takes a byte at least
    at += 3 + Varint.size(count);
    for (int i = 0; i < count; i++) {
      int length = Varint.readLength(from, at, end);
      at += Varint.size(length);
      into.add(at, length);
      at += length;
    }
    return at;
  }
}
