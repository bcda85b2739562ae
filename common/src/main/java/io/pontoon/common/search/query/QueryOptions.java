package io.pontoon.common.search.query;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Field;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.Language;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.SearchSetting;
import io.pontoon.common.search.Words;
import io.pontoon.common.search.query.Operator.Logic;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Collects the options that FT.SEARCH and FT.AGGREGATE share, then parses the query with them. */
@NullMarked
public final class QueryOptions {
  public static final int DIALECT_MAX = 4;

  /** The option by which routers pass pairs of a query's word and one of its synonyms. */
  public static final String SYNONYMS = "_SYNONYMS";

  private final Map<String, String> params = new LinkedHashMap<>();
  private final List<Clause> filters = new ArrayList<>();
  private final Map<String, Set<String>> synonyms = new LinkedHashMap<>();
  private int dialect;
  private boolean verbatim;
  private boolean scoresTags = true;
  private boolean keepsStopWords;
  private boolean inOrder;
  private int slop = Clause.ANY_SLOP;
  private long timeoutMillis;
  private final QuerySettings settings = new QuerySettings();
  private @Nullable Scorer scorer;
  private String payload = "";
  private String expander = WordExpansion.ALL;
  private boolean expands;
  private boolean namesDialect;
  private @Nullable Language language;
  private List<String> inFields = List.of();

  public QueryOptions(int defaultDialect) {
    dialect = defaultDialect;
  }

  /** Reads one of the shared options, if the next word begins one. */
  public boolean accept(Words words) {
    if (words.accept("VERBATIM")) {
      verbatim = true;
    } else if (words.accept("NOSTOPWORDS")) {
      keepsStopWords = true;
    } else if (words.accept(UnscoredTags.OPTION)) {
      scoresTags = false;
    } else if (words.accept("INORDER")) {
      inOrder = true;
    } else if (words.accept("SLOP")) {
      slop = words.nextInt("SLOP", Clause.ANY_SLOP, Integer.MAX_VALUE);
    } else if (words.accept("PARAMS")) {
      readParams(words.counted("PARAMS"));
    } else if (words.accept("DIALECT")) {
      dialect = readDialect(words);
      namesDialect = true;
    } else if (words.accept("FORMAT")) {
      expands = readFormat(words);
    } else if (words.position() == 1 && words.accept(QuerySettings.OPTION)) {
      settings.read(words);
    } else if (words.accept("PAYLOAD")) {
      payload = words.next("PAYLOAD");
    } else if (words.accept("BM25STD_TANH_FACTOR")) {
      readTanhFactor(words);
    } else if (words.accept("TIMEOUT")) {
      timeoutMillis = words.nextLong("TIMEOUT", 0, Long.MAX_VALUE);
    } else if (words.accept("SCORER")) {
      scorer = Scorer.parse(words.next("SCORER"));
    } else if (words.accept("LANGUAGE")) {
      language = Language.parse(words.next("LANGUAGE"), "No such language");
    } else if (words.accept("EXPANDER")) {
      String name = words.next("EXPANDER").toUpperCase(Locale.ROOT);
      expander = settings.repliesAsRedis8() ? name : WordExpansion.ALL;
    } else if (words.accept(SYNONYMS)) {
      for (Words pairs = new Words(words.counted(SYNONYMS)); pairs.hasNext(); ) {
        synonyms.computeIfAbsent(pairs.next(), _ -> new TreeSet<>()).add(pairs.next(SYNONYMS));
      }
    } else if (words.accept("INFIELDS")) {
      inFields = words.counted("INFIELDS");
    } else if (words.accept("INKEYS")) {
      List<String> keys = words.counted("INKEYS");
      if (!keys.isEmpty()) {
        filter(new Operator.Keys(keys));
      }
    } else {
      return false;
    }
    return true;
  }

  /**
   * Parses a query and checks it against an index's schema.
   *
   * @param wantsScores whether the caller reads the scores of matches
   */
  public Query parse(String text, IndexDefinition definition, boolean wantsScores) {
    Query query = parseWithoutBlobs(text, definition, wantsScores);
    query.root().visit(QueryOptions::checkBlob);
    if (query.knn() != null) {
      query.knn().checkBlob();
      query.knn().checkPolicy(query.root().operator != Logic.ALL);
    }
    return query;
  }

  /** Like {@link #parse}, but takes vectors of any size, as FT.EXPLAIN does. */
  Query parseWithoutBlobs(String text, IndexDefinition definition, boolean wantsScores) {
    Lexer lexer = new Lexer(text, dialect, settings.repliesAsRedis8());
    Language stemming = language == null ? definition.language() : language;
    Operands operands = new Operands(lexer, definition, params, keepsStopWords, stemming, settings);
    QueryParser parser = new QueryParser(lexer, operands, limitsPositions(text));
    Clause root = parser.parse();
    if (!inFields.isEmpty()) {
      root.restrict(fieldNumbers(definition));
    }
    root.visit(this::applyProximity);
    root.visit(operands::checkEmptyText);
    if (settings.isStrict()) {
      root.visit(clause -> StrictClauses.check(clause, definition));
      if (definition.has(IndexDefinition.Option.NOFIELDS)) {
        root.visit(Clause::unrestrict);
      }
    }
    if (!scoresTags) {
      root.visit(UnscoredTags::apply);
    }
    if (!filters.isEmpty()) {
      root = new Clause(Logic.AND, List.of(root));
      root.children.addAll(filters);
    }

    addForms(root, text, definition, operands);
    VectorClause knn = parser.knn();
    return new Query(
        definition,
        root,
        knn,
        distances(root, knn, definition),
        operands.patterns(),
        operands.hasText(),
        wantsScores,
        scorer == null ? Scorer.parse(settings.text(SearchSetting.DEFAULT_SCORER)) : scorer,
        stemming,
        dialect,
        Collections.unmodifiableMap(params),
        timeoutMillis,
        settings,
        payload,
        format());
  }

  /**
   * Adds the alternative forms, such as stems and normalized spellings, in which the query's words
   * and patterns may be indexed.
   */
  private void addForms(Clause root, String text, IndexDefinition definition, Operands operands) {
    if (settings.isStrict() && text.contains("\\+")) {
      root.subtree().forEach(WordExpansion::addWrittenStem);
    }
    if (!verbatim && operands.hasText()) {
      new WordExpansion(definition, operands.language, synonyms, expander).expand(root, null);
    }
    if (operands.language == Language.CHINESE) {
      if (verbatim || !WordExpansion.uses(expander, "SBSTEM")) {
        root.subtree().forEach(clause -> WordExpansion.addNormalized(clause, Language.CHINESE));
      }
      root.subtree().forEach(clause -> SpanningAffixes.add(clause, operands));
    }
  }

  /** Whether an option or an attribute may limit the distance or the order of words. */
  private boolean limitsPositions(String text) {
    String lower = text.toLowerCase(Locale.ROOT);
    return inOrder
        || slop != Clause.ANY_SLOP
        || lower.contains("$slop")
        || lower.contains("$inorder");
  }

  public QuerySettings settings() {
    return settings;
  }

  int dialect() {
    return dialect;
  }

  boolean namesScorer() {
    return scorer != null;
  }

  private Query.Format format() {
    if (!expands) {
      return Query.Format.STRING;
    }
    return namesDialect && dialect < 3 ? Query.Format.CONFLICTING : Query.Format.EXPAND;
  }

  private static boolean readFormat(Words words) {
    if (!words.hasNext()) {
      throw new SearchException("Need an argument for FORMAT", Words.missing("FORMAT").reply());
    }
    boolean expands = words.accept("EXPAND");
    if (!expands && !words.accept("STRING")) {
      throw new SearchException(
          "FORMAT " + SearchException.excerpt(words.next()) + " is not supported");
    }
    return expands;
  }

  private void readTanhFactor(Words words) {
    if (!words.hasNext()) {
      throw new SearchException("Need an argument for BM25STD_TANH_FACTOR");
    }
    try {
      settings.set(SearchSetting.BM25STD_TANH_FACTOR, words.next());
    } catch (SearchException e) {
      throw new SearchException("BM25STD_TANH_FACTOR must be between 1 and 10000 inclusive");
    }
  }

  /** Adds a condition that every result must meet in addition to the query. */
  void filter(Operator operator) {
    if (filters.size() == Operands.PATTERNS_MAX) {
      throw new SearchException("A query is limited to " + filters.size() + " filter options");
    }
    filters.add(new Clause(operator));
  }

  private static int readDialect(Words words) {
    if (!words.hasNext()) {
      throw new SearchException("Need an argument for DIALECT");
    }
    double number = ByteStrings.number(words.next());
    if (!(number >= 1 && number <= DIALECT_MAX && number == Math.rint(number))) {
      throw new SearchException(
          "DIALECT requires a non negative integer >=1 and <= " + DIALECT_MAX);
    }
    return (int) number;
  }

  private static void checkBlob(Clause clause) {
    if (clause.operator instanceof Operator.VectorRange range) {
      range.vector().checkBlob();
    }
  }

  private void readParams(List<String> pairs) {
    if (!params.isEmpty()) {
      throw new SearchException(
          "Multiple PARAMS are not allowed. Parameters can be defined only once");
    }
    if (pairs.size() % 2 != 0) {
      throw new SearchException("Parameters must be specified in PARAM VALUE pairs");
    }
    for (int i = 0; i < pairs.size(); i += 2) {
      if (params.put(pairs.get(i), pairs.get(i + 1)) != null) {
        throw new SearchException(
            "Duplicate parameter `" + SearchException.excerpt(pairs.get(i)) + "`");
      }
    }
  }

  private BitSet fieldNumbers(IndexDefinition definition) {
    BitSet numbers = new BitSet();
    for (String name : inFields) {
      Field field = definition.field(name);
      if (field != null) {
        numbers.set(field.number());
      }
    }
    return numbers;
  }

  private void applyProximity(Clause clause) {
    if (clause.operator == Logic.AND) {
      clause.slop = clause.slop == Clause.ANY_SLOP ? slop : clause.slop;
      if (clause.inOrder == null && inOrder) {
        clause.inOrder = true;
      }
      if (clause.inOrder()) {
        clause.children.sort(Comparator.comparingInt(child -> child.offset));
      }
    }
  }

  private static List<VectorClause> distances(
      Clause root, @Nullable VectorClause knn, IndexDefinition definition) {
    List<VectorClause> distances = new ArrayList<>();
    if (knn != null) {
      distances.add(knn);
    }
    root.visit(clause -> {
      if (clause.operator instanceof Operator.VectorRange range
          && range.vector().yieldsDistance()) {
        distances.add(range.vector());
      }
    });
    List<String> names = new ArrayList<>();
    for (VectorClause vector : distances) {
      String name = vector.distanceName();
      if (definition.field(name) != null || names.contains(name)) {
        throw new SearchException(
            "Property `"
                + SearchException.excerpt(name)
                + (names.contains(name)
                    ? "` specified more than once"
                    : "` already exists in schema"));
      }
      names.add(name);
    }
    return distances;
  }
}
