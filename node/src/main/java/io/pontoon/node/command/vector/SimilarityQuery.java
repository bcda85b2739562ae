package io.pontoon.node.command.vector;

import io.pontoon.common.command.wire.Signal;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.collection.Rejection;
import io.pontoon.node.command.collection.StepBudget;
import java.nio.ByteBuffer;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * VSIM and VLINKS. Each replica builds its own graph, so the results of a graph search can differ
 * between replicas. Such a reply is marked as replica-specific, and counts as a fixed size against
 * replicated limits. A script could store its results, so a search in a script is always exact.
 *
 * <p>A long search runs in slices if its router allows that. Otherwise the search ends at the
 * per-command limit on examined elements.
 */
@NullMarked
final class SimilarityQuery {
  private static final int DEFAULT_COUNT = 10;
  private static final int DEFAULT_EF = 100;

  /** The maximum COUNT, which bounds the heap that results take. */
  private static final int COUNT_MAX = 1_000_000;

  private static final String NO_HEAP =
      "BUSY searches in progress fill a node's heap; lower COUNT or EF, or raise its -Xmx; not"
          + " executed";

  /**
   * Sets the minimum charge for a search within a log entry: the cost of scanning the set, divided
   * by this number. There is a minimum because a replica that has no graph must scan the set.
   */
  private static final int SEARCHES_OF_SCAN = 32;

  private final Execution x;
  private final VectorSet set;
  private final ElementPages elements;
  private final StepBudget budget;
  private @Nullable AttributeFilter filter;
  private byte[] filterText = {};
  private long filterEf = Long.MAX_VALUE;
  private int excluded = VectorSet.NONE;
  private int count = DEFAULT_COUNT;

  /**
   * The requested COUNT before it is capped at the set's size. It is kept because that size can
   * change between slices.
   */
  private long askedCount = DEFAULT_COUNT;

  private int ef = DEFAULT_EF;
  private float epsilon = 1;
  private boolean withScores;
  private boolean withAttributes;
  private boolean isExact;

  private SimilarityQuery(Execution x, VectorSet set) {
    this.x = x;
    this.set = set;
    elements = set.elements;
    budget = new StepBudget(x);
    isExact = x.script.isCalledByScript() || elements.size() < ElementPages.GRAPH_FROM;
  }

  static void similar(Execution x) {
    VectorSet set = VectorSet.open(x);
    if (set == null) {
      x.reply.array(0);
      return;
    }
    SimilarityQuery query = new SimilarityQuery(x, set);
    VectorArguments in = new VectorArguments(x.args);
    byte[] vector = query.readVector(in);
    query.readOptions(in);
    query.run(vector);
  }

  /**
   * Executes VLINKS. Small sets have no graph, so the reply always shows a single graph level, with
   * the element's M nearest neighbors.
   */
  static void links(Execution x) {
    boolean withScores = x.args.count() == 3 && x.args.is(2, "WITHSCORES");
    Rejection.unlessArity(x, withScores || x.args.count() == 2);
    VectorCommands.withElement(
        x,
        x.reply::nil,
        (set, number) -> {
          SimilarityQuery query = new SimilarityQuery(x, set);
          query.count = set.elements.format().m();
          query.askedCount = query.count;
          query.excluded = number;
          query.withScores = withScores;
          x.reply.array(1);
          query.run(set.elements.get(number).stored());
        });
  }

  private byte[] readVector(VectorArguments in) {
    SetFormat format = elements.format();
    float[] vector;
    if (in.takeOption("ELE")) {
      int number = set.find(in.bytes());
      Rejection.unless(number != VectorSet.NONE, "ERR element not found in set");
      vector = format.quantization().decode(elements.vector(number), format.dimension());
    } else {
      vector = in.vector();
    }
    boolean isOfOtherSize = vector.length != format.dimension();
    if (isOfOtherSize && format.inputDimension() == 0) {
      throw format.mismatch(vector.length);
    }
    x.spend(vector.length);
    return format.quantization().encode(isOfOtherSize ? format.project(x, vector) : vector);
  }

  private void readOptions(VectorArguments in) {
    while (in.left() > 0) {
      if (in.takeFlag("WITHSCORES")) {
        withScores = true;
      } else if (in.takeFlag("WITHATTRIBS")) {
        withAttributes = true;
      } else if (in.takeFlag("TRUTH")) {
        isExact = true;
      } else if (in.takeOption("COUNT")) {
        askedCount = in.integer(1, Long.MAX_VALUE, "ERR invalid COUNT");
        count = (int) Math.min(elements.size(), askedCount);
      } else if (in.takeOption("EPSILON")) {
        double given = in.number("ERR invalid EPSILON");
        Rejection.unless(given > 0, "ERR invalid EPSILON");
        epsilon = (float) given;
      } else if (in.takeOption("EF")) {
        ef = in.ef();
      } else if (in.takeOption("FILTER-EF")) {
        filterEf = in.integer(1, Long.MAX_VALUE, "ERR invalid FILTER-EF");
      } else if (in.takeOption("FILTER")) {
        filterText = in.bytes();
        filter = new AttributeFilter(filterText, budget);
      } else {
        Rejection.unless(in.takeFlag("NOTHREAD"), "ERR syntax error in VSIM command");
      }
    }
    Rejection.unless(
        count <= COUNT_MAX, "ERR VSIM returns at most " + COUNT_MAX + " elements; lower COUNT");
  }

  private void run(byte[] query) {
    boolean isLarge = elements.size() >= ElementPages.GRAPH_FROM;
    if (isExact && !(isLarge && x.slicing() != Execution.Slicing.NONE)) {
      reply(scan(query));
      return;
    }
    // The real work differs between replicas, so the entry's budget is charged this estimate.
    long least = x.isReadOnItsOwn() ? 0 : elements.size() / SEARCHES_OF_SCAN;
    long visits = (long) WalkPlan.VISITS_PER_EF * Math.max(ef, count);
    x.work()
        .add(QueryVector.stepsOfComparing(elements, Math.clamp(visits, least, elements.size())));
    x.includeOwnWork();
    Rejection.catching(_ -> search(query)).run(x);
    x.result.repliedAtRandom();
  }

  /**
   * Searches exactly, by comparing the query with all elements. Every replica counts the same
   * number of steps. That number must never change, or old log entries could replay with other
   * results.
   */
  private long[] scan(byte[] stored) {
    Rejection.unless(
        x.mayLookAt(1)); // earlier searches in a transaction may have used up the limit
    budget.accept(QueryVector.stepsOfComparing(elements, elements.size()));
    Attributes attributes = new Attributes(elements, budget, 1);
    IntPredicate passes =
        number ->
            number != excluded
                && (filter == null || filter.matches(attributes.load(number), budget));
    LongConsumer sorting = x::spend;
    Nearest nearest = new Nearest(count);
    try (QueryVector query = new QueryVector(x, elements, stored)) {
      for (int number = 0; number < elements.size(); number++) {
        nearest.offer(query.result(number), passes, sorting);
      }
    }
    return nearest.within(2.0 * epsilon, count, sorting);
  }

  /**
   * Begins or continues a search whose result and cost may differ between replicas, and replies.
   */
  private void search(byte[] stored) {
    Rejection.unless(x.mayLookAt(1));
    SimilaritySearch.Terms terms =
        new SimilaritySearch.Terms(
            elements.slot(),
            elements.id(),
            ByteBuffer.wrap(stored),
            ByteBuffer.wrap(filterText),
            (int) Math.min(askedCount, COUNT_MAX),
            ef,
            filterEf,
            excluded,
            isExact);
    SetKeeper keeper = elements.keeper();
    SimilaritySearch suspended =
        keeper != null && x.slicing() == Execution.Slicing.LATER
            ? keeper.suspended().take(terms)
            : null;
    SimilaritySearch search = suspended == null ? new SimilaritySearch(terms) : suspended;
    try (SearchSlice slice = new SearchSlice(x, elements, stored, excluded, filter)) {
      long[] results = search.advance(slice, 2.0 * epsilon);
      x.spend(slice.spent());
      if (results != null) {
        reply(results);
        return;
      }
    }
    Rejection.unless(keeper != null && keeper.suspended().add(search), NO_HEAP);
    x.result.discard();
    x.reply.raw(new Signal.NotTried().reply());
  }

  private void reply(long[] results) {
    int details = (withScores ? 1 : 0) + (withAttributes ? 1 : 0);
    if (x.reply.resp3() && details > 0) {
      x.reply.map(results.length);
    } else {
      x.reply.array(results.length * (1 + details));
    }
    for (long result : results) {
      VectorCommands.replyBytes(x, elements.name(Nearest.number(result)));
      if (x.reply.resp3() && details == 2) {
        x.reply.array(2);
      }
      if (withScores) {
        x.result.number(1 - Nearest.distance(result) / 2.0);
      }
      if (withAttributes) {
        VectorCommands.replyAttributes(x, set, Nearest.number(result));
      }
    }
  }
}
