package io.pontoon.node.command.string;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.index.ValueType.STRING;

import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Deadlines;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;

/** Strings as a whole: https://redis.io/docs/latest/commands/?group=string. */
public final class StringCommands {
  private StringCommands() {}

  public static void bind(Binder binder) {
    binder.bind("get", StringCommands::get);
    binder.bind("set", SetCommand::set);
    binder.bind("setnx", StringCommands::setNx);
    binder.bind("setex", x -> setFor(x, 1000));
    binder.bind("psetex", x -> setFor(x, 1));
    binder.bind("getset", StringCommands::getSet);
    binder.bind("getdel", StringCommands::getDel);
    binder.bind("getex", SetCommand::getEx);
    binder.bind("mget", StringCommands::mGet);
    binder.bind("mset", StringCommands::mSet);
    binder.bind("msetnx", StringCommands::mSetNx);
    binder.bind("msetex", SetCommand::mSetEx);
    binder.bind("strlen", StringCommands::strLen);
    ValueCondition.bind(binder);
  }

  private static void get(Execution x) {
    x.result.value(x.use(0, STRING));
  }

  private static void setNx(Execution x) {
    if (x.use(0) != ABSENT) {
      x.reply.integer(0);
      return;
    }
    x.changes.put(0, 1, x.settings().defaultExpireAt(x.now));
    x.reply.integer(1);
  }

  private static void setFor(Execution x, int unit) {
    if (!x.parser.integer(1)) {
      return;
    }
    long expireAt = Deadlines.positive(x.parser.number, unit, x.now);
    if (expireAt == Deadlines.INVALID) {
      x.reply.error(Errors.expireTime(x));
      return;
    }
    x.changes.put(0, 2, expireAt);
    x.reply.ok();
  }

  private static void getSet(Execution x) {
    if (x.result.value(x.find(0, STRING))) {
      x.changes.put(0, 1, x.settings().defaultExpireAt(x.now));
    }
  }

  private static void getDel(Execution x) {
    long entry = x.find(0, STRING);
    if (x.result.value(entry) && entry != ABSENT) {
      x.changes.remove(0, entry);
    }
  }

  private static void mGet(Execution x) {
    int count = x.args.count();
    x.reply.array(count);
    for (int i = 0; i < count; i++) {
      long entry = x.use(i);
      boolean isString = entry != ABSENT && x.keyspace.type(entry) == STRING;
      if (!x.result.fits(0) || !x.result.value(isString ? entry : ABSENT)) {
        return;
      }
    }
  }

  private static void mSet(Execution x) {
    if (hasOddWord(x)) {
      return;
    }
    putAll(x);
    x.reply.ok();
  }

  private static void mSetNx(Execution x) {
    if (hasOddWord(x)) {
      return;
    }
    for (int i = 0; i < x.args.count(); i += 2) {
      if (x.use(i) != ABSENT) {
        x.reply.integer(0);
        return;
      }
    }
    putAll(x);
    x.reply.integer(1);
  }

  private static boolean hasOddWord(Execution x) {
    boolean odd = x.args.count() % 2 != 0;
    if (odd) {
      x.reply.error(io.pontoon.common.command.CommandErrors.wrongArity(x.spec()));
    }
    return odd;
  }

  private static void putAll(Execution x) {
    for (int i = 0; i < x.args.count(); i += 2) {
      x.changes.put(i, i + 1, x.settings().defaultExpireAt(x.now));
    }
  }

  private static void strLen(Execution x) {
    long entry = x.use(0, STRING);
    if (entry != WRONG_TYPE) {
      x.reply.integer(entry == ABSENT ? 0 : x.keyspace.valueLength(entry));
    }
  }
}
