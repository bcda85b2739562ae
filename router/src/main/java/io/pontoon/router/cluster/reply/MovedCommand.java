package io.pontoon.router.cluster.reply;

import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.protocol.ReadTerms;
import io.pontoon.common.resp.Args;

/**
 * A command that a group did not execute because its slot has moved; it must be sent to the slot's
 * new group.
 *
 * @param bytes encoded by {@code CommandCodec}
 * @param ordered whether it must not overtake the writes before it
 * @param deadline of the command, monotonic nanoseconds
 * @param sink receives its reply
 * @param mode of a read that any replica may serve; null for a command for the leader
 * @param large its arguments when they are too large to be encoded in {@code bytes}; else null
 */
public record MovedCommand(
    byte[] bytes, boolean ordered, long deadline, ReplySink sink, ReadTerms.Mode mode, Args large) {
  public MovedCommand(
      byte[] bytes, boolean ordered, long deadline, ReplySink sink, ReadTerms.Mode mode) {
    this(bytes, ordered, deadline, sink, mode, null);
  }

  /** A command that is sent in pieces. Its arguments are {@linkplain Args#share shared}. */
  public record Large(int id, int flags, Args args) {
    public MovedCommand moved(long deadline, ReplySink sink) {
      Args none = new Args();
      byte[] head = new byte[CommandCodec.sizeBound(none)];
      CommandCodec.write(head, 0, id, flags, none);
      return new MovedCommand(head, true, deadline, sink, null, args);
    }
  }

  public MovedCommand by(ReadTerms.Mode proof) {
    return new MovedCommand(bytes, ordered, deadline, sink, proof);
  }

  /** The same command with another receiver of its reply. */
  public MovedCommand to(ReplySink receiver) {
    return new MovedCommand(bytes, ordered, deadline, receiver, mode, large);
  }

  public int id() {
    return CommandCodec.id(bytes, 0);
  }

  public int flags() {
    return CommandCodec.flags(bytes, 0);
  }

  /** Fills {@code args} with slices of the bytes. */
  public void args(Args args) {
    if (large == null) {
      CommandCodec.readArgs(bytes, 0, bytes.length, args);
      return;
    }
    args.reset(large.array());
    for (int i = 0; i < large.count(); i++) {
      args.add(large.offset(i), large.length(i));
    }
    args.share();
  }
}
