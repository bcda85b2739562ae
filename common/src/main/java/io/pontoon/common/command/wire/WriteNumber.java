package io.pontoon.common.command.wire;

import io.pontoon.common.resp.Args;
import java.nio.ByteBuffer;

/**
 * What stands first in a numbered write (the internal row {@code once}), and beside its reply.
 *
 * @param connection that has the session; each one that takes it has another number
 * @param number of the write in its session, from 1 on
 * @param digest of the command, so that another one with the same number is noticed
 */
public record WriteNumber(long connection, long number, long digest) {
  /** Bytes that it takes. */
  public static final int LENGTH = 3 * Long.BYTES;

  public byte[] encode() {
    return ByteBuffer.allocate(LENGTH).putLong(connection).putLong(number).putLong(digest).array();
  }

  /** Reads the one that argument {@code i} holds, which is {@link #LENGTH} bytes long. */
  public static WriteNumber read(Args args, int i) {
    ByteBuffer from = ByteBuffer.wrap(args.array(), args.offset(i), LENGTH);
    return new WriteNumber(from.getLong(), from.getLong(), from.getLong());
  }

  /**
   * A digest of arguments, the first ones left out (FNV-1a): whoever sends a command again by
   * mistake for another one is not an attacker.
   */
  public static long digest(int command, Args args, int from) {
    long hash = 0xcbf29ce484222325L ^ command;
    for (int i = from; i < args.count(); i++) {
      int end = args.offset(i) + args.length(i);
      for (int at = args.offset(i); at < end; at++) {
        hash = (hash ^ args.array()[at]) * 0x100000001b3L;
      }
      hash = (hash ^ args.length(i)) * 0x100000001b3L;
    }
    return hash;
  }
}
