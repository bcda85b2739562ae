package io.pontoon.node.command.suggestion;

import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Work;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds the best completions of a prefix, with Redis's ranking. */
@NullMarked
final class Completions {
  /** The cost of one dictionary lookup, relative to reading an entry. */
  private static final int ENTRIES_OF_SEEK = 16;

  private static final double FUZZY_FACTOR = StrictMath.exp(-2);
  private static final Comparator<Completion> WORST_FIRST =
      Comparator.comparingDouble(Completion::score)
          .thenComparing(Completion::position, Comparator.reverseOrder())
          .thenComparing(Completion::text, Comparator.reverseOrder());

  record Completion(String text, float score, int position) {}

  private final Execution x;
  private final Suggestions dictionary;
  private final String prefix;
  private final int typedBytes;
  private final int typedCharacters;
  private final long most;
  private final PriorityQueue<Completion> best = new PriorityQueue<>(WORST_FIRST);

  Completions(Execution x, Suggestions dictionary, String typed, long most) {
    this.x = x;
    this.dictionary = dictionary;
    this.prefix = Texts.fold(typed);
    this.typedBytes = typed.length();
    this.typedCharacters = Suggestions.characters(typed);
    this.most = most;
  }

  /** Returns the completions, best first; null if there are too many to examine. */
  @Nullable List<Completion> find(boolean fuzzy) {
    NavigableSet<String> prefixes = new TreeSet<>(List.of(prefix));
    if (fuzzy && !addNeighbors(prefixes)) {
      return null;
    }
    long exactFrom = dictionary.rankOf(prefix);
    long exactTo = dictionary.rankAfter(prefix);
    long done = 0;
    for (String each : prefixes) {
      long from = Math.max(done, dictionary.rankOf(each));
      done = Math.max(from, dictionary.rankAfter(each));
      if (!x.mayLookAt(done - from + 2 * ENTRIES_OF_SEEK)
          || !x.result.fitsElements(Math.min(most, best.size() + done - from))) {
        return null;
      }
      long[] rank = {from};
      dictionary.visit(
          from,
          done,
          entry -> {
            offer(entry, rank[0] >= exactFrom && rank[0] < exactTo ? 1 : FUZZY_FACTOR);
            rank[0]++;
          });
    }
    x.spend((long) best.size() * ENTRIES_OF_SEEK * Work.STEPS_OF_VISIT);
    return best.stream().sorted(WORST_FIRST.reversed()).toList();
  }

  /**
   * Adds variants of the typed prefix to {@code prefixes}. Each variant deletes, replaces or
   * inserts one character. Only characters that a dictionary entry has at that position are tried.
   * Returns false if the work limit is exceeded.
   */
  private boolean addNeighbors(Set<String> prefixes) {
    for (int at = 0; at < prefix.length(); at = next(prefix, at)) {
      String head = prefix.substring(0, at);
      String tail = prefix.substring(next(prefix, at));
      prefixes.add(head + tail);
      long end = dictionary.rankAfter(head);
      for (long rank = dictionary.rankOf(head + '\1'); rank < end; ) {
        if (!x.mayLookAt(2 * ENTRIES_OF_SEEK)) {
          return false;
        }
        String folded = dictionary.at(rank).folded();
        String branch = folded.substring(0, next(folded, at));
        prefixes.add(branch + tail);
        prefixes.add(branch + prefix.substring(at));
        rank = dictionary.rankAfter(branch);
      }
    }
    return true;
  }

  /** The position after the UTF-8 character that begins at {@code at}. */
  private static int next(String text, int at) {
    int end = at + 1;
    while (end < text.length() && (text.charAt(end) & 0xc0) == 0x80) {
      end++;
    }
    return end;
  }

  private void offer(Suggestions.Entry entry, double factor) {
    float score = (float) ((isTypedWord(entry) ? Integer.MAX_VALUE : entry.score()) * factor);
    score = (float) (score / Math.sqrt(1 + Math.abs(entry.characters() - typedBytes)));
    if (best.size() < most || score >= best.element().score()) {
      best.add(new Completion(entry.text(), score, entry.position()));
      if (best.size() > most) {
        best.remove();
      }
    }
  }

  /**
   * Whether an entry is the word that the user has typed, which Redis ranks first. Like Redis, this
   * compares only the lengths and the first halves of the two words.
   */
  private boolean isTypedWord(Suggestions.Entry entry) {
    return entry.characters() == typedCharacters
        && Texts.decode(entry.text())
            .regionMatches(0, Texts.decode(prefix), 0, (typedCharacters + 1) / 2);
  }
}
