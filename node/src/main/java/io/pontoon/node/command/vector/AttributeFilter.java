package io.pontoon.node.command.vector;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.node.command.Work;
import io.pontoon.node.command.collection.Rejection;
import io.pontoon.node.command.collection.StepBudget;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The compiled FILTER of one VSIM. An element never matches if it has no attributes, or lacks a
 * field that the filter uses.
 *
 * <p>The steps that are charged for evaluating the filter must never change. When a script runs
 * VSIM, they decide whether the script exceeds its budget, which affects replicated state.
 */
@NullMarked
final class AttributeFilter {
  private static final int BYTES_MAX = 256 << 10;
  private static final int STEPS_OF_OPERATION = 3;

  /** An operand of the filter: the value of the field with this index in {@link #fields}. */
  record FieldAt(int index) {}

  /** Constants, fields and operators in postfix order. */
  final Object[] steps;

  /** The names of the fields, sorted. */
  final List<String> fields;

  private final byte[][] names;
  private final @Nullable Object[] values;
  private final Object[] stack;

  AttributeFilter(byte[] filter, StepBudget budget) {
    Rejection.unless(
        filter.length <= BYTES_MAX,
        "ERR FILTER expression exceeds " + BYTES_MAX + " bytes; shorten it");
    budget.accept((long) Work.STEPS_OF_VISIT * filter.length);
    steps = new FilterParser(filter).parse().toArray();
    Set<String> named = new TreeSet<>();
    for (Object step : steps) {
      if (step instanceof FilterParser.Field field) {
        named.add(field.name());
      }
    }
    fields = new ArrayList<>(named);
    for (int i = 0; i < steps.length; i++) {
      if (steps[i] instanceof FilterParser.Field field) {
        steps[i] = new FieldAt(Collections.binarySearch(fields, field.name()));
      }
    }
    names = fields.stream().map(name -> name.getBytes(ISO_8859_1)).toArray(byte[][]::new);
    values = new Object[names.length];
    stack = new Object[steps.length];
  }

  /** Evaluates the filter on the attributes that were loaded last. */
  boolean matches(Attributes attributes, LongConsumer budget) {
    budget.accept((long) STEPS_OF_OPERATION * steps.length + attributes.stepsOfScan());
    if (!attributes.read(names, values)) {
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
            step instanceof FieldAt(int index) ? Objects.requireNonNull(values[index]) : step;
      }
    }
    return FilterOperator.isTrue(stack[0]);
  }
}
