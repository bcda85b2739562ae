package io.pontoon.node.command.set;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.index.ValueType.SET;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.GrowthLimit;
import io.pontoon.node.command.collection.Exclusion;
import io.pontoon.node.store.Sets;
import java.util.Arrays;
import java.util.stream.LongStream;

/**
 * What several sets have in common, together, or not: SINTER, SUNION, SDIFF and their like. Each
 * member of one set is looked for in others; one of a union in the result, since there may be
 * thousands of sets.
 */
public final class SetAlgebra {
  private enum Kind {
    INTERSECTION,
    UNION,
    DIFFERENCE
  }

  /** Is shown members of the result one by one; false ends it. */
  @FunctionalInterface
  private interface Visitor {
    boolean visit(byte[] member, int length);
  }

  private final Execution x;
  private final Kind kind;
  private final long[] sets;

  /** Of an intersection: one of the sets is not there. */
  private final boolean isEmpty;

  private final boolean isSound;

  /** Of a difference; null where each set is asked for each member. */
  private Exclusion exclusion;

  /** Whether there was too much to look at: the error is the reply. */
  private boolean isTooMuch;

  /** The keys are the arguments from {@code first} on to one before {@code end}. */
  private SetAlgebra(Execution x, Kind kind, int first, int end) {
    this.x = x;
    this.kind = kind;
    long[] named = new long[end - first];
    boolean sound = true;
    boolean missing = false;
    for (int i = 0; i < named.length && sound; i++) {
      named[i] = x.use(first + i, SET);
      sound = named[i] != WRONG_TYPE;
      missing |= named[i] == ABSENT;
    }
    sets = once(named);
    isSound = sound;
    isEmpty = missing && kind == Kind.INTERSECTION;
    if (kind == Kind.INTERSECTION && sound && !missing) {
      smallestFirst();
    }
  }

  /** The sets without those that are named again, so that nothing is looked for twice. */
  private static long[] once(long[] named) {
    LongStream others = Arrays.stream(named).skip(1).distinct();
    return LongStream.concat(LongStream.of(named[0]), others).toArray();
  }

  public static void bind(Binder binder) {
    binder.bind("sinter", x -> reply(x, Kind.INTERSECTION));
    binder.bind("sunion", x -> reply(x, Kind.UNION));
    binder.bind("sdiff", x -> reply(x, Kind.DIFFERENCE));
    binder.bind("sinterstore", x -> store(x, Kind.INTERSECTION));
    binder.bind("sunionstore", x -> store(x, Kind.UNION));
    binder.bind("sdiffstore", x -> store(x, Kind.DIFFERENCE));
    binder.bind("sintercard", SetAlgebra::interCard);
  }

  private void smallestFirst() {
    int smallest = 0;
    for (int i = 1; i < sets.length; i++) {
      if (x.keyspace.sets().size(sets[i]) < x.keyspace.sets().size(sets[smallest])) {
        smallest = i;
      }
    }
    long first = sets[smallest];
    sets[smallest] = sets[0];
    sets[0] = first;
  }

  /**
   * Shows the result; of a union a member as often as there are sets that have it. False when the
   * error is the reply.
   */
  private boolean visit(Visitor visitor) {
    if (kind == Kind.DIFFERENCE) {
      exclude();
    }
    int visited = isEmpty ? 0 : kind == Kind.UNION ? sets.length : 1;
    boolean more = true;
    for (int i = 0; i < visited && more && !isTooMuch; i++) {
      more =
          visitSet(
              sets[i],
              (name, length) -> !belongs(name, length) ? !isTooMuch : visitor.visit(name, length));
    }
    return !isTooMuch;
  }

  /** Returns whether the visitor wanted more to the end. */
  private boolean visitSet(long set, Visitor visitor) {
    boolean[] more = {true};
    if (set != ABSENT) {
      x.keyspace
          .sets()
          .visit(
              set,
              member -> {
                int length = member.length();
                byte[] name = x.scratch.bytes(length);
                member.read(name, 0);
                more[0] = mayLook() && visitor.visit(name, length);
                return more[0];
              });
    }
    return more[0];
  }

  private boolean mayLook() {
    isTooMuch = isTooMuch || !x.mayLookAt(1);
    return !isTooMuch;
  }

  private void exclude() {
    long others = 0;
    for (int i = 1; i < sets.length; i++) {
      others += size(sets[i]);
    }
    if (!Exclusion.pays(size(sets[0]), sets.length - 1, others)) {
      return;
    }
    Exclusion members = new Exclusion(x.limits.transientMax());
    boolean fits = true;
    for (int i = 1; i < sets.length && fits && !isTooMuch; i++) {
      fits =
          visitSet(
              sets[i],
              (name, length) ->
                  !x.keyspace.sets().find(sets[0], name, 0, length) || members.add(name, length));
    }
    exclusion = fits ? members : null;
  }

  private long size(long set) {
    return set == ABSENT ? 0 : x.keyspace.sets().size(set);
  }

  /** Whether a member of the first set belongs to the result; all members do to a union. */
  private boolean belongs(byte[] member, int length) {
    if (exclusion != null) {
      return !exclusion.has(member, length);
    }
    boolean wanted = kind == Kind.INTERSECTION;
    for (int i = 1; i < sets.length && kind != Kind.UNION; i++) {
      boolean there = sets[i] != ABSENT && x.keyspace.sets().find(sets[i], member, 0, length);
      if (there != wanted || !mayLook()) {
        return false;
      }
    }
    return true;
  }

  private static void reply(Execution x, Kind kind) {
    SetAlgebra algebra = new SetAlgebra(x, kind, 0, x.args.count());
    if (!algebra.isSound) {
      return;
    }
    int begin = x.reply.length();
    int[] members = {0};
    BulkIndex shown = kind == Kind.UNION ? new BulkIndex(x.keyspace, x.reply) : null;
    boolean isWhole =
        algebra.visit((member, length) -> {
          if (!x.result.fits(length)) {
            members[0] = -1;
            return false;
          }
          if (shown != null && !shown.add(member, length)) {
            return true;
          }
          x.reply.bulk(member, 0, length);
          members[0]++;
          return true;
        });
    if (isWhole && members[0] >= 0) {
      int end = x.reply.length();
      x.reply.set(members[0]);
      x.reply.bringForward(end, begin);
    }
  }

  private static void store(Execution x, Kind kind) {
    SetAlgebra algebra = new SetAlgebra(x, kind, 1, x.args.count());
    if (!algebra.isSound) {
      return;
    }
    Args args = x.args;
    Sets sets = x.keyspace.sets();
    GrowthLimit limit = x.settings().growth();
    long[] draft = {ABSENT};
    boolean isWhole =
        algebra.visit((member, length) -> {
          if (draft[0] == ABSENT) {
            draft[0] = sets.draft(args.array(), args.offset(0), args.length(0), x.seed);
          }
          draft[0] = sets.add(draft[0], member, 0, length, x.seed);
          return limit.mayAdd(x, 0);
        });
    if (!isWhole || limit.excess() != null) {
      if (draft[0] != ABSENT) {
        x.keyspace.discard(draft[0], SET);
      }
      return;
    }
    if (draft[0] == ABSENT) {
      x.changes.remove(0);
      x.reply.integer(0);
      return;
    }
    long size = sets.size(draft[0]);
    x.keyspace.give(draft[0], SET, args.array(), args.offset(0), args.length(0));
    x.changes.changed(0);
    x.reply.integer(size);
  }

  /** SINTERCARD numkeys key [key …] [LIMIT limit]. */
  private static void interCard(Execution x) {
    Args args = x.args;
    if (!x.parser.isInteger(0, 1, "ERR numkeys should be greater than 0")) {
      return;
    }
    if (x.parser.number > args.count() - 1) {
      x.reply.error("ERR Number of keys can't be greater than number of args");
      return;
    }
    int end = 1 + (int) x.parser.number;
    long limit = 0;
    for (int i = end; i < args.count(); i += 2) {
      if (i + 1 == args.count() || !args.is(i, "LIMIT")) {
        x.reply.error(Errors.SYNTAX);
        return;
      }
      if (!x.parser.isInteger(i + 1, 0, "ERR LIMIT can't be negative")) {
        return;
      }
      limit = x.parser.number;
    }
    SetAlgebra algebra = new SetAlgebra(x, Kind.INTERSECTION, 1, end);
    if (algebra.isSound) {
      long most = limit == 0 ? Long.MAX_VALUE : limit;
      long[] members = {0};
      if (algebra.visit((member, length) -> ++members[0] < most)) {
        x.reply.integer(members[0]);
      }
    }
  }
}
