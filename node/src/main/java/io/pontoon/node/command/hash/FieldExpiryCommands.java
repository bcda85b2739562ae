package io.pontoon.node.command.hash;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.Keyspace.NO_EXPIRY;
import static io.pontoon.node.store.index.ValueType.HASH;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.Hashes;

/**
 * When fields of hashes expire: HEXPIRE, HTTL, HPERSIST and their like, and HGETEX, HSETEX and
 * HGETDEL. For each field there is an answer of its own. As for keys the time is the log's.
 */
public final class FieldExpiryCommands {
  // What HEXPIRE and its like answer for a field.
  private static final int NO_FIELD = -2;
  private static final int NOT_MET = 0;
  private static final int SET = 1;
  private static final int REMOVED = 2;

  private static final int NEVER = -1;

  /** A string's head in a reply is not longer. */
  private static final int BULK_HEAD = 16;

  private FieldExpiryCommands() {}

  public static void bind(Binder binder) {
    binder.bind("hexpire", x -> expire(x, 1000, true));
    binder.bind("hpexpire", x -> expire(x, 1, true));
    binder.bind("hexpireat", x -> expire(x, 1000, false));
    binder.bind("hpexpireat", x -> expire(x, 1, false));
    binder.bind("httl", x -> when(x, x.now, 1000));
    binder.bind("hpttl", x -> when(x, x.now, 1));
    binder.bind("hexpiretime", x -> when(x, x.unixBegan(), 1000));
    binder.bind("hpexpiretime", x -> when(x, x.unixBegan(), 1));
    binder.bind("hpersist", FieldExpiryCommands::persist);
    binder.bind("hgetex", FieldExpiryCommands::getEx);
    binder.bind("hsetex", FieldExpiryCommands::setEx);
    binder.bind("hgetdel", FieldExpiryCommands::getDel);
  }

  private static void event(Execution x, String name, int field) {
    x.changes.event(name, 0);
    x.changes.field(name, field);
  }

  private static long remove(Execution x, long hash, int field) {
    Args args = x.args;
    x.changes.changed(0);
    event(x, "hdel", field);
    return x.keyspace.hashes().remove(hash, args.array(), args.offset(field), args.length(field));
  }

  /** Changes when the field that was found expires; a time that has passed removes it. */
  private static long expire(Execution x, long hash, int field, long expireAt) {
    if (isOver(x, expireAt)) {
      return remove(x, hash, field);
    }
    x.changes.changed(0);
    Args args = x.args;
    event(x, expireAt == NO_EXPIRY ? "hpersist" : "hexpire", field);
    int offset = args.offset(field);
    return x.keyspace
        .hashes()
        .expire(hash, args.array(), offset, args.length(field), expireAt, x.seed + field);
  }

  private static boolean isOver(Execution x, long expireAt) {
    return x.keyspace.expiry().hasPassed(expireAt, x.now);
  }

  private static void expire(Execution x, int unit, boolean span) {
    long hash = x.use(0, HASH);
    FieldOptions options = new FieldOptions(x);
    if (hash == WRONG_TYPE || !options.readTime(1, unit, span) || !options.readConditions()) {
      return;
    }
    x.reply.array(options.fields());
    for (int i = 0; i < options.fields(); i++) {
      int field = options.field(i);
      if (!HashCommands.find(x, hash, field)) {
        x.reply.integer(NO_FIELD);
      } else if (!options.mayChange(x.keyspace.hashes().expireAt())) {
        x.reply.integer(NOT_MET);
      } else {
        hash = expire(x, hash, field, options.expireAt());
        x.reply.integer(isOver(x, options.expireAt()) ? REMOVED : SET);
      }
    }
  }

  private static void when(Execution x, long from, int unit) {
    long hash = x.use(0, HASH);
    FieldOptions options = new FieldOptions(x);
    if (hash == WRONG_TYPE || !options.readFieldsAlone()) {
      return;
    }
    x.reply.array(options.fields());
    for (int i = 0; i < options.fields(); i++) {
      if (!HashCommands.find(x, hash, options.field(i))) {
        x.reply.integer(NO_FIELD);
        continue;
      }
      long expireAt = x.keyspace.hashes().expireAt();
      // Rounded up, as Redis does here; TTL goes to the nearest.
      long span = Math.max(0, expireAt - from); // overdue while expiry is paused
      x.reply.integer(expireAt == NO_EXPIRY ? NEVER : (span + unit - 1) / unit);
    }
  }

  private static void persist(Execution x) {
    long hash = x.use(0, HASH);
    FieldOptions options = new FieldOptions(x);
    if (hash == WRONG_TYPE || !options.readFieldsAlone()) {
      return;
    }
    x.reply.array(options.fields());
    for (int i = 0; i < options.fields(); i++) {
      int field = options.field(i);
      if (!HashCommands.find(x, hash, field)) {
        x.reply.integer(NO_FIELD);
      } else if (x.keyspace.hashes().expireAt() == NO_EXPIRY) {
        x.reply.integer(NEVER);
      } else {
        hash = expire(x, hash, field, NO_EXPIRY);
        x.reply.integer(SET);
      }
    }
  }

  private static void getEx(Execution x) {
    long hash = x.use(0, HASH);
    FieldOptions options = new FieldOptions(x);
    if (hash == WRONG_TYPE || !options.readGetEx() || !valuesFit(x, hash, options)) {
      return;
    }
    Hashes hashes = x.keyspace.hashes();
    x.reply.array(options.fields());
    for (int i = 0; i < options.fields(); i++) {
      int field = options.field(i);
      if (!HashCommands.find(x, hash, field)) {
        x.reply.nil();
        continue;
      }
      x.result.value(hashes);
      if (options.changesExpiry() && hashes.expireAt() != options.expireAt()) {
        hash = expire(x, hash, field, options.expireAt());
      }
    }
  }

  /** Whether the reply will fit, before anything is changed; if not, the error is the reply. */
  private static boolean valuesFit(Execution x, long hash, FieldOptions options) {
    long bytes = 0;
    for (int i = 0; i < options.fields(); i++) {
      boolean found = HashCommands.find(x, hash, options.field(i));
      bytes += BULK_HEAD + (found ? x.keyspace.hashes().valueLength() : 0);
    }
    return x.result.fits(bytes);
  }

  private static void getDel(Execution x) {
    long hash = x.use(0, HASH);
    FieldOptions options = new FieldOptions(x);
    if (hash == WRONG_TYPE || !options.readFieldsAlone() || !valuesFit(x, hash, options)) {
      return;
    }
    Hashes hashes = x.keyspace.hashes();
    x.reply.array(options.fields());
    for (int i = 0; i < options.fields(); i++) {
      int field = options.field(i);
      if (HashCommands.find(x, hash, field)) {
        x.result.value(hashes);
        hash = remove(x, hash, field);
      } else {
        x.reply.nil();
      }
    }
  }

  private static void setEx(Execution x) {
    FieldOptions options = new FieldOptions(x);
    if (!options.readSetEx()) {
      return;
    }
    long hash = x.use(0, HASH);
    if (hash == WRONG_TYPE) {
      return;
    }
    for (int i = 0; i < options.fields(); i++) {
      if (!options.maySetKey(hash != ABSENT)
          || !options.maySet(HashCommands.find(x, hash, options.field(i)))) {
        x.reply.integer(0);
        return;
      }
    }
    Hashes hashes = x.keyspace.hashes();
    for (int i = 0; i < options.fields(); i++) {
      int field = options.field(i);
      if (isOver(x, options.expireAt())) {
        x.changes.field("hset", field);
        if (HashCommands.find(x, hash, field)) {
          hash = remove(x, hash, field);
        } else if (x.settings().repliesAsRedis8()) { // Redis sets the field, and then removes it.
          x.changes.changed(0);
          event(x, "hdel", field);
        }
        continue;
      }
      if (options.expireAt() != NO_EXPIRY) {
        event(x, "hexpire", field);
      }
      boolean keeps = options.keepsExpiry() && HashCommands.find(x, hash, field);
      hash = HashCommands.put(x, hash, field, keeps ? hashes.expireAt() : options.expireAt());
    }
    x.reply.integer(1);
  }
}
