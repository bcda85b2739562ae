package io.pontoon.common.config;

import java.util.Collection;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Suggests the name that a misspelt setting, verb or flag was meant to be. */
@NullMarked
public final class Spelling {
  private static final int LENGTH_MAX = 100;

  private Spelling() {}

  /**
   * The candidate that is most similar to {@code name}, if it differs by at most one edit for every
   * three characters.
   */
  public static Optional<String> nearest(String name, Collection<String> candidates) {
    if (name.length() > LENGTH_MAX) {
      return Optional.empty();
    }
    String typed = name.toLowerCase(Locale.ROOT).replace('_', '-');
    String nearest = null;
    int least = Math.max(1, typed.length() / 3) + 1;
    for (String candidate : candidates) {
      int distance = distance(typed, candidate);
      if (distance < least) {
        least = distance;
        nearest = candidate;
      }
    }
    return Optional.ofNullable(nearest);
  }

  /** Edit distance, in which swapping two neighbours is one edit. */
  private static int distance(String a, String b) {
    int[][] cost = new int[a.length() + 1][b.length() + 1];
    for (int i = 0; i <= a.length(); i++) {
      for (int j = 0; j <= b.length(); j++) {
        if (i == 0 || j == 0) {
          cost[i][j] = i + j;
          continue;
        }
        int replaced = cost[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        cost[i][j] = Math.min(replaced, 1 + Math.min(cost[i - 1][j], cost[i][j - 1]));
        if (i > 1
            && j > 1
            && a.charAt(i - 1) == b.charAt(j - 2)
            && a.charAt(i - 2) == b.charAt(j - 1)) {
          cost[i][j] = Math.min(cost[i][j], cost[i - 2][j - 2] + 1);
        }
      }
    }
    return cost[a.length()][b.length()];
  }
}
