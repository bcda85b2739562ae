package io.pontoon.ops.monitoring;

import java.util.ArrayList;
import java.util.List;

/**
 * When an alert fires: values, each compared with a number. The values are kept apart, so that it
 * can be tested that there are any: an alert over a metric that nobody has would never fire.
 *
 * @param expression the whole, in Prometheus's query language
 * @param values what is compared; each has an answer in a healthy cluster too
 */
record Condition(String expression, List<String> values) {
  Condition {
    values = List.copyOf(values);
  }

  /** {@code comparison}: an operator and a number. */
  static Condition of(String value, String comparison) {
    return new Condition("(" + value + ") " + comparison, List.of(value));
  }

  /** Only where the other one holds for the same cluster, too. */
  Condition and(Condition other) {
    return joined(" and on (" + PromQl.CLUSTER + ") ", other);
  }

  /** Where either holds. */
  Condition or(Condition other) {
    return joined(" or ", other);
  }

  private Condition joined(String word, Condition other) {
    List<String> all = new ArrayList<>(values);
    all.addAll(other.values);
    return new Condition("(" + expression + ")" + word + "(" + other.expression + ")", all);
  }
}
