package io.pontoon.node.command.key;

import static io.pontoon.node.store.Keyspace.ABSENT;

import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Execution;

/** Keys as such: https://redis.io/docs/latest/commands/?group=generic. */
public final class KeyCommands {
  private KeyCommands() {}

  public static void bind(Binder binder) {
    binder.bind("del", KeyCommands::del);
    binder.bind("unlink", KeyCommands::del);
    binder.bind("exists", KeyCommands::exists);
    binder.bind("has", KeyCommands::exists);
    binder.bind("delete", KeyCommands::delete);
    binder.bind("touch", KeyCommands::touch);
    binder.bind("type", KeyCommands::type);
  }

  private static void del(Execution x) {
    x.reply.integer(remove(x));
  }

  private static void delete(Execution x) {
    remove(x);
    x.reply.ok();
  }

  private static int remove(Execution x) {
    int removed = 0;
    for (int i = 0; i < x.args.count(); i++) {
      long entry = x.find(i);
      if (entry == ABSENT) {
        x.changes.remove(i); // it may be there, expired
      } else {
        x.changes.remove(i, entry);
        removed++;
      }
    }
    return removed;
  }

  private static void exists(Execution x) {
    int there = 0;
    for (int i = 0; i < x.args.count(); i++) {
      there += x.find(i) == ABSENT ? 0 : 1;
    }
    x.reply.integer(there);
  }

  private static void touch(Execution x) {
    int there = 0;
    for (int i = 0; i < x.args.count(); i++) {
      there += x.use(i) == ABSENT ? 0 : 1;
    }
    x.reply.integer(there);
  }

  private static void type(Execution x) {
    long entry = x.find(0);
    x.reply.simple(entry == ABSENT ? "none" : DataTypes.of(x.keyspace, entry).name());
  }
}
