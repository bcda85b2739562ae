package io.pontoon.ops.mirror.follow;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.ring.Database;
import io.pontoon.node.command.Execution;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A call that has just changed a large key, and the commands that a rule makes of it. */
@NullMarked
final class RecordedCall {
  private final Execution x;
  private final int replyAt;
  private final int keyIndex;
  private final long entry;
  private final FollowerFeatures features;
  private final RespWriter commands = new RespWriter(128);
  private boolean isKnown = true;

  RecordedCall(Execution x, int replyAt, int keyIndex, long entry, FollowerFeatures features) {
    this.x = x;
    this.replyAt = replyAt;
    this.keyIndex = keyIndex;
    this.entry = entry;
    this.features = features;
  }

  /** The call's row, arguments and time, and the keyspace after it. A rule must only read them. */
  Execution execution() {
    return x;
  }

  /** The call's reply, in the protocol that its client has chosen. */
  ByteBuffer reply() {
    return ByteBuffer.wrap(x.reply.array(), replyAt, x.reply.length() - replyAt);
  }

  /** The index of the first argument that names the key. */
  int keyIndex() {
    return keyIndex;
  }

  /** The key as followers name it, without its database. */
  byte[] key() {
    return BatchWriter.withoutDatabase(x.args.bytes(keyIndex));
  }

  /** The key's entry after the call. */
  long entry() {
    return entry;
  }

  /** Sends a command, as {@link Words#of} makes it. It must name no other key. */
  void send(List<byte[]> words) {
    byte[] name = words.getFirst();
    Args args = Args.of(words.subList(1, words.size()));
    CommandSpec container = CommandTable.standard().find(name, 0, name.length);
    CommandSpec row = container == null ? null : container.refine(args);
    isKnown &= row != null && features.knows(row, args);
    BatchWriter.encode(words, commands);
  }

  /** Sends the call itself, which must name only this key. */
  void sendUnchanged() {
    Args args = x.args;
    isKnown &= features.knows(x.spec(), args);
    String title = x.spec().title();
    int space = title.indexOf(' ');
    commands.array(args.count() + (space < 0 ? 1 : 2));
    if (space >= 0) {
      commands.bulk(title.substring(0, space));
    }
    commands.bulk(title.substring(space + 1));
    for (int i = 0; i < args.count(); i++) {
      int prefix =
          i == keyIndex ? Database.prefixLength(args.array(), args.offset(i), args.length(i)) : 0;
      commands.bulk(args.array(), args.offset(i) + prefix, args.length(i) - prefix);
    }
  }

  /** The commands that were sent, or null if the followers do not know one of them. */
  @Nullable RespWriter commands() {
    return isKnown ? commands : null;
  }
}
