package io.pontoon.node.command.zset;

import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.index.ValueType.SET;
import static io.pontoon.node.store.index.ValueType.SORTED_SET;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Doubles;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Work;
import io.pontoon.node.command.collection.Exclusion;
import io.pontoon.node.store.Sets;
import io.pontoon.node.store.SortedSets;
import io.pontoon.node.store.encoding.MemberScores;
import io.pontoon.node.store.index.ValueType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/**
 * What several sets, sorted or not, have in common, together, or not, and with which scores:
 * ZUNION, ZINTER, ZDIFF and their like. Each member of one set is looked for in others.
 */
public final class SortedSetAlgebra {
  private enum Kind {
    INTERSECTION,
    UNION,
    DIFFERENCE
  }

  private enum Aggregate {
    SUM,
    MIN,
    MAX,
    /** The sum of the weights of the sets that have the member; scores are ignored. */
    COUNT
  }

  /** Is shown members of the result one by one; false ends it. */
  @FunctionalInterface
  private interface Visitor {
    boolean visit(double score, byte[] member, int length);
  }

  /** To add up so many scores is as much work as to look for a member. */
  private static final int AS_ONE = 32;

  /** One of the sets, {@link io.pontoon.node.store.Keyspace#ABSENT} when it is not there. */
  private final class Source {
    final long entry;
    final boolean isSorted;

    /** The first source that is the same set, which need not be looked through again; or null. */
    Source same;

    double weight = 1;

    /** Whether it has the member that was sought last. */
    private boolean found;

    /** Of the member found last; 1 in a set that is not sorted. */
    double score;

    Source(long entry) {
      this.entry = entry;
      this.isSorted = entry != ABSENT && x.keyspace.type(entry) == SORTED_SET;
    }

    long size() {
      return entry == ABSENT
          ? 0
          : isSorted ? x.keyspace.sortedSets().size(entry) : x.keyspace.sets().size(entry);
    }

    boolean find(byte[] member, int length) {
      if (same != null) {
        found = same.found;
        score = same.score;
        return found;
      }
      SortedSets sorted = x.keyspace.sortedSets();
      found =
          entry != ABSENT
              && mayLook(1)
              && (isSorted
                  ? sorted.find(entry, member, 0, length)
                  : x.keyspace.sets().find(entry, member, 0, length));
      score = found && isSorted ? sorted.score() : 1;
      return found;
    }

    double product() {
      return aggregate == Aggregate.COUNT ? weight : weight * score;
    }

    double weighted() {
      double weighted = product();
      return Double.isNaN(weighted) ? 0 : weighted;
    }

    void visit(Visitor visitor) {
      if (isSorted) {
        x.keyspace.sortedSets().visit(entry, 0, member -> show(member, visitor));
      } else if (entry != ABSENT) {
        x.keyspace.sets().visit(entry, member -> show(member, visitor));
      }
    }

    private boolean show(SortedSets member, Visitor visitor) {
      int length = member.length();
      byte[] name = x.scratch.bytes(length);
      member.read(name, 0);
      score = member.score();
      found = true;
      return mayLook(1 + repeated / AS_ONE) && visitor.visit(weighted(), name, length);
    }

    private boolean show(Sets member, Visitor visitor) {
      int length = member.length();
      byte[] name = x.scratch.bytes(length);
      member.read(name, 0);
      score = 1;
      found = true;
      return mayLook(1 + repeated / AS_ONE) && visitor.visit(weighted(), name, length);
    }
  }

  private final Execution x;
  private final Kind kind;
  private final List<Source> sources = new ArrayList<>();
  private Aggregate aggregate = Aggregate.SUM;
  private boolean withScores;
  private long limit;

  /** How many of the sources are sets that were named before. */
  private int repeated;

  /** Of a difference; null where each set is asked for each member. */
  private Exclusion exclusion;

  /** Whether there was too much to look at: the error is the reply. */
  private boolean isTooMuch;

  private SortedSetAlgebra(Execution x, Kind kind) {
    this.x = x;
    this.kind = kind;
  }

  public static void bind(Binder binder) {
    binder.bind("zunion", x -> reply(x, Kind.UNION));
    binder.bind("zinter", x -> reply(x, Kind.INTERSECTION));
    binder.bind("zdiff", x -> reply(x, Kind.DIFFERENCE));
    binder.bind("zunionstore", x -> store(x, Kind.UNION));
    binder.bind("zinterstore", x -> store(x, Kind.INTERSECTION));
    binder.bind("zdiffstore", x -> store(x, Kind.DIFFERENCE));
    binder.bind("zintercard", SortedSetAlgebra::interCard);
  }

  /** Reads numkeys, keys and options; {@code options} are those that the command has. */
  private boolean read(int first, List<String> options) {
    Args args = x.args;
    if (!x.parser.integer(first)) {
      return false;
    }
    if (x.parser.number < 1) {
      x.reply.error("ERR at least 1 input key is needed for " + x.spec().quoted() + " command");
      return false;
    }
    if (x.parser.number > args.count() - first - 1) {
      x.reply.error(Errors.SYNTAX);
      return false;
    }
    int end = first + 1 + (int) x.parser.number;
    for (int i = first + 1; i < end; i++) {
      long entry = x.use(i);
      ValueType type = entry == ABSENT ? SET : x.keyspace.type(entry);
      if (type != SET && type != SORTED_SET) {
        x.result.fail(Errors.WRONG_TYPE);
        return false;
      }
      sources.add(new Source(entry));
    }
    for (int i = end; i < args.count(); ) {
      int read = readOption(i, options);
      if (read == 0) {
        return false;
      }
      i += read;
    }
    if (kind != Kind.DIFFERENCE) {
      sources.sort(Comparator.comparingLong(Source::size));
    }
    findRepeated();
    return true;
  }

  /** Sets that are named again matter for scores only. */
  private void findRepeated() {
    TreeMap<Long, Source> firsts = new TreeMap<>();
    for (Source source : sources) {
      source.same = firsts.putIfAbsent(source.entry, source);
    }
    Source first = sources.getFirst();
    if (kind == Kind.DIFFERENCE) {
      sources.removeIf(source -> source.same != null && source.same != first);
    }
    repeated = sources.size() - firsts.size();
  }

  private boolean mayLook(int more) {
    isTooMuch = isTooMuch || !x.mayLookAt(more);
    return !isTooMuch;
  }

  private void exclude() {
    Source first = sources.getFirst();
    List<Source> others = sources.subList(1, sources.size());
    long members = others.stream().mapToLong(Source::size).sum();
    if (!Exclusion.pays(first.size(), others.size(), members)) {
      return;
    }
    Exclusion theirs = new Exclusion(x.limits.transientMax());
    boolean[] fits = {true};
    for (int i = 0; i < others.size() && fits[0] && !isTooMuch; i++) {
      others
          .get(i)
          .visit((score, member, length) -> {
            fits[0] = !first.find(member, length) || theirs.add(member, length);
            return fits[0];
          });
    }
    exclusion = fits[0] ? theirs : null;
  }

  /** How many arguments the option takes; 0 when the error is the reply. */
  private int readOption(int i, List<String> options) {
    Args args = x.args;
    int rest = args.count() - i;
    String option = options.stream().filter(word -> args.is(i, word)).findFirst().orElse("");
    if (option.equals("WITHSCORES")) {
      withScores = true;
      return 1;
    }
    if (option.equals("LIMIT") && rest > 1) {
      if (!x.parser.isInteger(i + 1, 0, "ERR LIMIT can't be negative")) {
        return 0;
      }
      limit = x.parser.number;
      return 2;
    }
    if (option.equals("WEIGHTS") && rest > sources.size()) {
      return readWeights(i + 1) ? 1 + sources.size() : 0;
    }
    if (option.equals("AGGREGATE") && rest > 1) {
      for (Aggregate each : Aggregate.values()) {
        if (args.is(i + 1, each.name()) && (each != Aggregate.COUNT || x.acceptsNewOptions())) {
          aggregate = each;
          return 2;
        }
      }
    }
    x.reply.error(Errors.SYNTAX);
    return 0;
  }

  private boolean readWeights(int first) {
    Args args = x.args;
    for (int i = 0; i < sources.size(); i++) {
      double weight = Doubles.parse(args.array(), args.offset(first + i), args.length(first + i));
      if (Double.isNaN(weight)) {
        x.reply.error("ERR weight value is not a float");
        return false;
      }
      sources.get(i).weight = weight;
    }
    return true;
  }

  /**
   * Shows the result; of a union each member with its score in each of the sets, one set after
   * another: there may be thousands of them, too many to look for each member in all. False when
   * the error is the reply.
   */
  private boolean visit(Visitor visitor) {
    if (kind == Kind.DIFFERENCE) {
      exclude();
    }
    boolean[] more = {!isTooMuch};
    int visited = kind == Kind.UNION ? sources.size() : 1;
    for (int i = 0; i < visited && more[0]; i++) {
      sources
          .get(i)
          .visit((score, member, length) -> {
            double combined = kind == Kind.UNION ? score : combine(score, member, length);
            more[0] =
                !isTooMuch && (Double.isNaN(combined) || visitor.visit(combined, member, length));
            return more[0];
          });
    }
    return !isTooMuch;
  }

  /** The score in the result of a member of the first set; NaN when it does not belong there. */
  private double combine(double score, byte[] member, int length) {
    if (exclusion != null) {
      return exclusion.has(member, length) ? Double.NaN : score;
    }
    double combined = score;
    for (int i = 1; i < sources.size(); i++) {
      Source other = sources.get(i);
      boolean there = other.find(member, length);
      if (kind == Kind.INTERSECTION && !there || kind == Kind.DIFFERENCE && there) {
        return Double.NaN;
      }
      combined = there ? aggregate(combined, other.product()) : combined;
    }
    return combined;
  }

  private double aggregate(double one, double other) {
    return switch (aggregate) {
      case SUM, COUNT -> Double.isNaN(one + other) ? 0 : one + other;
      case MIN -> other < one ? other : one;
      case MAX -> other > one ? other : one;
    };
  }

  private static void reply(Execution x, Kind kind) {
    SortedSetAlgebra algebra = new SortedSetAlgebra(x, kind);
    List<String> options =
        kind == Kind.DIFFERENCE
            ? List.of("WITHSCORES")
            : List.of("WITHSCORES", "WEIGHTS", "AGGREGATE");
    if (!algebra.read(0, options)) {
      return;
    }
    MemberScores scores = new MemberScores(algebra::aggregate);
    boolean isWhole =
        algebra.visit((score, member, length) -> {
          scores.add(score, member, 0, length);
          return scores.heapBytes() <= x.limits.transientMax();
        });
    if (!isWhole) {
      return;
    }
    if (scores.heapBytes() > x.limits.transientMax()) {
      x.reply.error(
          "ERR the result is too large to be put in order, use '" + x.spec().name() + "store'");
      return;
    }
    x.spend(Work.ofSorting(scores.added().size()));
    List<MemberScores.Member> result = scores.sorted();
    boolean pairs = algebra.withScores && x.reply.resp3();
    x.reply.array(algebra.withScores && !pairs ? 2 * result.size() : result.size());
    for (MemberScores.Member each : result) {
      if (!x.result.fits(each.name().length)) {
        return;
      }
      if (pairs) {
        x.reply.array(2);
      }
      x.reply.bulk(each.name());
      if (algebra.withScores) {
        x.result.number(each.score());
      }
    }
  }

  private static void store(Execution x, Kind kind) {
    SortedSetAlgebra algebra = new SortedSetAlgebra(x, kind);
    List<String> options = kind == Kind.DIFFERENCE ? List.of() : List.of("WEIGHTS", "AGGREGATE");
    if (!algebra.read(1, options)) {
      return;
    }
    StoredSortedSet result = new StoredSortedSet(x, 0, algebra::aggregate);
    boolean isWhole = algebra.visit(result::add);
    if (isWhole) {
      result.store();
    } else {
      result.discard();
    }
  }

  private static void interCard(Execution x) {
    SortedSetAlgebra algebra = new SortedSetAlgebra(x, Kind.INTERSECTION);
    if (algebra.read(0, List.of("LIMIT"))) {
      algebra.sources.removeIf(source -> source.same != null);
      long most = algebra.limit == 0 ? Long.MAX_VALUE : algebra.limit;
      long[] members = {0};
      if (algebra.visit((score, member, length) -> ++members[0] < most)) {
        x.reply.integer(members[0]);
      }
    }
  }
}
