package io.pontoon.node.search.query;

import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.query.Excerpts;
import io.pontoon.common.search.text.Tokenizer;
import io.pontoon.node.search.match.MatchedTerm;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Groups the matching words of a text into passages, and renders HIGHLIGHT and SUMMARIZE. */
@NullMarked
final class Passages {
  /** A match that is more than this many words after the previous one begins a new passage. */
  private static final int GAP_MAX = 8;

  /** SUMMARIZE's LEN counts words, and Redis converts it to bytes with this factor. */
  private static final int BYTES_OF_WORD = 6;

  private static final Comparator<Passage> WORST_FIRST =
      Comparator.<Passage>comparingDouble(passage -> passage.score)
          .thenComparingInt(passage -> -passage.firstMatch);

  private static final class Passage {
    int firstMatch;
    int matchCount;
    int firstPosition;
    int lastPosition;
    double score;
  }

  /** False if texts are cut as in release 0.5.0. */
  final boolean repliesAsRedis8;

  private final String text;
  private final Excerpts.@Nullable Summary summary;
  private final String open;
  private final String close;
  private final long maxBytes;
  private final PriorityQueue<Passage> best = new PriorityQueue<>(WORST_FIRST);
  private final Set<String> currentTerms = new LinkedHashSet<>();
  private Passage current = new Passage();

  /** The start and end of each match. */
  private int[] bounds = new int[16];

  private int matches;

  Passages(
      String text,
      Excerpts.@Nullable Highlight highlight,
      Excerpts.@Nullable Summary summary,
      long maxBytes,
      boolean repliesAsRedis8) {
    this.repliesAsRedis8 = repliesAsRedis8;
    this.text = text;
    this.summary = summary;
    this.maxBytes = maxBytes;
    open = highlight == null ? "" : highlight.open();
    close = highlight == null ? "" : highlight.close();
  }

  String text() {
    return text;
  }

  /** Adds the next match: its bytes, and its position among the words. */
  void add(int start, int end, int position, MatchedTerm term) {
    long separator = summary == null ? 0 : summary.separator().length();
    if (text.length() + (matches + 1L) * (open.length() + close.length() + separator + 8)
        > maxBytes) {
      throw SearchException.tooLarge(maxBytes);
    }
    if (current.matchCount == 0 || position - current.lastPosition > GAP_MAX) {
      endPassage();
      current.firstMatch = matches;
      current.firstPosition = position;
    }
    current.matchCount++;
    current.lastPosition = position;
    current.score += currentTerms.add(term.text()) ? term.idf() : 0;
    if (2 * matches == bounds.length) {
      bounds = Arrays.copyOf(bounds, 2 * bounds.length);
    }
    bounds[2 * matches] = start;
    bounds[2 * matches++ + 1] = end;
  }

  String render() {
    StringBuilder out = new StringBuilder();
    if (summary == null) {
      append(0, text.length(), 0, matches, out);
      return out.toString();
    }
    if (matches == 0) {
      long words = (long) summary.fragments() * summary.length();
      return repliesAsRedis8 ? head(words) : headOfRedis7(words * BYTES_OF_WORD);
    }
    endPassage();
    List<Passage> chosen = new ArrayList<>(best);
    chosen.sort(Comparator.comparingInt(passage -> passage.firstMatch));
    for (int i = 0; i < chosen.size(); i++) {
      int from = i == 0 ? 0 : end(chosen.get(i - 1));
      int last = i + 1 == chosen.size() ? text.length() - 1 : start(chosen.get(i + 1));
      out.append(withContext(chosen.get(i), from, last, summary.length()))
          .append(summary.separator());
    }
    return out.toString();
  }

  private void endPassage() {
    if (summary != null && current.matchCount > 0) {
      best.add(current);
      if (best.size() > summary.fragments()) {
        best.remove();
      }
    }
    current = new Passage();
    currentTerms.clear();
  }

  /**
   * Returns a passage with whole words of context around it. The context stays between the byte
   * offsets {@code floor} and {@code ceiling}.
   */
  private String withContext(Passage passage, int floor, int ceiling, int words) {
    int from = start(passage);
    int to = end(passage);
    int inner = passage.lastPosition - passage.firstPosition + 1 - passage.matchCount;
    if (words > inner) {
      long reach = (words - inner) / 2 * (long) BYTES_OF_WORD;
      from = skipWord((int) Math.max(floor, from - reach), from, 1);
      to = Math.max(to, skipWord((int) Math.min(ceiling, to + reach), to, -1) + 1);
      while (isInsideCharacter(from) && from < start(passage)) {
        from++;
      }
      while (isInsideCharacter(to) && to > end(passage)) {
        to--;
      }
    }
    StringBuilder out = new StringBuilder();
    append(from, to, passage.firstMatch, passage.matchCount, out);
    return collapseSpaces(out);
  }

  private boolean isInsideCharacter(int at) {
    return at < text.length() && (text.charAt(at) & 0xc0) == 0x80;
  }

  /**
   * Moves a byte offset towards {@code limit}, past a partial word and the separators next to it.
   */
  private int skipWord(int from, int limit, int direction) {
    int at = from;
    while ((limit - at) * direction > 0 && !mayCutAt(at)) {
      at += direction;
    }
    if (at == limit && direction * (limit - from) > 0 && Tokenizer.isWordByte(text.charAt(at))) {
      return from; // Chinese words follow each other without separators.
    }
    while ((limit - at) * direction > 0 && mayCutAt(at)) {
      at += direction;
    }
    return at;
  }

  /**
   * Whether a passage may end here. Redis 8 ends one at punctuation or a blank, but not at a line
   * break.
   */
  private boolean mayCutAt(int at) {
    char c = text.charAt(at);
    return !Tokenizer.isWordByte(c) && (!repliesAsRedis8 || (c != '\n' && c != '\r'));
  }

  /** The summary of a text without matches. */
  private String head(long words) {
    long length = (Math.min(words, text.length()) + 1) * BYTES_OF_WORD;
    if (length >= text.length()) {
      return collapseSpaces(text);
    }
    int end = (int) length;
    while (end > 0 && Tokenizer.isWordByte(text.charAt(end - 1))) {
      end--;
    }
    // A text without separators is cut within a word, but never within a UTF-8 character.
    if (end == 0) {
      end = (int) length - BYTES_OF_WORD;
      while (end > 0 && isInsideCharacter(end)) {
        end--;
      }
    }
    return collapseSpaces(text.subSequence(0, end)).stripTrailing();
  }

  private String headOfRedis7(long length) {
    if (length >= text.length()) {
      return collapseSpaces(text);
    }
    int end = (int) length;
    while (end > 0 && !mayCutAt(end)) {
      end--;
    }
    while (end > 0 && mayCutAt(end)) {
      end--;
    }
    end++;
    if (end == 1 && !mayCutAt(Math.min(1, text.length() - 1))) {
      end = (int) length;
      while (end > 0 && isInsideCharacter(end)) {
        end--;
      }
    }
    return collapseSpaces(text.subSequence(0, end));
  }

  private void append(int from, int to, int firstMatch, int count, StringBuilder out) {
    int at = from;
    for (int match = firstMatch; match < firstMatch + count; match++) {
      if (match > firstMatch && at == bounds[2 * match]) {
        out.setLength(out.length() - close.length()); // merge adjacent Chinese words
      } else {
        out.append(text, at, bounds[2 * match]).append(open);
      }
      at = bounds[2 * match + 1];
      out.append(text, bounds[2 * match], at).append(close);
    }
    out.append(text, at, to);
  }

  private int start(Passage passage) {
    return bounds[2 * passage.firstMatch];
  }

  private int end(Passage passage) {
    return bounds[2 * (passage.firstMatch + passage.matchCount) - 1];
  }

  private static String collapseSpaces(CharSequence passage) {
    StringBuilder out = new StringBuilder(passage.length());
    for (int i = 0; i < passage.length(); i++) {
      char c = passage.charAt(i);
      if (!Character.isWhitespace(c)) {
        out.append(c);
      } else if (i == 0 || !Character.isWhitespace(passage.charAt(i - 1))) {
        out.append(' ');
      }
    }
    return out.toString();
  }
}
