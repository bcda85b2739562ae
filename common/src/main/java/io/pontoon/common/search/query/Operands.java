package io.pontoon.common.search.query;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Field;
import io.pontoon.common.search.FieldType;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.Language;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.query.Operator.Origin;
import io.pontoon.common.search.query.Token.Kind;
import io.pontoon.common.search.text.TermPattern;
import io.pontoon.common.search.text.Tokenizer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Turns tokens into fields, values and leaf clauses. It substitutes parameters and enforces the
 * bounds on a query's size.
 */
@NullMarked
final class Operands {
  static final int PATTERNS_MAX = 256;

  private static final int LEAVES_MAX = 100_000;
  private static final int WORDS_MAX = 10_000;
  private static final int VECTOR_RANGES_MAX = 16;
  private static final int SUBSTITUTED_MAX = 4 * Lexer.QUERY_MAX;

  private final Lexer lexer;
  private final IndexDefinition definition;
  private final Map<String, String> params;
  private final boolean keepsStopWords;
  private final List<Operator.Pattern> patterns = new ArrayList<>();
  final Language language;

  /** See {@link QuerySettings#isStrict}. */
  final boolean isStrict;

  /** See {@link QuerySettings#repliesAsRedis8}. */
  final boolean repliesAsRedis8;

  /** As in Redis, one tag field with INDEXEMPTY allows empty tags in the rest of the query. */
  private boolean allowsEmptyTags;

  private int leaves;
  private int words;
  private int vectorRanges;
  private long substituted;

  Operands(
      Lexer lexer,
      IndexDefinition definition,
      Map<String, String> params,
      boolean keepsStopWords,
      Language language,
      QuerySettings settings) {
    this.isStrict = settings.isStrict();
    this.repliesAsRedis8 = settings.repliesAsRedis8();
    this.language = language;
    this.lexer = lexer;
    this.definition = definition;
    this.params = params;
    this.keepsStopWords = keepsStopWords;
  }

  List<Operator.Pattern> patterns() {
    return patterns;
  }

  boolean hasText() {
    return words > 0;
  }

  /** The field that a token names. An unknown one is an error, except in dialect 1. */
  @Nullable Field field(Token name) {
    Field field = definition.field(Tokenizer.unescape(name.text()));
    if (field == null && lexer.dialect() > 1) {
      throw Lexer.error("Unknown field", name);
    }
    return field;
  }

  /** Like {@link #field(Token)}; a field of another type counts as unknown. */
  @Nullable Field field(Token name, FieldType type) {
    Field field = field(name);
    if (field == null || field.type() == type) {
      return field;
    }
    if (lexer.dialect() > 1) {
      throw Lexer.error("Expected a " + type + " field", name);
    }
    return null;
  }

  /** The text of a token, or the value of the parameter that it names. */
  String value(Token token) {
    return token.kind() == Kind.PARAMETER ? parameter(token.text(), token) : token.text();
  }

  /** Reads a word, number, string or parameter, and returns its value without escapes. */
  String nextValue() {
    Token token = lexer.peek();
    boolean isValue = token.kind() == Kind.STRING || token.kind() == Kind.PARAMETER;
    if (!token.isPlain() && (!isValue || token.isAffix())) {
      throw lexer.unexpected();
    }
    lexer.next();
    return token.kind() == Kind.PARAMETER ? value(token) : Tokenizer.unescape(token.text());
  }

  boolean isStopWord(Token token) {
    return token.isPlain() && isStopWord(ByteStrings.lowerCase(token.text()));
  }

  boolean isStopWord(String lowerCaseWord) {
    return !keepsStopWords && definition.isStopWord(lowerCaseWord);
  }

  /** A text term from a word that is already normalized. */
  Clause word(String text, Origin origin) {
    limit(++words, WORDS_MAX, "words");
    return leaf(new Operator.Term(null, text, origin));
  }

  /** The clause for the tag that consists of these words; null for an unknown field. */
  @Nullable Clause tag(@Nullable Field field, List<Token> tokens) {
    List<String> written = tokens.stream().map(this::value).toList();
    if (field == null) {
      return null;
    }
    String escaped = String.join(" ", written);
    allowsEmptyTags = field.has(Field.Flag.INDEXEMPTY) || (allowsEmptyTags && repliesAsRedis8);
    if (escaped.isEmpty() && !allowsEmptyTags) {
      throw emptyNotIndexed();
    }
    Clause tag = leaf(new Operator.Term(field, normalize(field, escaped), Origin.QUOTED));
    tag.written =
        tokens.getFirst().kind() == Kind.STRING
            ? written.stream().map(Tokenizer::unescape).toList()
            : written;
    return tag;
  }

  /** Refuses an empty word if it is restricted to text fields and none of them has INDEXEMPTY. */
  void checkEmptyText(Clause clause) {
    BitSet fields = clause.fields;
    if (clause.operator instanceof Operator.Term term
        && term.text().isEmpty()
        && term.tagField() == null
        && fields != null
        && fields.stream().noneMatch(n -> definition.fields().get(n).has(Field.Flag.INDEXEMPTY))) {
      throw emptyNotIndexed();
    }
  }

  /** The clause for a wildcard, or for a token with asterisks. */
  Clause pattern(@Nullable Field tagField, Token token) {
    String text = token.text();
    if (token.kind() == Kind.WILDCARD) {
      String glob = text.startsWith("$") ? parameter(text.substring(1), token) : text;
      return pattern(tagField, new TermPattern(TermPattern.Kind.WILDCARD, fold(tagField, glob), 0));
    }
    TermPattern.Kind kind = TermPattern.Kind.PREFIX;
    if (token.starBefore()) {
      kind = token.starAfter() ? TermPattern.Kind.INFIX : TermPattern.Kind.SUFFIX;
    }
    return pattern(tagField, new TermPattern(kind, normalize(tagField, value(token)), 0));
  }

  Clause pattern(@Nullable Field tagField, TermPattern terms) {
    limit(patterns.size() + 1, PATTERNS_MAX, "prefix, suffix, wildcard and fuzzy terms");
    if (terms.text().length() > TermPattern.LENGTH_MAX) {
      String kind = terms.kind() == TermPattern.Kind.WILDCARD ? "Wildcard" : terms.kind().name();
      throw new SearchException(
          "Syntax error: %s query string is too long: a query is limited to %d bytes in one pattern"
              .formatted(kind, TermPattern.LENGTH_MAX),
          exceeded(TermPattern.LENGTH_MAX, "bytes in one pattern"));
    }
    words += tagField == null ? 1 : 0;
    return leaf(register(tagField, tagField == null ? terms.inLanguage(language) : terms));
  }

  /** Adds a pattern to the query's list of patterns, and numbers it by its position there. */
  Operator.Pattern register(@Nullable Field tagField, TermPattern terms) {
    patterns.add(new Operator.Pattern(patterns.size(), tagField, terms));
    return patterns.getLast();
  }

  Clause leaf(Operator operator) {
    limit(++leaves, LEAVES_MAX, "terms and conditions");
    if (operator instanceof Operator.VectorRange) {
      limit(++vectorRanges, VECTOR_RANGES_MAX, "vector ranges");
    }
    return new Clause(operator);
  }

  static String normalize(@Nullable Field tagField, String escaped) {
    return fold(tagField, Tokenizer.unescape(escaped));
  }

  static void limit(long count, long most, String what) {
    if (count > most) {
      throw new SearchException(exceeded(most, what));
    }
  }

  static String exceeded(long most, String what) {
    return "Syntax error: a query is limited to " + most + " " + what;
  }

  private static String fold(@Nullable Field tagField, String text) {
    boolean keepsCase = tagField != null && tagField.has(Field.Flag.CASESENSITIVE);
    return keepsCase ? text : ByteStrings.lowerCase(text);
  }

  private String parameter(String name, Token token) {
    if (lexer.dialect() == 1) {
      throw new SearchException(
          Lexer.error("Syntax error", token).reply() + "; parameters need DIALECT 2");
    }
    String value = params.get(name);
    if (value == null) {
      throw new SearchException("No such parameter `" + SearchException.excerpt(name) + "`");
    }
    substituted += value.length();
    limit(substituted, SUBSTITUTED_MAX, "bytes of parameter values");
    return value;
  }

  private static SearchException emptyNotIndexed() {
    return new SearchException(
        "Use `INDEXEMPTY` in field creation in order to index and query for empty strings");
  }
}
