package io.pontoon.common.search.aggregate;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Field;
import io.pontoon.common.search.FieldType;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.expression.Expression;
import io.pontoon.common.search.expression.ExpressionParser;
import io.pontoon.common.search.query.Match;
import io.pontoon.common.search.query.Query;
import io.pontoon.common.search.reducer.Accumulator;
import io.pontoon.common.search.reducer.Reducers;
import io.pontoon.common.search.row.Value;
import io.pontoon.common.search.row.Values;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Binds the steps of an aggregation to columns, in their order, and builds its {@link Plan}. */
@NullMarked
final class Planner {
  record SortProperty(String name, boolean descending) {}

  record Reduction(String function, List<String> arguments, String alias) {}

  private static final String KEY = "__key";
  private static final int STEP_WORK = 20;

  private final IndexDefinition definition;
  private final boolean loadsArrays;
  private final Query query;
  private final List<Plan.Load> loads = new ArrayList<>();
  private final List<Plan.Stage> stages = new ArrayList<>();
  private final List<Plan.Evaluation> evaluations = new ArrayList<>();

  /** The columns that the groups read, up to and including the first SORTBY or GROUPBY. */
  private final BitSet readEarly = new BitSet();

  /** The columns with lower-cased values, which a later LOAD replaces. */
  private final BitSet normalized = new BitSet();

  private final Set<String> loadedPaths = new TreeSet<>();
  private Map<String, Integer> columns = new LinkedHashMap<>();
  private long work = STEP_WORK;
  private int width;
  private int sortColumn = -1;
  private int allFieldsColumn = -1;
  private boolean grouped;
  private boolean readsKeys;

  Planner(IndexDefinition definition, Query query, boolean addsScores) {
    this.definition = definition;
    this.loadsArrays = definition.json() && query.loadsArrays();
    this.query = query;
    List<String> distances = query.distanceNames();
    for (int i = 0; i < distances.size(); i++) {
      int position = i;
      columns.put(distances.get(i), addLoad(match -> distance(match.distance(position))));
    }
    if (addsScores) {
      columns.put("__score", addLoad(match -> Value.of(match.score())));
    }
    var knn = query.knn();
    if (knn != null) {
      int column = read(Objects.requireNonNull(columns.get(knn.distanceName())));
      RowOrder order = new RowOrder(List.of(new RowOrder.Key(column, false)));
      endStage(new Plan.Arrange(order, 0, knn.k(), true));
    }
  }

  void load(String path, String name) {
    checkDocuments();
    loadedPaths.add(path);
    Integer present = columns.get(name);
    if (present == null || normalized.get(present)) {
      columns.put(
          name, path.equals(KEY) ? addLoad(match -> Value.of(match.key())) : addNamed(path));
    }
  }

  void loadAll() {
    checkDocuments();
    readsKeys = true;
    if (allFieldsColumn < 0) {
      allFieldsColumn = addLoad(this::allFields);
    }
  }

  void apply(String text, String name) {
    evaluations.add(new Plan.Evaluation(compile(text), width));
    columns.put(name, width++);
  }

  void filter(String text) {
    evaluations.add(new Plan.Evaluation(compile(text), Plan.Evaluation.FILTER));
  }

  void arrange(List<SortProperty> properties, long offset, long count) {
    List<RowOrder.Key> keys = new ArrayList<>();
    for (SortProperty property : properties) {
      int column = column(property.name(), "Property `%s` not loaded nor in schema");
      keys.add(new RowOrder.Key(column, property.descending()));
    }
    long kept = Math.min(count, Plan.Arrange.UNLIMITED);
    sortColumn = keys.isEmpty() ? sortColumn : keys.getFirst().column();
    // Redis breaks ties between documents in the direction of the last sort key.
    // That rule does not apply to the rows of GROUPBY.
    boolean reversesTies =
        query.settings().arePresent()
            && query.repliesAsRedis8()
            && !grouped
            && !keys.isEmpty()
            && keys.getLast().descending();
    endStage(new Plan.Arrange(new RowOrder(keys, reversesTies), offset, kept, false));
  }

  /** The first column that the final rows are sorted by, or -1. */
  int sortColumn() {
    return sortColumn;
  }

  void group(List<String> properties, List<Reduction> reductions) {
    Map<String, Integer> output = new LinkedHashMap<>();
    List<Integer> keys = new ArrayList<>();
    for (String property : properties) {
      keys.add(column(property, "No such property `%s`"));
      addOutput(output, property);
    }
    List<Supplier<Accumulator>> reducers = new ArrayList<>();
    for (Reduction reduction : reductions) {
      reducers.add(
          Reducers.parse(
              reduction.function(),
              reduction.arguments(),
              name -> column(name, "Property `%s` not present in document or pipeline")));
      addOutput(output, reduction.alias());
    }
    endStage(new Plan.Group(keys, reducers));
    columns = output;
    width = output.size();
    allFieldsColumn = -1;
    grouped = true;
    sortColumn = -1;
  }

  Plan plan() {
    if (stages.isEmpty()) {
      // Without SORTBY the rows are sorted by key, so their order does not depend on which groups
      // hold them.
      arrange(List.of(), 0, Plan.Arrange.UNLIMITED);
    }
    endStage(null);
    return new Plan(
        loads.stream().filter(load -> readEarly.get(load.column())).toList(),
        loads.stream().filter(load -> !readEarly.get(load.column())).toList(),
        stages,
        columns,
        allFieldsColumn,
        readsKeys);
  }

  private Expression compile(String text) {
    work += STEP_WORK + text.length() / 2;
    Expression parsed =
        ExpressionParser.parse(
            text,
            name -> {
              if (!name.equals(ExpressionParser.MATCHED_TERMS)) {
                return operand(name);
              }
              return grouped ? width++ : read(addLoad(Planner::matchedTerms));
            });
    return query.repliesAsRedis8() ? parsed : withErrorsOfRedis7(parsed);
  }

  /**
   * Wraps an expression so that its errors have the texts of Redis 7. The router cannot choose the
   * text later: groups evaluate expressions too, and send the router only one text for an error.
   */
  private static Expression withErrorsOfRedis7(Expression expression) {
    return row -> {
      try {
        return expression.evaluate(row);
      } catch (SearchException refused) {
        throw new SearchException(refused.replyOfRedis7());
      }
    };
  }

  /**
   * The column of a property that an expression reads. Redis does not load a field automatically
   * just because an expression names it.
   */
  private int operand(String name) {
    String unknown = "Property `%s` not loaded nor in pipeline";
    Field field = definition.field(name);
    boolean needsLoad =
        field != null
            && !field.has(Field.Flag.SORTABLE)
            && !columns.containsKey(name)
            && allFieldsColumn < 0
            && !loadedPaths.contains(field.identifier());
    if (needsLoad && query.settings().isStrict()) {
      throw new SearchException(unknown.formatted(name));
    }
    return column(name, unknown);
  }

  /** The column of a property. A field of the schema is loaded when a step first names it. */
  private int column(String name, String unknown) {
    Integer column = columns.get(name);
    if (column == null) {
      Field field = grouped ? null : definition.field(name);
      if (field == null) {
        throw new SearchException(unknown.replace("%s", SearchException.excerpt(name)));
      }
      column = isNormalized(field) ? addNormalized(name) : addField(name);
      columns.put(name, column);
    }
    return read(column);
  }

  /**
   * Whether the field's value appears in lower case when the query does not name the field in LOAD.
   * Redis then takes a SORTABLE field's value from its sort key, which is stored in lower case.
   */
  private boolean isNormalized(Field field) {
    return allFieldsColumn < 0
        && !definition.json()
        && (field.type() == FieldType.TEXT || field.type() == FieldType.TAG)
        && field.has(Field.Flag.SORTABLE)
        && !field.has(Field.Flag.UNF)
        && !field.has(Field.Flag.CASESENSITIVE);
  }

  private int read(int column) {
    if (stages.isEmpty()) {
      readEarly.set(column);
    }
    return column;
  }

  private int addNormalized(String name) {
    readsKeys = true;
    normalized.set(width);
    return addLoad(match ->
        match.value(name) instanceof String text
            ? Value.of(
                query.repliesAsRedis8() ? ByteStrings.folded(text) : ByteStrings.lowerCase(text))
            : null);
  }

  /**
   * Adds a column for a field that LOAD names. This differs from automatic loading if a numeric
   * JSON field holds an array. LOAD gives the array's JSON text, whereas automatic loading gives
   * its first number.
   */
  private int addNamed(String path) {
    Field field = definition.field(path);
    if (loadsArrays
        || !query.repliesAsRedis8()
        || !definition.json()
        || field == null
        || field.type() != FieldType.NUMERIC) {
      return addField(path);
    }
    readsKeys = true;
    return addLoad(match -> {
      String text = match.load(path);
      return text != null && text.startsWith("[") ? Value.of(text) : Values.from(match.value(path));
    });
  }

  private int addField(String path) {
    readsKeys = true;
    if (!loadsArrays) {
      return addLoad(match -> Values.from(match.value(path)));
    }
    return addLoad(match -> {
      Value first = Objects.requireNonNullElse(Values.from(match.value(path)), Values.NULL);
      String json = match.load(path);
      return json == null ? null : new Value.Matches(first, json);
    });
  }

  private int addLoad(Function<Match, @Nullable Value> reader) {
    loads.add(new Plan.Load(width, reader));
    return width++;
  }

  private void endStage(Plan.@Nullable Barrier barrier) {
    stages.add(new Plan.Stage(List.copyOf(evaluations), work, barrier));
    evaluations.clear();
    work = STEP_WORK;
  }

  private void checkDocuments() {
    if (grouped) {
      throw new SearchException("LOAD cannot be applied after projectors or reducers");
    }
  }

  private static void addOutput(Map<String, Integer> output, String name) {
    if (output.putIfAbsent(name, output.size()) != null) {
      throw new SearchException(
          "Property `" + SearchException.excerpt(name) + "` specified more than once");
    }
  }

  private static @Nullable Value distance(double distance) {
    return Double.isNaN(distance) ? null : Value.of(distance);
  }

  private Value allFields(Match match) {
    List<Value> namesAndValues = new ArrayList<>();
    match.loadAll((name, value) -> {
      namesAndValues.add(Value.of(name));
      namesAndValues.add(query.expands() ? new Value.Matches(Values.NULL, value) : Value.of(value));
    });
    return new Value.Array(namesAndValues);
  }

  private static Value matchedTerms(Match match) {
    return new Value.Array(match.matchedTerms().stream().map(Value::of).toList());
  }
}
