package io.pontoon.common.lua.syntax;

import java.util.Set;

/** Splits source text into tokens (Lua 5.1 manual, 2.1), with one token of lookahead. */
final class Lexer {
  /**
   * Bounds the time of a compilation and the size of its result; about a megabyte of usual code.
   */
  private static final int TOKENS_MAX = 250_000;

  private static final int END = -1;
  private static final Set<String> KEYWORDS =
      Set.of(
          "and break do else elseif end false for function if in local nil not or repeat return then true until while"
              .split(" "));

  private final String source;
  private int at;
  private int line = 1;
  private int lastLine = 1;
  private int tokens;
  private Token token;
  private Token following;

  Lexer(String source) {
    this.source = source;
    token = scan();
  }

  /** The kind of the current token. */
  String kind() {
    return token.kind();
  }

  boolean is(String kind) {
    return token.kind().equals(kind);
  }

  /** Whether the token behind the current one is of this kind. */
  boolean isFollowedBy(String kind) {
    if (following == null) {
      following = scan();
    }
    return following.kind().equals(kind);
  }

  /** The line on which the current token ends. */
  int line() {
    return line;
  }

  /** The line of the token that was taken last. */
  int lastLine() {
    return lastLine;
  }

  /** Takes the current token. */
  Token take() {
    Token taken = token;
    lastLine = line;
    token = following == null ? scan() : following;
    following = null;
    return taken;
  }

  /** Takes the current token if it is of this kind. */
  boolean accept(String kind) {
    boolean found = is(kind);
    if (found) {
      take();
    }
    return found;
  }

  Token expect(String kind) {
    if (!is(kind)) {
      throw error("'" + kind + "' expected");
    }
    return take();
  }

  String name() {
    return expect(Token.NAME).text();
  }

  /** Takes the token that ends what {@code opener} began. */
  void close(String closer, String opener, int openerLine) {
    if (!is(closer) && openerLine != line) {
      throw error(
          "'" + closer + "' expected (to close '" + opener + "' at line " + openerLine + ")");
    }
    expect(closer);
  }

  /** An error at the current token. */
  SyntaxException error(String message) {
    return is("\0") ? new SyntaxException(line, message) : error(message, token.text());
  }

  private SyntaxException error(String message, String near) {
    return new SyntaxException(line, message + " near '" + Ascii.untilZero(near) + "'");
  }

  private int peek(int ahead) {
    return at + ahead < source.length() ? source.charAt(at + ahead) : END;
  }

  private Token scan() {
    if (++tokens > TOKENS_MAX) {
      throw new SyntaxException(line, "chunk has more than " + TOKENS_MAX + " tokens");
    }
    skipSpaceAndComments();
    int c = peek(0);
    if (Ascii.isDigit(c) || c == '.' && Ascii.isDigit(peek(1))) {
      return number();
    }
    if (Ascii.isWord(c)) {
      String word = wordFrom(at);
      return new Token(KEYWORDS.contains(word) ? word : Token.NAME, word, null);
    }
    return switch (c) {
      case END -> new Token(Token.END);
      case '"', '\'' -> quotedString();
      case '[' -> bracket();
      case '=', '<', '>', '~' -> symbol(peek(1) == '=' ? 2 : 1);
      case '.' -> symbol(peek(1) != '.' ? 1 : peek(2) != '.' ? 2 : 3);
      default -> symbol(1);
    };
  }

  private Token symbol(int length) {
    int first = peek(0);
    String symbol = source.substring(at, at + length);
    at += length;
    return new Token(symbol, Ascii.isControl(first) ? "char(" + first + ")" : symbol, null);
  }

  private void skipSpaceAndComments() {
    while (true) {
      if (isLineEnd()) {
        skipLineEnd();
      } else if (Ascii.isSpace(peek(0))) {
        at++;
      } else if (peek(0) == '-' && peek(1) == '-') {
        at += 2;
        skipComment();
      } else {
        return;
      }
    }
  }

  private void skipComment() {
    if (peek(0) == '[' && peek(level() + 1) == '[') {
      longText("comment");
      return;
    }
    while (peek(0) != END && !isLineEnd()) {
      at++;
    }
  }

  private boolean isLineEnd() {
    return peek(0) == '\n' || peek(0) == '\r';
  }

  private void skipLineEnd() {
    int first = source.charAt(at++);
    if (isLineEnd() && peek(0) != first) {
      at++;
    }
    line++;
  }

  private String wordFrom(int from) {
    while (Ascii.isWord(peek(0))) {
      at++;
    }
    return source.substring(from, at);
  }

  private Token number() {
    int from = at;
    while (Ascii.isDigit(peek(0)) || peek(0) == '.') {
      at++;
    }
    if (Ascii.toLower(peek(0)) == 'e') {
      at = Numerals.skipSign(source, at + 1);
    }
    String text = wordFrom(from);
    Double value = Numerals.parse(text);
    if (value == null) {
      throw error("malformed number", text);
    }
    return new Token(Token.NUMBER, text, value);
  }

  private Token quotedString() {
    char quote = source.charAt(at++);
    StringBuilder text = new StringBuilder().append(quote);
    while (peek(0) != quote) {
      if (peek(0) == END || isLineEnd()) {
        throw error("unfinished string", isLineEnd() ? text.toString() : Token.END);
      }
      char c = source.charAt(at++);
      text.append(c == '\\' && peek(0) != END ? escape(text) : c);
    }
    at++;
    String value = text.substring(1);
    return new Token(Token.STRING, text.append(quote).toString(), value);
  }

  private char escape(StringBuilder before) {
    if (isLineEnd()) {
      skipLineEnd();
      return '\n';
    }
    if (!Ascii.isDigit(peek(0))) {
      char c = source.charAt(at++);
      int known = "abfnrtv".indexOf(c);
      return known < 0 ? c : "\007\b\f\n\r\t\013".charAt(known);
    }
    int code = 0;
    for (int digits = 0; digits < 3 && Ascii.isDigit(peek(0)); digits++) {
      code = code * 10 + source.charAt(at++) - '0';
    }
    if (code > 0xff) {
      throw error("escape sequence too large", before.toString());
    }
    return (char) code;
  }

  /** How many equal signs follow the current bracket. */
  private int level() {
    int level = 0;
    while (peek(level + 1) == '=') {
      level++;
    }
    return level;
  }

  private Token bracket() {
    String signs = "=".repeat(level());
    if (peek(signs.length() + 1) == '[') {
      String value = longText("string");
      return new Token(Token.STRING, "[" + signs + "[" + value + "]" + signs + "]", value);
    }
    if (!signs.isEmpty()) {
      throw error("invalid long string delimiter", "[" + signs);
    }
    return symbol(1);
  }

  private String longText(String what) {
    int level = level();
    at += level + 2;
    if (isLineEnd()) {
      skipLineEnd();
    }
    StringBuilder text = new StringBuilder();
    while (peek(0) != ']' || level() != level || peek(level + 1) != ']') {
      if (peek(0) == END) {
        throw error("unfinished long " + what, Token.END);
      }
      if (isLineEnd()) {
        skipLineEnd();
        text.append('\n');
      } else {
        text.append(source.charAt(at++));
      }
    }
    at += level + 2;
    return text.toString();
  }
}
