package io.pontoon.node.command.vector;

import io.pontoon.node.command.Work;
import io.pontoon.node.command.collection.Rejection;
import io.pontoon.node.command.collection.StepBudget;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * The FILTER of one VSIM. An element without attributes, or without one of the fields, never
 * matches.
 */
@NullMarked
final class AttributeFilter {
  private static final int BYTES_MAX = 256 << 10;
  private static final int STEPS_OF_OPERATION = 3;

  private final StepBudget budget;
  private final List<Object> steps;
  private final Set<String> fields = new TreeSet<>();
  private final Object[] stack;

  AttributeFilter(byte[] filter, StepBudget budget) {
    Rejection.unless(
        filter.length <= BYTES_MAX,
        "ERR FILTER expression exceeds " + BYTES_MAX + " bytes; shorten it");
    budget.accept((long) Work.STEPS_OF_VISIT * filter.length);
    this.budget = budget;
    steps = new FilterParser(filter).parse();
    stack = new Object[steps.size()];
    for (Object step : steps) {
      if (step instanceof FilterParser.Field field) {
        fields.add(field.name());
      }
    }
  }

  boolean matches(byte[] attributes) {
    budget.accept(attributes.length + (long) STEPS_OF_OPERATION * steps.size());
    Map<String, Object> values =
        attributes.length == 0 ? null : new Attributes(attributes, budget).read(fields);
    if (values == null) {
      return false;
    }
    int size = 0;
    for (Object step : steps) {
      if (step instanceof FilterOperator operator) {
        int first = size - operator.operands();
        stack[first] = operator.apply(stack[first], stack[size - 1], budget);
        size = first + 1;
      } else {
        stack[size++] =
            step instanceof FilterParser.Field field
                ? Objects.requireNonNull(values.get(field.name()))
                : step;
      }
    }
    return FilterOperator.isTrue(stack[0]);
  }
}
