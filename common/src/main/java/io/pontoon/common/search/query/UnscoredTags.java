package io.pontoon.common.search.query;

import org.jspecify.annotations.NullMarked;

/** The option by which FT.HYBRID tells groups that tags select documents but add no score. */
@NullMarked
public final class UnscoredTags {
  public static final String OPTION = "_UNSCORED_TAGS";

  private UnscoredTags() {}

  static void apply(Clause clause) {
    if (clause.operator instanceof Operator.Tags) {
      clause.visit(each -> each.weight = 0);
    }
  }
}
