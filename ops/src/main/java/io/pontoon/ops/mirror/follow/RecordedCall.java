package io.pontoon.ops.mirror.follow;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.ring.Database;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.encoding.DamagedValueException;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.ops.transfer.key.Words;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A call on one large key, and the commands that a rule makes of it. */
@NullMarked
final class RecordedCall {
  /** The call's row, arguments, time and keyspace. A rule must only read them. */
  final Execution x;

  final FollowerFeatures features;

  /** Whether the call has reported a change of this key. */
  boolean isChanged;

  private final List<Integer> keyIndexes = new ArrayList<>(1);
  private final RespWriter commands = new RespWriter(128);
  private final long deadlineBefore;
  private CallRules.Rule rule = CallRules.GIVES_UP;
  private long entry;
  private int replyAt;
  private boolean isKnown = true;

  private RecordedCall(Execution x, int keyIndex, long entry, FollowerFeatures features) {
    this.x = x;
    this.entry = entry;
    this.features = features;
    this.deadlineBefore = x.keyspace.expiry().expireAt(entry);
    keyIndexes.add(keyIndex);
  }

  /** Lets the row's rule read the value before the call is executed. */
  static RecordedCall begin(Execution x, int keyIndex, long entry, FollowerFeatures features) {
    RecordedCall call = new RecordedCall(x, keyIndex, entry, features);
    try {
      call.rule = CallRules.begin(call);
    } catch (DamagedValueException damaged) {
      call.rule = CallRules.GIVES_UP; // BatchWriter reports the damage.
    }
    return call;
  }

  /** The commands that repeat the executed call, or null if the key must be sent whole. */
  @Nullable RespWriter end(int replyOffset, long entryAfter) {
    replyAt = replyOffset;
    entry = entryAfter;
    try {
      if (!rule.send()) {
        return null;
      }
    } catch (DamagedValueException damaged) {
      return null;
    }
    long deadline = x.keyspace.expiry().expireAt(entry);
    if (deadline != deadlineBefore && deadline == Keyspace.NO_EXPIRY) {
      send("PERSIST", key());
    } else if (deadline != deadlineBefore) {
      send("PEXPIREAT", key(), unix(deadline));
    }
    return isKnown ? commands : null;
  }

  /** The row's name, in lower case. */
  String name() {
    return x.spec().name();
  }

  /** The array that holds the reply, in the protocol that the call's client has chosen. */
  byte[] reply() {
    return x.reply.array();
  }

  int replyAt() {
    return replyAt;
  }

  /** The indexes of all arguments that name the key. */
  List<Integer> keyIndexes() {
    return keyIndexes;
  }

  int keyIndex() {
    return keyIndexes.getFirst();
  }

  /** The key as followers name it, without its database. */
  byte[] key() {
    return BatchWriter.withoutDatabase(x.args.bytes(keyIndex()));
  }

  /** The key's entry at present, which is before or after the call. */
  long entry() {
    return entry;
  }

  boolean holds(ValueType type) {
    return x.keyspace.type(entry) == type;
  }

  /** The index of the first argument from {@code from} on that is this keyword, or their number. */
  int find(String keyword, int from) {
    int at = from;
    while (at < x.args.count() && !x.args.is(at, keyword)) {
      at++;
    }
    return at;
  }

  long unix(long logTime) {
    return BatchWriter.unix(logTime, x.unixAhead());
  }

  /** Sends a command that names no other key, and has only options that Redis 7.0 knows. */
  void send(Object... words) {
    sendWords(Words.of(words));
  }

  /** Like {@link #send}, for a command that {@link Words#of} has begun. */
  void sendWords(List<byte[]> words) {
    byte[] name = words.getFirst();
    CommandSpec row = CommandTable.standard().find(name, 0, name.length);
    isKnown &= row != null && features.admits(row);
    BatchWriter.encode(words, commands);
  }

  /** Sends the call itself, which must name only this key. */
  void sendUnchanged() {
    Args args = x.args;
    isKnown &= features.admits(x.spec(), args);
    String title = x.spec().title();
    int space = title.indexOf(' '); // A subcommand's name is its first argument.
    commands.array(1 + args.count());
    commands.bulk(space < 0 ? title : title.substring(0, space));
    for (int i = 0; i < args.count(); i++) {
      int prefix =
          i == keyIndex() ? Database.prefixLength(args.array(), args.offset(i), args.length(i)) : 0;
      commands.bulk(args.array(), args.offset(i) + prefix, args.length(i) - prefix);
    }
  }
}
