package io.pontoon.tests.bench.harness;

import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Queries for {@link Embeddings}, with their true nearest neighbors from a plain scan. */
@NullMarked
public final class Neighbors {
  public static final int K = 10;
  public static final int QUERIES = 200;

  /** The selectivities of the filters. A filter with the value n passes every n-th document. */
  public static final List<Integer> ONE_IN = List.of(1, 2, 100);

  private final float[][] queries = new float[QUERIES][];

  /** For each filter and query, the nearest documents and their similarities, in that order. */
  private final int[][][] nearest;

  private final float[][][] similarities;
  private final List<Integer> filters;

  public Neighbors(Embeddings embeddings, int documents, IntFunction<float[]> vectorOf) {
    this(embeddings, documents, vectorOf, ONE_IN);
  }

  /**
   * Finds the true neighbors for each filter. A number n in {@code filters} passes the documents
   * whose numbers are multiples of n.
   */
  public Neighbors(
      Embeddings embeddings, int documents, IntFunction<float[]> vectorOf, List<Integer> filters) {
    this.filters = filters;
    nearest = new int[filters.size()][QUERIES][K];
    similarities = new float[filters.size()][QUERIES][K];
    Arrays.setAll(queries, i -> embeddings.vector(-1L - i));
    Arrays.stream(similarities).flatMap(Arrays::stream).forEach(each -> Arrays.fill(each, -2));
    for (int document = 0; document < documents; document++) {
      float[] vector = vectorOf.apply(document);
      for (int query = 0; query < QUERIES; query++) {
        float similarity = dot(vector, queries[query]);
        for (int filter = 0; filter < filters.size(); filter++) {
          if (document % filters.get(filter) == 0) {
            offer(nearest[filter][query], similarities[filter][query], document, similarity);
          }
        }
      }
    }
  }

  /** The dot product. Two independent sums let the processor overlap the additions. */
  private static float dot(float[] a, float[] b) {
    float even = 0;
    float odd = a.length % 2 == 0 ? 0 : a[a.length - 1] * b[a.length - 1];
    for (int i = 1; i < a.length; i += 2) {
      even += a[i - 1] * b[i - 1];
      odd += a[i] * b[i];
    }
    return even + odd;
  }

  private static void offer(int[] documents, float[] best, int document, float similarity) {
    for (int at = K - 1; at >= 0 && best[at] < similarity; at--) {
      if (at < K - 1) {
        best[at + 1] = best[at];
        documents[at + 1] = documents[at];
      }
      best[at] = similarity;
      documents[at] = document;
    }
  }

  public float[] query(int number) {
    return queries[number];
  }

  /** The share of the true neighbors that is among the results of all queries. */
  public double recall(int oneIn, List<List<Integer>> results) {
    int[][] expected = nearest[filters.indexOf(oneIn)];
    long found =
        IntStream.range(0, QUERIES)
            .mapToLong(i -> Arrays.stream(expected[i]).filter(results.get(i)::contains).count())
            .sum();
    return (double) found / QUERIES / K;
  }
}
