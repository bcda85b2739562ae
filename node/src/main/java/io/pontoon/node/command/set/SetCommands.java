package io.pontoon.node.command.set;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.index.ValueType.SET;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.collection.CollectionScan;
import io.pontoon.node.command.collection.RandomElements;
import io.pontoon.node.store.Sets;
import java.util.function.BooleanSupplier;

/** Single sets: https://redis.io/docs/latest/commands/?group=set. */
public final class SetCommands {
  private SetCommands() {}

  public static void bind(Binder binder) {
    binder.bind("sadd", SetCommands::add);
    binder.bind("srem", SetCommands::rem);
    binder.bind("smembers", SetCommands::members);
    binder.bind("sismember", SetCommands::isMember);
    binder.bind("smismember", SetCommands::mIsMember);
    binder.bind("scard", SetCommands::card);
    binder.bind("smove", SetCommands::move);
    binder.bind("spop", SetCommands::pop);
    binder.bind("srandmember", SetCommands::randMember);
    binder.bind("sscan", SetCommands::scan);
  }

  private static boolean find(Execution x, long set, int member) {
    Args args = x.args;
    return set != ABSENT
        && x.keyspace.sets().find(set, args.array(), args.offset(member), args.length(member));
  }

  /** Adds to the set that argument {@code key} names, which is made if need be. */
  private static long add(Execution x, int key, long set, int member) {
    Args args = x.args;
    Sets sets = x.keyspace.sets();
    long there =
        set == ABSENT
            ? sets.create(args.array(), args.offset(key), args.length(key), args.count() - member)
            : set;
    return sets.add(there, args.array(), args.offset(member), args.length(member), x.seed + member);
  }

  private static void add(Execution x) {
    long set = x.use(0, SET);
    if (set == WRONG_TYPE) {
      return;
    }
    int added = 0;
    for (int i = 1; i < x.args.count(); i++) {
      set = add(x, 0, set, i);
      added += x.keyspace.sets().found() ? 0 : 1;
    }
    if (added > 0) {
      x.changes.changed(0);
    }
    x.reply.integer(added);
  }

  private static void rem(Execution x) {
    long set = x.use(0, SET);
    if (set == WRONG_TYPE) {
      return;
    }
    Args args = x.args;
    Sets sets = x.keyspace.sets();
    int removed = 0;
    for (int i = 1; i < args.count() && set != ABSENT; i++) {
      set = sets.remove(set, args.array(), args.offset(i), args.length(i));
      removed += sets.found() ? 1 : 0;
    }
    if (removed > 0) {
      x.changes.changed(0);
    }
    x.reply.integer(removed);
  }

  private static void members(Execution x) {
    long set = x.use(0, SET);
    if (set != WRONG_TYPE) {
      all(x, set);
    }
  }

  private static boolean all(Execution x, long set) {
    boolean[] fits = {true};
    x.reply.set(set == ABSENT ? 0 : (int) x.keyspace.sets().size(set));
    if (set != ABSENT) {
      x.keyspace.sets().visit(set, member -> fits[0] = x.result.member(member));
    }
    return fits[0];
  }

  private static void isMember(Execution x) {
    long set = x.use(0, SET);
    if (set != WRONG_TYPE) {
      x.reply.integer(find(x, set, 1) ? 1 : 0);
    }
  }

  private static void mIsMember(Execution x) {
    long set = x.use(0, SET);
    if (set == WRONG_TYPE) {
      return;
    }
    x.reply.array(x.args.count() - 1);
    for (int i = 1; i < x.args.count(); i++) {
      x.reply.integer(find(x, set, i) ? 1 : 0);
    }
  }

  private static void card(Execution x) {
    long set = x.use(0, SET);
    if (set != WRONG_TYPE) {
      x.reply.integer(set == ABSENT ? 0 : x.keyspace.sets().size(set));
    }
  }

  private static void move(Execution x) {
    long from = x.use(0, SET);
    if (from == WRONG_TYPE) {
      return;
    }
    if (from == ABSENT) {
      x.reply.integer(0);
      return;
    }
    if (x.use(1, SET) == WRONG_TYPE) {
      return;
    }
    boolean there = find(x, from, 2);
    if (there && !x.parser.sameArgument(0, 1)) {
      Args args = x.args;
      if (x.settings().followsVersion10()) {
        find(x, x.find(1), 2); // A damaged destination fails before the source loses the member.
      }
      x.keyspace.sets().remove(from, args.array(), args.offset(2), args.length(2));
      x.changes.changed(0);
      add(x, 1, x.find(1), 2);
      if (!x.keyspace.sets().found()) {
        x.changes.changed(1);
        x.changes.event("sadd", 1);
      }
    }
    x.reply.integer(there ? 1 : 0);
  }

  private static void pop(Execution x) {
    Args args = x.args;
    if (args.count() > 2) {
      x.reply.error(Errors.SYNTAX);
      return;
    }
    boolean several = args.count() == 2;
    if (several && !x.parser.isInteger(1, 0, "ERR value is out of range, must be positive")) {
      return;
    }
    long count = several ? x.parser.number : 1;
    long set = x.use(0, SET);
    if (set == WRONG_TYPE) {
      return;
    }
    if (set == ABSENT && !several) {
      x.reply.nil();
    } else if (set == ABSENT || count == 0) {
      x.reply.set(0);
    } else if (several && count >= x.keyspace.sets().size(set)) {
      if (all(x, set)) {
        x.changes.remove(0, set);
      }
    } else {
      take(x, set, count, several);
    }
  }

  /** Writes so many members, and removes them. */
  private static void take(Execution x, long set, long count, boolean asSet) {
    Sets sets = x.keyspace.sets();
    x.scratch.forgetFound();
    if (asSet) {
      x.reply.set((int) count);
      RandomElements.choose(
          members(sets, set), sets.size(set), count, x.seed, () -> write(x, sets));
    } else {
      sets.pick(set, x.seed);
      write(x, sets);
    }
    if (x.scratch.foundCount() < count) {
      return; // the error is the reply, and nothing is done
    }
    long rest = set;
    for (int i = 0; i < count; i++) {
      long written = x.scratch.found(i);
      rest = sets.remove(rest, x.reply.array(), (int) (written >>> 32), (int) written);
    }
    x.changes.changed(0);
  }

  /** Writes a member and notes where it stands in the reply. */
  private static boolean write(Execution x, Sets member) {
    int length = member.length();
    if (!x.result.member(member)) {
      return false;
    }
    x.scratch.addFound((long) (x.reply.length() - 2 - length) << 32 | length);
    return true;
  }

  private static RandomElements.Collection members(Sets sets, long set) {
    return new RandomElements.Collection() {
      @Override
      public void pick(long random) {
        sets.pick(set, random);
      }

      @Override
      public byte[] name() {
        byte[] name = new byte[sets.length()];
        sets.read(name, 0);
        return name;
      }

      @Override
      public void visit(BooleanSupplier visitor) {
        sets.visit(set, member -> visitor.getAsBoolean());
      }
    };
  }

  private static void randMember(Execution x) {
    Args args = x.args;
    if (args.count() > 2) {
      x.reply.error(Errors.SYNTAX);
      return;
    }
    boolean several = args.count() == 2;
    if (several && !x.parser.integer(1)) {
      return;
    }
    if (several && x.parser.number == Long.MIN_VALUE) {
      x.reply.error(Errors.LONG_RANGE);
      return;
    }
    long count = x.parser.number;
    long set = x.use(0, SET);
    if (set == WRONG_TYPE) {
      return;
    }
    if (several) {
      randMembers(x, set, count);
    } else if (set == ABSENT) {
      x.reply.nil();
    } else {
      x.keyspace.sets().pick(set, x.seed);
      x.result.member(x.keyspace.sets());
    }
  }

  private static void randMembers(Execution x, long set, long count) {
    Sets sets = x.keyspace.sets();
    long size = set == ABSENT || count == 0 ? 0 : sets.size(set);
    long wanted = size == 0 ? 0 : count < 0 ? -count : Math.min(count, size);
    if (!x.result.fitsElements(wanted)) {
      return;
    }
    x.reply.array((int) wanted);
    if (count < 0) {
      boolean more = true;
      for (long i = 0; i < wanted && more; i++) {
        sets.pick(set, x.random(i));
        more = x.result.member(sets);
      }
    } else if (wanted > 0) {
      RandomElements.choose(members(sets, set), size, wanted, x.seed, () -> x.result.member(sets));
    }
  }

  private static void scan(Execution x) {
    Sets sets = x.keyspace.sets();
    CollectionScan.run(
        x,
        SET,
        (scan, set, cursor, count) ->
            sets.scan(
                set,
                cursor,
                count,
                member ->
                    scan.hasFailed()
                        || !matches(x, scan, member)
                        || scan.wrote(1, x.result.member(member))));
  }

  private static boolean matches(Execution x, CollectionScan scan, Sets member) {
    if (!scan.hasPattern()) {
      return true;
    }
    byte[] name = x.scratch.bytes(member.length());
    member.read(name, 0);
    return scan.matches(name, member.length());
  }
}
