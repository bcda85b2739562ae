package io.pontoon.node.blocked;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.node.store.index.ValueType;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The kind of data that a key must receive to wake a blocked command. */
@NullMarked
public enum WaitKind {
  LIST,
  SORTED_SET,

  /** New stream entries. Readers compete for them only within a consumer group. */
  STREAM,

  /**
   * No data wakes the command: the key is the destination of a move, or the command waits for a
   * lock.
   */
  NONE;

  /** The kind of a blocking command, encoded by {@link CommandCodec}. */
  static WaitKind of(byte[] encoded) {
    CommandSpec spec = CommandTable.standard().byId(CommandCodec.id(encoded, 0));
    if (spec.group().equals("stream") || spec.name().equals("await_group")) {
      return STREAM;
    }
    if (spec.isInternal()) {
      Args args = new Args();
      CommandCodec.readArgs(encoded, 0, encoded.length, args);
      return ofAwait(args);
    }
    return spec.group().equals("sorted-set") ? SORTED_SET : LIST;
  }

  /** The kind that the internal command {@code await} names in its first argument. */
  public static WaitKind ofAwait(Args args) {
    return args.is(0, "ZSET") ? SORTED_SET : LIST;
  }

  /** The kind of command that can pop from a value of this type. */
  public static WaitKind poppingFrom(ValueType type) {
    return switch (type) {
      case LIST -> LIST;
      case SORTED_SET -> SORTED_SET;
      default -> NONE;
    };
  }

  /** The consumer group that an encoded command reads from; null if it uses none. */
  static @Nullable ByteBuffer consumerGroup(byte[] encoded) {
    Args args = new Args();
    CommandCodec.readArgs(encoded, 0, encoded.length, args);
    for (int i = 0; i < args.count() && !args.is(i, "STREAMS"); i++) {
      if (args.is(i, "GROUP")) {
        return ByteBuffer.wrap(args.bytes(i + 1));
      }
    }
    return null;
  }

  /** Whether an encoded blocking command is the internal command {@code await}. */
  static boolean isAwait(byte[] encoded) {
    return CommandTable.standard().byId(CommandCodec.id(encoded, 0)).name().equals("await");
  }

  /** Whether an encoded blocking command moves an element from its first key to its second. */
  static boolean isMove(byte[] encoded) {
    String name = CommandTable.standard().byId(CommandCodec.id(encoded, 0)).name();
    return name.equals("blmove") || name.equals("brpoplpush");
  }
}
