package io.pontoon.common.search.expression;

import io.pontoon.common.search.SearchException;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;

/** Splits an expression into tokens, one at a time. */
@NullMarked
final class Tokens {
  enum Kind {
    NUMBER,
    STRING,
    PROPERTY,
    NAME,
    SYMBOL,
    END
  }

  private static final List<String> PAIRS = List.of("==", "!=", "<=", ">=", "&&", "||");

  private final String text;
  private int start;
  private int end;
  private Kind kind = Kind.END;
  private String content = "";

  Tokens(String text) {
    this.text = text;
    advance();
  }

  Kind kind() {
    return kind;
  }

  /** The current token, without quotes, escapes or a property's {@code @}. */
  String content() {
    return content;
  }

  /** Returns the current token's content and moves on. */
  String take() {
    String taken = content;
    advance();
    return taken;
  }

  boolean accept(String symbol) {
    boolean found = kind == Kind.SYMBOL && content.equals(symbol);
    if (found) {
      advance();
    }
    return found;
  }

  SearchException syntaxError() {
    return new SearchException(
        "Syntax error at offset "
            + start
            + " near '"
            + SearchException.excerpt(text.substring(start, end))
            + "'");
  }

  private void advance() {
    skip(c -> c <= ' ');
    start = end;
    int first = at(end);
    if (first < 0) {
      kind = Kind.END;
      content = "";
    } else if (first == '"' || first == '\'') {
      end++;
      kind = Kind.STRING;
      content = unescaped(c -> c != first);
      if (at(end) != first) {
        throw syntaxError();
      }
      end++;
    } else if (first == '@') {
      end++;
      kind = Kind.PROPERTY;
      content = unescaped(c -> isNamePart(c) || c > 0x7f);
      if (content.isEmpty()) {
        throw syntaxError();
      }
    } else {
      kind = plainToken(first);
      content = text.substring(start, end);
    }
  }

  private Kind plainToken(int first) {
    if (isDigit(first) || (first == '.' && isDigit(at(end + 1)))) {
      skip(c -> isDigit(c) || c == '.');
      int digits = end + (at(end + 1) == '-' || at(end + 1) == '+' ? 2 : 1);
      if ((at(end) == 'e' || at(end) == 'E') && isDigit(at(digits))) {
        end = digits;
        skip(Tokens::isDigit);
      }
      return Kind.NUMBER;
    }
    if (isNamePart(first)) {
      skip(Tokens::isNamePart);
      return text.substring(start, end).equalsIgnoreCase("inf") ? Kind.NUMBER : Kind.NAME;
    }
    end += PAIRS.stream().anyMatch(pair -> text.startsWith(pair, start)) ? 2 : 1;
    return Kind.SYMBOL;
  }

  /** Reads characters that belong to a token. A backslash escapes punctuation and spaces. */
  private String unescaped(IntPredicate belongs) {
    StringBuilder read = new StringBuilder();
    while (end < text.length()) {
      int next = at(end + 1);
      if (at(end) == '\\' && next >= 0 && next < 0x7f && (next == '_' || !isNamePart(next))) {
        end++;
      } else if (!belongs.test(at(end))) {
        break;
      }
      read.append(text.charAt(end++));
    }
    return read.toString();
  }

  private void skip(IntPredicate belongs) {
    while (end < text.length() && belongs.test(at(end))) {
      end++;
    }
  }

  private int at(int position) {
    return position < text.length() ? text.charAt(position) : -1;
  }

  private static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  private static boolean isNamePart(int c) {
    return isDigit(c) || c == '_' || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
  }
}
