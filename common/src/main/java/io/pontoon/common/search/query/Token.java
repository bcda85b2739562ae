package io.pontoon.common.search.query;

import org.jspecify.annotations.NullMarked;

/**
 * One token of a query.
 *
 * @param text without its quotes or leading sign, but with its escapes
 * @param offset its position in the query
 * @param starBefore whether an asterisk directly precedes this word, number, string or parameter
 * @param starAfter whether one directly follows it
 */
@NullMarked
record Token(Kind kind, String text, int offset, boolean starBefore, boolean starAfter) {
  enum Kind {
    WORD,
    NUMBER,
    /** A quoted string, from dialect 2 on. */
    STRING,
    /** The pattern of {@code w'...'}. */
    WILDCARD,
    /** A name after {@code $}. */
    PARAMETER,
    /** A name after {@code @}. */
    FIELD,
    /** Punctuation, an arrow or a comparison. */
    SYMBOL,
    END
  }

  Token(Kind kind, String text, int offset) {
    this(kind, text, offset, false, false);
  }

  boolean is(String symbol) {
    return kind == Kind.SYMBOL && text.equals(symbol);
  }

  boolean isAffix() {
    return starBefore || starAfter;
  }

  /** Whether the token is a word or a number without asterisks. */
  boolean isPlain() {
    return (kind == Kind.WORD || kind == Kind.NUMBER) && !isAffix();
  }

  boolean isKeyword(String keyword) {
    return isPlain() && text.equalsIgnoreCase(keyword);
  }
}
