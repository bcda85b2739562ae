package io.pontoon.node.migration;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.ring.PrefixRules;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/** What a group's log says about prefix rules. The encoding is durable. */
@NullMarked
public sealed interface RuleStep {
  byte SETTLE = 1;

  /** The rules that the leader's map shows. */
  record Settle(long revision, PrefixRules rules) implements RuleStep {}

  default byte[] encode() {
    byte kind =
        switch (this) {
          case Settle _ -> SETTLE;
        };
    byte[] message = MessageCodec.encode((Record) this);
    return ByteBuffer.allocate(1 + message.length).put(kind).put(message).array();
  }

  /**
   * @throws IllegalArgumentException if the bytes are damaged
   */
  static RuleStep decode(ByteBuffer in) {
    byte kind = in.hasRemaining() ? in.get() : 0;
    return switch (kind) {
      case SETTLE -> MessageCodec.decode(Settle.class, in);
      default -> throw new IllegalArgumentException("a step of prefix rules of kind " + kind);
    };
  }
}
