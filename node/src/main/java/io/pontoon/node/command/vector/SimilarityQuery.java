package io.pontoon.node.command.vector;

import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Work;
import io.pontoon.node.command.collection.Rejection;
import io.pontoon.node.command.collection.StepBudget;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * VSIM and VLINKS. Graphs differ between replicas, so a reply that may come from one is marked as
 * the replica's own, and counts for a constant. A script could store such a reply, so its searches
 * compare with all elements. Every search ends at the limit of elements, with or without a graph.
 */
@NullMarked
final class SimilarityQuery {
  private static final int DEFAULT_COUNT = 10;
  private static final int DEFAULT_EF = 100;

  /** Bounds the heap that results take. */
  private static final int COUNT_MAX = 1_000_000;

  /** About how many nodes a search visits for each candidate that it keeps. */
  private static final int VISITS_PER_EF = 10;

  private static final int COMPARED_BYTES_OF_STEP = 32;

  /** A replica may have to scan, so an entry's budget counts one scan for so many searches. */
  private static final int SEARCHES_OF_SCAN = 32;

  private final Execution x;
  private final VectorSet set;
  private final ElementPages elements;
  private final StepBudget budget;
  private IntPredicate filter = _ -> true;
  private int count = DEFAULT_COUNT;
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
   * A set need not have a graph, so the links are one level with the element's M nearest neighbors.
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
          query.filter = other -> other != number;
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
        count = (int) Math.min(elements.size(), in.integer(1, Long.MAX_VALUE, "ERR invalid COUNT"));
      } else if (in.takeOption("EPSILON")) {
        double given = in.number("ERR invalid EPSILON");
        Rejection.unless(given > 0, "ERR invalid EPSILON");
        epsilon = (float) given;
      } else if (in.takeOption("EF")) {
        ef = in.ef();
      } else if (in.takeOption("FILTER-EF")) {
        in.integer(
            1,
            Long.MAX_VALUE,
            "ERR invalid FILTER-EF"); // A search goes on until it has enough matches.
      } else if (in.takeOption("FILTER")) {
        AttributeFilter expression = new AttributeFilter(in.bytes(), budget);
        filter = number -> expression.matches(elements.attributes(number));
      } else {
        Rejection.unless(in.takeFlag("NOTHREAD"), "ERR syntax error in VSIM command");
      }
    }
    Rejection.unless(
        count <= COUNT_MAX, "ERR VSIM returns at most " + COUNT_MAX + " elements; lower COUNT");
  }

  private void run(byte[] query) {
    if (isExact) {
      reply(search(query));
      return;
    }
    // The real work differs between replicas, so this estimate counts for the entry's budget.
    long least = x.isReadOnItsOwn() ? 0 : elements.size() / SEARCHES_OF_SCAN;
    x.work()
        .add(
            stepsOfComparing(
                Math.clamp((long) VISITS_PER_EF * Math.max(ef, count), least, elements.size())));
    x.includeOwnWork();
    Rejection.catching(_ -> reply(search(query))).run(x);
    x.result.repliedAtRandom();
  }

  private long stepsOfComparing(long vectors) {
    return vectors
        * (Work.STEPS_OF_ELEMENT + elements.format().storedBytes() / COMPARED_BYTES_OF_STEP);
  }

  private long[] search(byte[] query) {
    Rejection.unless(x.mayLookAt(1)); // Earlier searches of a transaction may have used the limit.
    // The graph's distances for Q8 differ a little from the scores, so it names some more elements.
    int spare = elements.format().quantization() == Quantization.Q8 ? 1 + count / 8 : 0;
    int[] candidates =
        isExact ? null : elements.nearestInGraph(query, count + spare, ef, filter, budget);
    budget.accept(stepsOfComparing(candidates == null ? elements.size() : candidates.length));
    try (Nearest nearest = new Nearest(x, elements, query, count)) {
      if (candidates != null) {
        for (int number : candidates) {
          nearest.offer(number, _ -> true);
        }
      } else {
        if (!isExact) {
          x.spend(stepsOfComparing(elements.size())); // The estimate was for a graph.
        }
        for (int number = 0; number < elements.size(); number++) {
          nearest.offer(number, filter);
        }
      }
      return nearest.within(2.0 * epsilon);
    }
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
