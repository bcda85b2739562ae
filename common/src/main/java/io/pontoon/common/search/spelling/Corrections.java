package io.pontoon.common.search.spelling;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.resp.DoubleText;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Language;
import io.pontoon.common.search.catalog.SortedWords;
import io.pontoon.common.search.text.Tokenizer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** The router's side of FT.SPELLCHECK: merges the groups' candidates and the dictionaries. */
@NullMarked
public final class Corrections {
  /** The word comparisons in one slice, about a millisecond of work. */
  private static final int SLICE = 4096;

  private static final int CANDIDATE_BYTES = 160;
  private static final Comparator<Candidate> BEST_FIRST =
      Comparator.comparingLong(Candidate::documents).reversed().thenComparing(Candidate::word);

  private record Dictionary(Iterator<String> words, boolean excludes) {}

  private final List<SpellCheck.Term> terms;
  private final Language language;
  private final long maxBytes;
  private final boolean givesCounts;
  private final Deque<ByteReader> answers = new ArrayDeque<>();
  private final Deque<Dictionary> dictionaries = new ArrayDeque<>();
  private final List<Map<String, Candidate>> candidates = new ArrayList<>();
  private final BitSet correct = new BitSet();
  private final BitSet indexed = new BitSet();
  private long documents;
  private long bytes;

  public Corrections(SpellCheck check, long maxBytes) {
    this.terms = check.terms();
    this.language = check.language();
    this.maxBytes = maxBytes;
    this.givesCounts = check.givesCounts();
    terms.forEach(_ -> candidates.add(new TreeMap<>()));
  }

  public void addAnswer(byte[] answer) {
    answers.add(new ByteReader(answer, 0, answer.length));
    documents += answers.getLast().nextVarint();
  }

  public void addDictionary(SortedWords words, boolean excludes) {
    dictionaries.add(new Dictionary(words.after("").iterator(), excludes));
  }

  /** Merges a slice; returns true when {@link #reply} may be called. */
  public boolean merge() {
    for (int left = SLICE; left > 0; left--) {
      if (!answers.isEmpty()) {
        if (answers.getFirst().hasMore()) {
          Candidate next = Candidate.read(answers.getFirst());
          if (terms.get(next.term()).is(next.word())) {
            correct.set(next.term());
            indexed.set(next.term());
          }
          add(next);
        } else {
          answers.removeFirst();
        }
      } else if (dictionaries.isEmpty()) {
        return true;
      } else if (dictionaries.getFirst().words().hasNext()) {
        compare(dictionaries.getFirst().words().next(), dictionaries.getFirst().excludes());
        left -= terms.size();
      } else {
        dictionaries.removeFirst();
      }
    }
    return false;
  }

  private void compare(String word, boolean excludes) {
    String lower = Tokenizer.normalized(ByteStrings.lowerCase(word), language);
    for (int i = correct.nextClearBit(0); i < terms.size(); i = correct.nextClearBit(i + 1)) {
      if (excludes) {
        correct.set(i, terms.get(i).is(lower));
      } else if (!candidates.get(i).containsKey(word) && terms.get(i).isNear(lower)) {
        add(new Candidate(i, word, 0, true));
      }
    }
  }

  private void add(Candidate candidate) {
    Map<String, Candidate> known = candidates.get(candidate.term());
    bytes += known.containsKey(candidate.word()) ? 0 : CANDIDATE_BYTES + candidate.word().length();
    if (bytes > maxBytes) {
      throw Candidate.tooMany(maxBytes);
    }
    known.merge(candidate.word(), candidate, Candidate::plus);
  }

  public void reply(RespWriter out) {
    int[] listed =
        IntStream.range(0, terms.size())
            .filter(i -> !correct.get(i) || (givesCounts && indexed.get(i)))
            .toArray();
    beginReply(listed.length, out);
    for (int i : listed) {
      if (!out.resp3()) {
        out.array(3);
        out.simple("TERM");
      }
      out.bulk(terms.get(i).text());
      if (indexed.get(i)) {
        out.simple("term exists in index");
        continue;
      }
      List<Candidate> found =
          candidates.get(i).values().stream()
              .filter(Candidate::isInFields)
              .sorted(BEST_FIRST)
              .toList();
      out.array(found.size());
      found.forEach(each -> write(each, out));
    }
  }

  private void beginReply(int listed, RespWriter out) {
    int extra = givesCounts ? 1 : 0;
    if (out.resp3()) {
      out.map(1 + extra);
      if (givesCounts) {
        out.simple("total_docs");
        out.integer(documents);
      }
      out.simple("results");
      out.map(listed);
    } else {
      out.array(listed + extra);
      if (givesCounts) {
        out.integer(documents);
      }
    }
  }

  private void write(Candidate candidate, RespWriter out) {
    String score =
        DoubleText.of((double) candidate.documents() / (givesCounts ? 1 : Math.max(1, documents)));
    if (out.resp3()) {
      out.map(1);
      out.bulk(candidate.word());
      out.number(score);
    } else {
      out.array(2);
      out.number(score);
      out.bulk(candidate.word());
    }
  }
}
