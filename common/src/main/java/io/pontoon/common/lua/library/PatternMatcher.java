package io.pontoon.common.lua.library;

import io.pontoon.common.lua.syntax.Ascii;
import io.pontoon.common.lua.vm.Census;
import io.pontoon.common.lua.vm.LuaError;
import io.pontoon.common.lua.vm.Meter;
import io.pontoon.common.lua.vm.Traceable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Searches a string for a pattern (Lua 5.1 manual, 5.4.1) by backtracking. The open choices are on
 * the heap, so that a search, which may take exponential time, can pause anywhere.
 */
final class PatternMatcher extends Traceable {
  /** How the pattern is read. */
  enum Syntax {
    LITERAL,
    PATTERN,
    /** As {@code gmatch} does: a leading {@code ^} stands for itself. */
    UNANCHORED
  }

  enum Progress {
    SEARCHING,
    FOUND,
    NOT_FOUND
  }

  private static final int CAPTURES_MAX = 32;
  private static final int STEPS_PER_PIECE = 256;

  /** In place of a capture's end: it is {@code ()}. */
  private static final int POSITION = -1;

  /** A repetition that can be tried with another length, and the captures before it. */
  private static final class Choice {
    int item;
    int itemEnd;
    int shortest;
    int end;
    int captures;
    int openCaptures;
  }

  final String subject;
  private final Meter meter;
  private final String pattern;
  private final boolean literal;
  private final boolean anchored;
  private final List<Choice> choices = new ArrayList<>();

  /** Start and end of each capture. */
  private int[] bounds = new int[4];

  private int captures;

  /** One bit for each capture whose end is not yet known. */
  private int openCaptures;

  /** The greedy repetition that is still taking characters, or null. */
  private Choice growing;

  /** How many brackets of a {@code %b} are open. */
  private int balance;

  private int start;
  private int at;

  /** The place in the pattern. */
  private int item;

  PatternMatcher(Meter meter, String subject, String pattern, Syntax syntax) {
    this.meter = meter;
    this.subject = subject;
    meter.allocateString(pattern.length());
    meter.chargeScan(pattern.length());
    literal = syntax == Syntax.LITERAL;
    this.pattern = literal ? pattern : Ascii.untilZero(pattern);
    anchored = syntax == Syntax.PATTERN && pattern.startsWith("^");
  }

  boolean isAnchored() {
    return anchored;
  }

  /** Begins a search at this index. */
  void reset(int from) {
    start = from;
    at = from;
    item = anchored ? 1 : 0;
    captures = 0;
    openCaptures = 0;
    choices.clear();
  }

  /** Where the next search begins: behind the match; behind an empty one, a character later. */
  int nextStart() {
    return at == start ? at + 1 : at;
  }

  /** Searches on for a short while. */
  Progress advance() {
    long until = meter.steps() + STEPS_PER_PIECE;
    while (start <= subject.length()) {
      if (growing == null && item == pattern.length()) {
        return Progress.FOUND;
      }
      if (meter.steps() >= until) {
        return Progress.SEARCHING;
      }
      meter.charge(1);
      if (growing != null) {
        grow();
      } else if (!(literal ? matchLiteral() : matchItem()) && !backtrack()) {
        reset(anchored ? subject.length() + 1 : start + 1);
      }
    }
    return Progress.NOT_FOUND;
  }

  private boolean matchLiteral() {
    int candidate = subject.indexOf(pattern.charAt(0), start);
    int reached = candidate < 0 ? subject.length() : candidate;
    meter.chargeCopy((long) reached - start + pattern.length());
    start = reached;
    at = start + pattern.length();
    item = pattern.length();
    return subject.startsWith(pattern, start);
  }

  private boolean matchItem() {
    char first = pattern.charAt(item);
    char second = Ascii.at(pattern, item + 1);
    if (first == '(') {
      openCapture(second == ')');
      return true;
    }
    if (first == ')') {
      closeCapture();
      return true;
    }
    if (first == '$' && second == 0) {
      item++;
      return at == subject.length();
    }
    if (first == '%' && second == 'b') {
      return matchBalanced();
    }
    if (first == '%' && second == 'f') {
      return matchFrontier();
    }
    return first == '%' && Ascii.isDigit(second) ? matchCapture(second - '1') : matchClass();
  }

  private boolean accepts(int from, int end, int index) {
    meter.chargeScan(end - from);
    return index < subject.length()
        && CharacterClasses.contains(pattern, from, end, subject.charAt(index));
  }

  private boolean matchClass() {
    int from = item;
    int end = CharacterClasses.end(pattern, from);
    char repetition = Ascii.at(pattern, end);
    item = end + 1;
    boolean accepted = accepts(from, end, at);
    if (repetition != '?' && repetition != '*' && repetition != '+' && repetition != '-') {
      item = end;
      at++;
      return accepted;
    }
    if (!accepted) {
      return repetition != '+';
    }
    meter.allocate(Meter.OBJECT);
    Choice choice = new Choice();
    choice.item = from;
    choice.itemEnd = end;
    choice.shortest = repetition == '+' ? at + 1 : at;
    choice.end = repetition == '-' ? at : ++at;
    choice.captures = captures;
    choice.openCaptures = openCaptures;
    choices.add(choice);
    growing = repetition == '*' || repetition == '+' ? choice : null;
    return true;
  }

  private void grow() {
    if (accepts(growing.item, growing.itemEnd, at)) {
      growing.end = ++at;
    } else {
      growing = null;
    }
  }

  /** Gives the latest repetition its next length; returns false when all are exhausted. */
  private boolean backtrack() {
    while (!choices.isEmpty()) {
      Choice choice = choices.getLast();
      boolean lazy = pattern.charAt(choice.itemEnd) == '-';
      if (lazy ? accepts(choice.item, choice.itemEnd, choice.end) : choice.end > choice.shortest) {
        choice.end += lazy ? 1 : -1;
        at = choice.end;
        item = choice.itemEnd + 1;
        captures = choice.captures;
        openCaptures = choice.openCaptures;
        return true;
      }
      choices.removeLast();
    }
    return false;
  }

  private void openCapture(boolean isPosition) {
    if (captures == CAPTURES_MAX) {
      throw LuaError.ofLibrary("too many captures");
    }
    if (2 * captures == bounds.length) {
      bounds = Arrays.copyOf(bounds, 2 * bounds.length);
    }
    bounds[2 * captures] = at;
    bounds[2 * captures + 1] = POSITION;
    openCaptures |= isPosition ? 0 : 1 << captures;
    captures++;
    item += isPosition ? 2 : 1;
  }

  private void closeCapture() {
    if (openCaptures == 0) {
      throw LuaError.ofLibrary("invalid pattern capture");
    }
    int innermost = Integer.highestOneBit(openCaptures);
    bounds[2 * Integer.numberOfTrailingZeros(innermost) + 1] = at;
    openCaptures ^= innermost;
    item++;
  }

  private boolean isOpen(int capture) {
    return (openCaptures & 1 << capture) != 0;
  }

  /** Takes one character, and stays at the item until the brackets are balanced. */
  private boolean matchBalanced() {
    if (item + 3 >= pattern.length()) {
      throw LuaError.ofLibrary("unbalanced pattern");
    }
    char opener = pattern.charAt(item + 2);
    if (at == subject.length() || balance == 0 && subject.charAt(at) != opener) {
      balance = 0;
      return false;
    }
    char c = subject.charAt(at++);
    if (balance > 0 && c == pattern.charAt(item + 3)) {
      balance--;
    } else if (c == opener) {
      balance++;
    }
    if (balance == 0) {
      item += 4;
    }
    return true;
  }

  private boolean matchFrontier() {
    int set = item + 2;
    if (Ascii.at(pattern, set) != '[') {
      throw LuaError.ofLibrary("missing '[' after '%f' in pattern");
    }
    item = CharacterClasses.end(pattern, set);
    meter.charge(item - set);
    return !CharacterClasses.contains(pattern, set, item, at == 0 ? 0 : subject.charAt(at - 1))
        && CharacterClasses.contains(pattern, set, item, Ascii.at(subject, at));
  }

  private boolean matchCapture(int capture) {
    if (capture < 0 || capture >= captures || isOpen(capture)) {
      throw LuaError.ofLibrary("invalid capture index");
    }
    if (bounds[2 * capture + 1] == POSITION) {
      return false;
    }
    int length = bounds[2 * capture + 1] - bounds[2 * capture];
    meter.chargeCopy(length);
    item += 2;
    at += length;
    return subject.regionMatches(at - length, subject, bounds[2 * capture], length);
  }

  /** The index at which the match begins. */
  int start() {
    return start;
  }

  /** The index behind the match. */
  int end() {
    return at;
  }

  boolean hasCaptures() {
    return captures > 0;
  }

  /** A capture, counted from 0; the first is the whole match when the pattern has none. */
  Object capture(int capture) {
    if (capture == 0 && captures == 0) {
      return meter.substring(subject, start, at);
    }
    if (capture >= captures || isOpen(capture)) {
      throw LuaError.ofLibrary(
          capture >= captures ? "invalid capture index" : "unfinished capture");
    }
    int from = bounds[2 * capture];
    int to = bounds[2 * capture + 1];
    return to == POSITION ? Double.valueOf(from + 1) : meter.substring(subject, from, to);
  }

  Object[] captures() {
    Object[] values = new Object[Math.max(captures, 1)];
    Arrays.setAll(values, this::capture);
    return values;
  }

  @Override
  protected void trace(Census census) {
    census.add(subject);
    census.add(pattern);
    census.addBytes((long) choices.size() * Meter.OBJECT);
  }
}
