package io.pontoon.node.search.query;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.search.spelling.Candidate;
import io.pontoon.common.search.spelling.SpellCheck;
import io.pontoon.node.search.index.IndexContents;
import io.pontoon.node.search.index.Terms;
import io.pontoon.node.search.index.TextIndex;
import io.pontoon.node.search.match.Visibility;
import io.pontoon.node.search.task.Budget;
import io.pontoon.node.search.task.QueryTask;
import io.pontoon.node.search.task.Scope;
import io.pontoon.node.store.table.Dictionary;
import io.pontoon.node.store.table.OrderedIds;
import io.pontoon.node.store.table.Window;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Lists the words of the visible documents that are near those of an FT.SPELLCHECK. */
@NullMarked
public final class SpellingTask implements QueryTask {
  private static final int UNITS_OF_TERM = 20;

  private final IndexContents contents;
  private final Terms terms;
  private final List<SpellCheck.Term> checked;
  private final Visibility visibility;
  private final int maxBytes;
  private final long[] bits;
  private final ByteWriter out = new ByteWriter(256);

  /** The checked words that the index has. They need no suggestions. */
  private final BitSet known = new BitSet();

  private int lookedUp;

  /**
   * The position of the next indexed word to compare. The next field is the index of the checked
   * word to compare it with.
   */
  private long position;

  private int next;

  /** The document at which {@link #occursIn} resumes in the next time slice. */
  private int document;

  public SpellingTask(IndexContents contents, SpellCheck check, Scope scope) {
    this.contents = contents;
    terms = contents.text().terms();
    checked = check.terms();
    visibility = new Visibility(contents, scope);
    maxBytes = scope.maxBytes();
    bits = Window.bitmap(contents.documents().end());
    position = terms.seek("");
  }

  @Override
  public boolean step(Budget budget) {
    if (!visibility.prepare(budget)) {
      return false;
    }
    if (out.length() == 0) {
      out.putVarint(visibility.documentCount());
    }
    for (; lookedUp < checked.size() && !budget.isSpent(); lookedUp++) {
      lookUp(checked.get(lookedUp).text(), budget);
      if (!known.get(lookedUp)) {
        lookUp(checked.get(lookedUp).pattern().normalized(), budget);
      }
    }
    while (position != OrderedIds.END && known.cardinality() < checked.size()) {
      if (budget.isSpent() || !compare(terms.ordered().id(position), budget)) {
        return false;
      }
      position = terms.ordered().next(position);
      next = 0;
    }
    return lookedUp == checked.size();
  }

  private void lookUp(String word, Budget budget) {
    budget.spend(UNITS_OF_TERM + word.length() / 16);
    int id = terms.find(word);
    long documents = id == Dictionary.ABSENT ? 0 : visibility.frequency(terms, id, budget);
    if (documents > 0) {
      known.set(lookedUp);
      new Candidate(lookedUp, word, documents, true).write(out);
    }
  }

  /** Compares a word of the index with the checked ones; returns false if the budget ran out. */
  private boolean compare(int id, Budget budget) {
    String word = terms.text(id);
    budget.spend(UNITS_OF_TERM + word.length() / 16);
    for (next = known.nextClearBit(next);
        next < checked.size();
        next = known.nextClearBit(next + 1)) {
      SpellCheck.Term term = checked.get(next);
      budget.spend(5 + Math.min(word.length(), term.text().length()));
      long documents = term.isNear(word) ? visibility.frequency(terms, id, budget) : 0;
      if (documents > 0) {
        BitSet fields = term.fields();
        boolean isInFields = fields == null || occursIn(id, fields, budget);
        if (!isInFields && document < contents.documents().end()) {
          return false;
        }
        document = 0;
        new Candidate(next, word, documents, isInFields).write(out);
      }
      if (out.length() > maxBytes) {
        throw Candidate.tooMany(maxBytes);
      }
    }
    return true;
  }

  /**
   * Whether the word occurs in these fields. A result of false is final only if {@link #document}
   * has reached the end.
   */
  private boolean occursIn(int id, BitSet fields, Budget budget) {
    TextIndex text = contents.text();
    while (document < contents.documents().end()) {
      int window = document >>> Window.SHIFT;
      int first = Window.first(window, 0);
      Arrays.fill(bits, 0);
      budget.spend(UNITS_OF_TERM + terms.postings().addTo(id, window, bits) / 8);
      for (int at = Window.next(bits, document - first); at >= 0; at = Window.next(bits, at + 1)) {
        int each = first + at;
        budget.spend(UNITS_OF_TERM);
        if (visibility.sees(each)
            && !text.visit(each, text.find(each, id), (_, field) -> !fields.get(field))) {
          return true;
        }
        if (budget.isSpent()) {
          document = each + 1;
          return false;
        }
      }
      document = Window.first(window + 1, 0);
    }
    return false;
  }

  @Override
  public byte[] result() {
    return out.toBytes();
  }

  @Override
  public long heapBytes() {
    return out.array().length + (long) Long.BYTES * bits.length;
  }
}
