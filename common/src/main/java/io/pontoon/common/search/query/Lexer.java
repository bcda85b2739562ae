package io.pontoon.common.search.query;

import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.query.Token.Kind;
import io.pontoon.common.search.text.Tokenizer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Splits a query into tokens. Punctuation without a meaning separates words, as in Redis. */
@NullMarked
final class Lexer {
  static final int QUERY_MAX = 1 << 20;

  private static final String SYMBOLS = "|(){}[]:;-~*%\"";
  private static final List<String> COMPARISONS = List.of("==", "!=", ">=", "<=", ">", "<");

  private final String text;
  private final int dialect;
  private final List<Token> ahead = new ArrayList<>();

  /** Whether {@code 1.e3} is one number. */
  private final boolean takesBareDot;

  private int at;
  private boolean afterField;
  private boolean afterComparison;
  private Token last = new Token(Kind.END, "", 0);

  Lexer(String text, int dialect, boolean repliesAsRedis8) {
    this.takesBareDot = repliesAsRedis8 && dialect > 1;
    if (text.length() > QUERY_MAX) {
      throw new SearchException(
          "Syntax error: a query is limited to " + QUERY_MAX + " bytes; split it into several");
    }
    this.text = text;
    this.dialect = dialect;
  }

  int dialect() {
    return dialect;
  }

  Token peek() {
    return peek(0);
  }

  Token peek(int distance) {
    while (ahead.size() <= distance) {
      Token token = scan();
      afterComparison = afterField && COMPARISONS.contains(token.text());
      afterField = token.kind() == Kind.FIELD;
      ahead.add(token);
    }
    return ahead.get(distance);
  }

  Token next() {
    Token token = peek();
    ahead.removeFirst();
    if (token.kind() != Kind.END && token.kind() != Kind.SYMBOL) {
      last = token;
    }
    return token;
  }

  boolean accept(String symbol) {
    boolean found = peek().is(symbol);
    if (found) {
      next();
    }
    return found;
  }

  void expect(String symbol) {
    if (!accept(symbol)) {
      throw unexpected();
    }
  }

  Token expect(Kind kind) {
    if (peek().kind() != kind || peek().isAffix()) {
      throw unexpected();
    }
    return next();
  }

  /** The syntax error for the next token. Like Redis's, it quotes the nearest word. */
  SearchException unexpected() {
    Token token = peek();
    boolean wordless = token.kind() == Kind.END || token.kind() == Kind.SYMBOL;
    int offset = token.kind() == Kind.END ? last.offset() : token.offset();
    return error("Syntax error", new Token(token.kind(), (wordless ? last : token).text(), offset));
  }

  static SearchException error(String cause, Token token) {
    return new SearchException(
        cause + " at offset " + token.offset() + " near " + SearchException.excerpt(token.text()));
  }

  private Token scan() {
    while (at < text.length()) {
      Token token = afterField && dialect > 1 ? comparison() : null;
      token = token == null ? operand() : token;
      if (token != null) {
        return token;
      }
      int start = at++;
      if (text.startsWith("=>", start)) {
        at++;
        return new Token(Kind.SYMBOL, "=>", start);
      }
      // If a stray operator character were skipped, "!>=" would be read as its opposite, ">=".
      boolean isStray =
          (afterField || afterComparison) && dialect > 1 && "=<>!".indexOf(text.charAt(start)) >= 0;
      if (isStray || SYMBOLS.indexOf(text.charAt(start)) >= 0) {
        return new Token(Kind.SYMBOL, text.substring(start, at), start);
      }
    }
    return new Token(Kind.END, "", at);
  }

  private @Nullable Token comparison() {
    for (String symbol : COMPARISONS) {
      if (text.startsWith(symbol, at)) {
        at += symbol.length();
        return new Token(Kind.SYMBOL, symbol, at - symbol.length());
      }
    }
    return null;
  }

  private @Nullable Token operand() {
    int start = at;
    if (charAt(start) == '@' && wordEnd(start + 1) > start + 1) {
      at = wordEnd(start + 1);
      return new Token(Kind.FIELD, text.substring(start + 1, at), start);
    }
    int wildcardEnd = charAt(start) == 'w' ? stringEnd(start + 1) : -1;
    if (wildcardEnd > 0) {
      at = wildcardEnd;
      return new Token(Kind.WILDCARD, text.substring(start + 2, at - 1), start);
    }
    boolean starBefore = charAt(start) == '*';
    int from = starBefore ? start + 1 : start;
    int stringEnd = stringEnd(from);
    if (stringEnd > 0) {
      return starred(Kind.STRING, text.substring(from + 1, stringEnd - 1), stringEnd, starBefore);
    }
    if (charAt(from) == '$' && wordEnd(from + 1) > from + 1) {
      int end = wordEnd(from + 1);
      return starred(Kind.PARAMETER, text.substring(from + 1, end), end, starBefore);
    }
    int numberEnd = numberEnd(from);
    int wordEnd = wordEnd(from);
    int end = Math.max(numberEnd, wordEnd);
    Kind kind = numberEnd >= wordEnd ? Kind.NUMBER : Kind.WORD;
    return end == from ? null : starred(kind, text.substring(from, end), end, starBefore);
  }

  private Token starred(Kind kind, String content, int end, boolean starBefore) {
    boolean starAfter = charAt(end) == '*';
    Token token = new Token(kind, content, at, starBefore, starAfter);
    at = starAfter ? end + 1 : end;
    return token;
  }

  private int wordEnd(int from) {
    int end = from;
    while (true) {
      if (Tokenizer.isWordByte(charAt(end))) {
        end++;
      } else if (Tokenizer.isEscape(text, end)) {
        end += 2;
      } else {
        return end;
      }
    }
  }

  /** The position after a quoted string that begins here, or -1. */
  private int stringEnd(int from) {
    char quote = charAt(from);
    if (dialect == 1 || (quote != '"' && quote != '\'')) {
      return -1;
    }
    // Parsing stays linear: only one scan can reach the query's end, as escaped quotes open no
    // string.
    int end = from + 1;
    while (end < text.length() && text.charAt(end) != quote) {
      end += text.charAt(end) == '\\' ? 2 : 1;
    }
    return end < text.length() ? end + 1 : -1;
  }

  /** The position after a number that begins here, or {@code from}. */
  private int numberEnd(int from) {
    int digits = charAt(from) == '-' || charAt(from) == '+' ? from + 1 : from;
    if (text.regionMatches(true, digits, "inf", 0, 3) && wordEnd(digits) == digits + 3) {
      return digits + 3;
    }
    if (text.regionMatches(true, digits, "infinity", 0, 8) && wordEnd(digits) == digits + 8) {
      return digits + 8;
    }
    int end = digitsEnd(digits);
    if (charAt(end) == '.' && digitsEnd(end + 1) > end + 1) {
      end = digitsEnd(end + 1);
    }
    if (end == digits) {
      return from;
    }
    int letter = takesBareDot && charAt(end) == '.' && digitsEnd(digits) == end ? end + 1 : end;
    if (charAt(letter) == 'e' || charAt(letter) == 'E') {
      int exponent = letter + (charAt(letter + 1) == '-' || charAt(letter + 1) == '+' ? 2 : 1);
      end = digitsEnd(exponent) > exponent ? digitsEnd(exponent) : end;
    }
    return end;
  }

  private int digitsEnd(int from) {
    int end = from;
    while (charAt(end) >= '0' && charAt(end) <= '9') {
      end++;
    }
    return end;
  }

  private char charAt(int position) {
    return position < text.length() ? text.charAt(position) : ' ';
  }
}
