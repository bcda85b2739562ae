package io.pontoon.common.command.wire;

import io.pontoon.common.resp.Args;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * What a group's planned commands assume: the time and the random seeds of their trial runs, and
 * the replies that these gave. It is the argument of the internal row {@code conditions}, which
 * stands before the commands in a {@code trial} or a {@code prepare}.
 *
 * <p>A view of bytes; owned by the thread that has them.
 */
public final class Conditions {
  /** In place of a time: no trial has run in this group, so the present counts. */
  public static final long NOW = 0;

  /** In place of a digest: any reply will do. */
  public static final long ANY_REPLY = 0;

  /** In place of a digest: any reply but an error will do. */
  public static final long NO_ERROR = 1;

  /**
   * In place of a digest, in a trial: any reply will do, and it is returned too. Since cluster
   * version 6, and since version 11 for all commands of a part that only holds its keys.
   */
  public static final long RETURNED = 2;

  /** In place of the index of a command whose reply has changed: a key has expired meanwhile. */
  public static final int EXPIRED = -1;

  private static final int PAIR = 2 * Long.BYTES;
  private static final long NIL = literal(new byte[] {'$', '-', '1', '\r', '\n'}, 0, 5);
  private static final long NIL_OF_RESP3 = literal(new byte[] {'_', '\r', '\n'}, 0, 3);

  private final ByteBuffer bytes;

  /**
   * Begins those of so many commands.
   *
   * @param time of the group's log, ms since 1970
   * @param unixAhead how far Unix time was ahead of that, ms
   */
  public Conditions(long time, long unixAhead, int commands) {
    bytes = ByteBuffer.allocate(length(commands)).putLong(time).putLong(unixAhead);
  }

  /**
   * Begins those for a group in which no trial has run, after one in another group. Since cluster
   * version 8.
   *
   * @param unixMillis the time of that trial
   * @param ageMax how far before the present the commands may run, ms; the groups' clocks may
   *     differ
   */
  public static Conditions atInstant(long unixMillis, long ageMax, int commands) {
    return new Conditions(-unixMillis, ageMax, commands);
  }

  /** Reads those in argument 0. */
  public Conditions(Args args) {
    bytes = ByteBuffer.wrap(args.array(), args.offset(0), args.length(0)).slice();
  }

  /** Bytes for so many commands. */
  public static int length(int commands) {
    return PAIR * (commands + 1);
  }

  /** Adds the next command's. */
  public void add(long seed, long expected) {
    bytes.putLong(seed).putLong(expected);
  }

  public byte[] encode() {
    return bytes.array();
  }

  /** The log time at which the commands run, given the present and how far Unix time is ahead. */
  public long time(long now, long unixAheadNow) {
    long time = bytes.getLong(0);
    if (time >= 0) {
      return time == NOW ? now : time;
    }
    return Math.clamp(
        -time - unixAheadNow,
        now - Math.clamp(bytes.getLong(Long.BYTES), 0, Integer.MAX_VALUE),
        now);
  }

  /** How far Unix time is ahead of {@link #time}. */
  public long unixAhead(long unixAheadNow) {
    return bytes.getLong(0) > 0 ? bytes.getLong(Long.BYTES) : unixAheadNow;
  }

  public long seed(int command) {
    return bytes.getLong(length(command));
  }

  public boolean isReturned(int command) {
    return bytes.getLong(length(command) + Long.BYTES) == RETURNED;
  }

  /** Whether the command with this index may have this reply. */
  public boolean allows(int command, byte[] reply, int offset, int length) {
    long expected = bytes.getLong(length(command) + Long.BYTES);
    if (expected < 0) {
      return expected == digest(reply, offset, length);
    }
    return expected == NO_ERROR
        ? reply[offset] != '-'
        : expected <= RETURNED || expected == literal(reply, offset, length);
  }

  /** Whether the command with this index must return nil, as a {@link #literal}. */
  public boolean requiresNil(int command) {
    long expected = bytes.getLong(length(command) + Long.BYTES);
    return expected == NIL || expected == NIL_OF_RESP3;
  }

  /**
   * A cheaper stand-in for the {@link #digest} of a short reply: its length and its bytes without
   * the line end. 0 for a long one. Since cluster version 6.
   */
  public static long literal(byte[] reply, int offset, int length) {
    int content = length - 2;
    if (content < 1 || content >= Long.BYTES) {
      return 0;
    }
    long literal = content;
    for (int i = 0; i < Long.BYTES - 1; i++) {
      literal = literal << Byte.SIZE | (i < content ? reply[offset + i] & 0xff : 0);
    }
    return literal;
  }

  /** 63 bits of the reply's SHA-256; never one of the constants. */
  public static long digest(byte[] reply, int offset, int length) {
    try {
      MessageDigest sha = MessageDigest.getInstance("SHA-256");
      sha.update(reply, offset, length);
      return ByteBuffer.wrap(sha.digest()).getLong() | Long.MIN_VALUE;
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }
}
