package io.pontoon.common.search.aggregate;

import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.Words;
import io.pontoon.common.search.query.Operator;
import io.pontoon.common.search.query.Query;
import io.pontoon.common.search.query.UnscoredTags;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A parsed FT.HYBRID, represented as three aggregations. The groups run one aggregation for the
 * text and one for the vector. The router runs the third on the fused rows.
 *
 * <p>All three aggregations list the client's steps. Their rows therefore have the same columns,
 * and the groups load every field that a step reads.
 */
@NullMarked
public final class HybridRequest {
  static final String SCORE = "__score";

  /** The column with a subquery's score or distance; after the fusion, with the combined score. */
  static final int SCORE_COLUMN = 0;

  /**
   * The column by which rows are sorted, in ascending order. After the fusion it holds the negated
   * score. The best row thus comes first, and rows with equal scores are in ascending order of key.
   */
  static final int ORDER_COLUMN = 1;

  static final Plan.Arrange BEST_FIRST =
      new Plan.Arrange(
          new RowOrder(List.of(new RowOrder.Key(ORDER_COLUMN, false))),
          0,
          Plan.Arrange.UNLIMITED,
          false);

  private static final String ORDER = "__hybrid_order";
  private static final int DIALECT_MIN = 2;

  private final HybridParser clauses;
  private final IndexDefinition definition;
  private final int dialect;

  /**
   * The names of the leading columns, which the fusion of the two rankings fills, in column order.
   */
  private final List<String> fusedColumns = new ArrayList<>(List.of(SCORE, ORDER));

  private final List<String> combinedNames;
  private final AggregateRequest tail;

  /** Parses the arguments after the index's name. */
  public HybridRequest(List<String> words, IndexDefinition definition, int defaultDialect) {
    this.clauses = new HybridParser(new Words(words), definition);
    this.definition = definition;
    this.dialect = Math.max(DIALECT_MIN, defaultDialect);
    checkCondition(clauses.text, "SEARCH", true);
    checkCondition(clauses.vector.filter(), "VSIM FILTER", false);
    String alias = clauses.scoring.alias();
    combinedNames = alias == null ? clauses.steps.scoreNames() : List.of(alias);
    addColumn(clauses.textAlias);
    addColumn(clauses.vector.alias());
    combinedNames.stream().distinct().filter(name -> !name.equals(SCORE)).forEach(this::addColumn);
    tail =
        afterFusion(
            parse(words(List.of("*", "ADDSCORES"), placeholder(ORDER), clauses.steps.steps())));
  }

  /** The arguments of the FT.AGGREGATE that finds the best matches of the text. */
  public List<String> textWords() {
    List<String> head = new ArrayList<>(List.of(clauses.text, "ADDSCORES", UnscoredTags.OPTION));
    head.addAll(clauses.textOptions);
    return words(head, window("0 - @" + SCORE), clauses.steps.unarranged());
  }

  /** The arguments of the FT.AGGREGATE that finds the nearest vectors. */
  public List<String> vectorWords() {
    String query = clauses.vector.query(scoring().window(), SCORE);
    return words(List.of(query), window("@" + SCORE), clauses.steps.unarranged());
  }

  /**
   * The cursor options, if any. With a cursor, the rankings are returned separately, and no step
   * but LOAD applies.
   */
  public AggregateRequest.@Nullable CursorOptions cursor() {
    return tail.cursor();
  }

  HybridScoring scoring() {
    return clauses.scoring;
  }

  AggregateRequest tail() {
    return tail;
  }

  /** The number of leading columns that the fusion fills. */
  int fusedColumns() {
    return fusedColumns.size();
  }

  /** The column for the score of a subquery, or -1 if the command gives that score no name. */
  int scoreColumn(boolean isVector) {
    String alias = isVector ? clauses.vector.alias() : clauses.textAlias;
    return alias == null ? -1 : fusedColumns.indexOf(alias);
  }

  private void addColumn(@Nullable String name) {
    if (name == null) {
      return;
    }
    if (fusedColumns.contains(name)) {
      throw new SearchException(
          "Could not create score alias, name already exists in query, score alias: "
              + SearchException.excerpt(name));
    }
    fusedColumns.add(name);
  }

  private List<String> window(String order) {
    return List.of(
        "APPLY",
        order,
        "AS",
        ORDER,
        "SORTBY",
        "1",
        "@" + ORDER,
        "MAX",
        Integer.toString(scoring().window()));
  }

  /** A step that only reserves a column. */
  private static List<String> placeholder(String name) {
    return List.of("LOAD", "3", "@__key", "AS", name);
  }

  private List<String> words(List<String> query, List<String> order, List<String> steps) {
    List<String> words = new ArrayList<>(query);
    words.addAll(clauses.options);
    words.addAll(List.of("DIALECT", Integer.toString(dialect)));
    words.addAll(order);
    fusedColumns.stream().skip(ORDER_COLUMN + 1).forEach(name -> words.addAll(placeholder(name)));
    words.addAll(clauses.steps.loads());
    words.addAll(clauses.hasCursor ? List.of() : steps);
    return words;
  }

  private AggregateRequest parse(List<String> words) {
    return new AggregateParser(words, dialect).followingRedis8().parse(definition);
  }

  /**
   * Derives the aggregation that the router runs on the fused rows. The router runs only the steps
   * after an aggregation's first sort. So a sort is inserted before all steps, and the router runs
   * them all.
   */
  private AggregateRequest afterFusion(AggregateRequest parsed) {
    Plan plan = parsed.plan();
    List<Plan.Stage> stages = new ArrayList<>(plan.stages());
    stages.addFirst(new Plan.Stage(List.of(), 0, BEST_FIRST));
    Map<String, Integer> columns =
        !clauses.hasCursor && clauses.steps.isGrouped() ? plan.columns() : shown(plan.columns());
    return new AggregateRequest(
        parsed.query(),
        new Plan(List.of(), List.of(), stages, columns, plan.allFieldsColumn(), false),
        parsed.cursor(),
        parsed.layout);
  }

  /**
   * The columns of the reply in Redis's order: the text score, the loaded fields, and then all
   * others.
   */
  private Map<String, Integer> shown(Map<String, Integer> all) {
    Map<String, Integer> columns = new LinkedHashMap<>();
    Stream.concat(Stream.ofNullable(clauses.textAlias), clauses.steps.loadedNames().stream())
        .forEach(name -> columns.computeIfAbsent(name, all::get));
    columns.putAll(all);
    columns.remove(ORDER);
    if (!combinedNames.contains(SCORE)) {
      columns.remove(SCORE, SCORE_COLUMN);
    }
    return columns;
  }

  private void checkCondition(String text, String clause, boolean allowsWeights) {
    Query query = parse(Stream.concat(Stream.of(text), clauses.options.stream()).toList()).query();
    var all = query.root().subtree();
    if (query.knn() != null
        || all.stream().anyMatch(each -> each.operator() instanceof Operator.VectorRange)) {
      throw new SearchException("Vector expressions are not allowed in FT.HYBRID " + clause);
    }
    if (!allowsWeights && all.stream().anyMatch(each -> each.weight() != 1)) {
      throw new SearchException("Weight attributes are not allowed in FT.HYBRID " + clause);
    }
  }
}
