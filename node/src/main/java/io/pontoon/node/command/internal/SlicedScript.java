package io.pontoon.node.command.internal;

import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.Publications;
import io.pontoon.common.command.ScriptRequest;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.ScriptRefusal;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.transaction.Transactions;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A long script that runs in an {@link OpenTransaction}, in slices. Each part of the transaction
 * runs one slice, which has its own budget of steps. The first part holds the script and the others
 * are empty. The script locks each key on first use.
 *
 * <p>A part's reply is an array of one string: the script's reply, or a {@link ScriptRefusal}.
 * After {@code TOO_LONG} and {@code LOCKED} the next part continues the script.
 */
@NullMarked
final class SlicedScript {
  private static final long MESSAGE_BYTES_MAX = 16 << 20;
  private static final int EXPIRED_FIELDS_MAX = 1024;

  private final Transactions.Id id;
  private final Publications deferred = new Publications();

  /** The running script; null before the first slice and after the last. */
  private @Nullable AppliedScript script;

  private long messageBytes;

  /** The time that the script's commands see. As in Redis, no key expires while a script runs. */
  private long time;

  /**
   * Whether no key expires for the script while it runs. This is true from cluster version 7. In
   * earlier versions, a key could expire until the script first used it.
   */
  private boolean holdsExpiringKeys;

  SlicedScript(Transactions.Id id) {
    this.id = id;
  }

  /** Runs the script's next slice, for the transaction part that {@code x} executes. */
  void run(Execution x, CompoundCommand compound, ScriptCommands scripts) {
    int begin = x.reply.length();
    ScriptScope scope = new ScriptScope(x, this);
    ScriptRefusal refusal = slice(x, scope, compound, scripts);
    if (refusal != ScriptRefusal.TOO_LONG && refusal != ScriptRefusal.LOCKED) {
      script = null;
    }
    refusal =
        scope.endSlice(messageBytes > MESSAGE_BYTES_MAX ? ScriptRefusal.OVER_BUDGET : refusal);
    String failure = scope.failure();
    if (failure != null) {
      x.result.fail(failure); // The router then aborts the transaction.
      return;
    }
    byte[] reply =
        refusal != null
            ? scope.reply(refusal)
            : Arrays.copyOfRange(x.reply.array(), begin, x.reply.length());
    x.result.discard();
    x.reply.array(1);
    x.reply.bulk(reply);
  }

  private @Nullable ScriptRefusal slice(
      Execution x, ScriptScope scope, CompoundCommand compound, ScriptCommands scripts) {
    Execution each = x.nested();
    int first = compound.firstCommand(x.args);
    if (first == x.args.count()) {
      each.beginWithin(x, x.spec(), 0);
      return script == null ? ScriptRefusal.NOT_LOCAL : script.resume(each, scope);
    }
    int at = x.args.offset(first);
    CommandCodec.readArgs(x.args.array(), at, at + x.args.length(first), each.args);
    each.database(CommandCodec.flags(x.args.array(), at) >>> CommandCodec.DATABASE_SHIFT);
    each.beginWithin(x, compound.command(x.args, first), 0);
    time = x.now;
    holdsExpiringKeys = ScriptRequest.has(each.args, ScriptRequest.VERSION_7);
    if (holdsExpiringKeys) {
      Keyspace keyspace = x.keyspace;
      x.transactions
          .locks()
          .imply((key, offset, length, now) -> hasExpired(keyspace, key, offset, length, now));
    }
    return scripts.run(each, scope);
  }

  /**
   * Whether a key, or one of its fields, has expired since the script began. The script still sees
   * such a key as alive. So other commands must wait for the script before they treat the key as
   * expired.
   */
  private boolean hasExpired(Keyspace keyspace, byte[] key, int offset, int length, long now) {
    if (keyspace.expiry().nextExpiryHint() >= now) {
      return false;
    }
    long entry = keyspace.find(key, offset, length, Long.MIN_VALUE);
    long due = entry == Keyspace.ABSENT ? Keyspace.NO_EXPIRY : keyspace.expiry().dueAt(entry);
    return due != Keyspace.NO_EXPIRY
        && due < now
        && (due >= time || keyspace.expiry().hasFieldsThatExpire(entry));
  }

  /** Called when the script, which the transaction's first part holds, has been loaded. */
  void started(AppliedScript loaded) {
    script = loaded;
  }

  boolean isRunning() {
    return script != null;
  }

  long time() {
    return time;
  }

  /** The messages that the router must publish. */
  Publications deferred() {
    return deferred;
  }

  void published(int bytes) {
    messageBytes += bytes;
  }

  /** Locks a key of this group; returns false if another transaction holds it. */
  boolean lock(Execution x, byte[] key, int offset, int length) {
    Transactions.Part part = Objects.requireNonNull(x.transactions.part(id));
    if (part.keys().isEverything()) {
      return true;
    }
    if (holdsExpiringKeys) {
      return x.transactions.lock(part, key, offset, length);
    }
    if (x.now > time && x.keyspace.expiry().nextExpiryHint() < x.now) {
      // The key was not locked until now, so other commands may have seen it as expired. Remove it,
      // or the script would see it as alive again.
      x.changes.removeExpired(key, offset, length, EXPIRED_FIELDS_MAX);
    }
    boolean isLocked = x.transactions.lock(part, key, offset, length);
    if (part.keys().isEverything()) {
      time = x.now; // so that expired keys stay expired
    }
    return isLocked;
  }
}
