package io.pontoon.common.search.aggregate;

import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.Words;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The COMBINE clause of FT.HYBRID: how two rankings become one score. */
@NullMarked
final class HybridScoring {
  private boolean isLinear;
  private double constant = 60;
  private double alpha = 0.3;
  private double beta = 0.7;
  private int window = 20;
  private @Nullable String alias;

  /** The value of WINDOW: how many top rows of each ranking take part in the fusion. */
  int window() {
    return window;
  }

  @Nullable String alias() {
    return alias;
  }

  /** What a row of one ranking adds to its document's score. The first rank is 1. */
  double share(boolean isVector, long rank, double score) {
    return isLinear ? (isVector ? beta : alpha) * score : 1 / (constant + rank);
  }

  /** Reads the words after COMBINE. */
  void read(Words words) {
    String method = words.next("COMBINE").toUpperCase(Locale.ROOT);
    isLinear = method.equals("LINEAR");
    if (!isLinear && !method.equals("RRF")) {
      throw new SearchException("COMBINE: Invalid value for argument; use RRF or LINEAR");
    }
    Set<String> seen = new TreeSet<>();
    for (Words pairs = pairs(words, method); pairs.hasNext(); ) {
      String name = HybridParser.once(seen, pairs.next());
      if (name.equals("WINDOW")) {
        window = pairs.nextInt(name, 1, Integer.MAX_VALUE);
      } else if (name.equals("YIELD_SCORE_AS")) {
        alias = pairs.next();
      } else if (!isLinear && name.equals("CONSTANT")) {
        constant = pairs.nextDouble(name);
      } else if (isLinear && name.equals("ALPHA")) {
        alpha = pairs.nextDouble(name);
      } else if (isLinear && name.equals("BETA")) {
        beta = pairs.nextDouble(name);
      } else {
        throw HybridParser.unknown(name);
      }
    }
    if (seen.contains("ALPHA") != seen.contains("BETA")) {
      throw new SearchException("Missing value for " + (seen.contains("BETA") ? "ALPHA" : "BETA"));
    }
  }

  private static Words pairs(Words words, String method) {
    Words pairs = HybridParser.counted(words, method);
    if (!pairs.hasNext()) {
      throw new SearchException(
          "Explicitly specifying "
              + method
              + " requires at least one argument, argument count must be positive");
    }
    if (pairs.remaining() % 2 != 0) {
      throw new SearchException(
          method + " expects pairs of key value arguments, argument count must be an even number");
    }
    return pairs;
  }
}
