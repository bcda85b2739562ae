package io.pontoon.node.command.vector;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.node.command.Work;
import io.pontoon.node.command.vector.AttributeColumns.Column;
import io.pontoon.node.command.vector.AttributeFilter.FieldAt;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates a filter on a set's {@link AttributeColumns}, for the duration of a command. It reads
 * an element's attributes only if their summaries are not cached yet, or are not enough to decide
 * the filter.
 */
@NullMarked
final class CachedFilter {
  private static final int SCANNED_BYTES_OF_STEP = 4;

  /**
   * One step of the postfix filter. It applies {@code operator} if that is not null. Otherwise it
   * pushes a value from {@code column}, or {@code constant} if there is no column.
   */
  @SuppressWarnings("ArrayRecordComponent") // It is never compared.
  private record Instruction(
      @Nullable FilterOperator operator,
      @Nullable Column column,
      long constant,
      long @Nullable [] members) {}

  private final AttributeFilter filter;
  private final LongConsumer budget;
  private final Attributes attributes;
  private final boolean mayFill;
  private final @Nullable Column[] columns;
  private final byte[][][] names;
  private final @Nullable Object[] value = new Object[1];
  private final Instruction[] program;
  private final long[] stack;
  private final boolean hasColumns;
  private int loaded = VectorSet.NONE;

  CachedFilter(
      AttributeFilter filter,
      ElementPages elements,
      @Nullable SetKeeper keeper,
      LongConsumer budget) {
    this.filter = filter;
    this.budget = budget;
    attributes = new Attributes(elements, budget, SCANNED_BYTES_OF_STEP);
    mayFill = keeper != null && keeper.mayFillColumns();
    AttributeColumns cache = keeper == null ? null : keeper.columns(elements);
    columns = new Column[Math.min(filter.fields.size(), AttributeColumns.COLUMNS_MAX)];
    names = new byte[columns.length][][];
    boolean any = false;
    for (int i = 0; cache != null && i < columns.length; i++) {
      columns[i] = cache.open(filter.fields.get(i), elements.size(), mayFill);
      names[i] = new byte[][] {filter.fields.get(i).getBytes(ISO_8859_1)};
      any |= columns[i] != null;
    }
    hasColumns = any;
    program = new Instruction[filter.steps.length];
    for (int i = 0; i < program.length; i++) {
      program[i] = compile(filter.steps[i], filter.steps[Math.max(0, i - 1)]);
    }
    stack = new long[program.length];
  }

  private Instruction compile(Object step, Object previous) {
    return switch (step) {
      case FilterOperator operator ->
          new Instruction(
              operator,
              null,
              0,
              previous instanceof List<?> values ? ValueSummary.members(values) : null);
      case FieldAt(int index) ->
          new Instruction(
              null, index < columns.length ? columns[index] : null, ValueSummary.UNKNOWN, null);
      default -> new Instruction(null, null, ValueSummary.of(step), null);
    };
  }

  /** Returns false only if the element fails the filter. */
  boolean mayPass(int number) {
    return !ValueSummary.isFalse(evaluate(number));
  }

  /**
   * Returns true for every element that passes the filter. Cached summaries are hashes and can
   * collide, so very rarely the result is also true for an element that fails.
   */
  boolean probablyPasses(int number) {
    long result = evaluate(number);
    return ValueSummary.isTrue(result) || (!ValueSummary.isFalse(result) && passes(number));
  }

  /**
   * Whether the element passes the filter, decided from its stored attributes without the cache.
   */
  boolean passes(int number) {
    load(number);
    return filter.matches(attributes, budget);
  }

  private void load(int number) {
    if (number != loaded) {
      budget.accept(Work.STEPS_OF_ELEMENT);
      attributes.load(number);
      loaded = number;
    }
  }

  private long evaluate(int number) {
    if (!hasColumns) {
      return ValueSummary.UNKNOWN;
    }
    budget.accept(program.length);
    int size = 0;
    for (Instruction next : program) {
      if (next.operator != null) {
        int first = size - next.operator.operands();
        stack[first] =
            ValueSummary.apply(next.operator, stack[first], stack[size - 1], next.members);
        size = first + 1;
      } else {
        long summary = next.column == null ? next.constant : next.column.get(number);
        if (summary == ValueSummary.NONE) {
          return mayFill ? fillAndEvaluate(number) : ValueSummary.UNKNOWN;
        } else if (summary == ValueSummary.MISSING) {
          return 0;
        }
        stack[size++] = summary;
      }
    }
    return stack[0];
  }

  private long fillAndEvaluate(int number) {
    load(number);
    for (int i = 0; i < columns.length; i++) {
      Column column = columns[i];
      if (column != null && column.get(number) == ValueSummary.NONE) {
        budget.accept(attributes.stepsOfScan());
        column.set(number, ValueSummary.of(attributes.read(names[i], value) ? value[0] : null));
      }
    }
    return evaluate(number);
  }
}
