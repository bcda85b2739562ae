package io.pontoon.node.search.match;

import io.pontoon.node.search.index.DocumentTable;
import io.pontoon.node.search.index.IndexContents;
import io.pontoon.node.search.index.Terms;
import io.pontoon.node.search.table.Window;
import io.pontoon.node.search.task.Budget;
import io.pontoon.node.search.task.Scope;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the documents that a query must not see, because they have expired or are in other slots.
 * Usually there are none, and finding that out takes no scan.
 */
@NullMarked
public final class Visibility {
  private final IndexContents contents;
  private final DocumentTable documents;
  private final BitSet slots;
  private final long time;
  private final boolean checksSlots;

  /** The hidden documents of each window so far, or null if it has none. */
  private final List<long @Nullable []> hidden = new ArrayList<>();

  private final long[] scratch;
  private long hiddenCount;
  private long hiddenLength;

  public Visibility(IndexContents contents, Scope scope) {
    this.contents = contents;
    documents = contents.documents();
    slots = scope.slots();
    time = scope.documents().keyspace().expiry().expiryTime(scope.now());
    checksSlots = !documents.isWithin(slots);
    scratch = Window.bitmap(documents.end());
  }

  /** Returns true once the other methods may be called. */
  public boolean prepare(Budget budget) {
    while (hidden.size() < Window.count(documents.end())) {
      if (budget.isSpent()) {
        return false;
      }
      int window = hidden.size();
      hidden.add(null);
      budget.spend(1);
      contents.deadlines().visitExpired(window, time, document -> hide(document, budget));
      if (checksSlots) {
        documents.live().copy(window, scratch);
        for (int at = Window.next(scratch, 0); at >= 0; at = Window.next(scratch, at + 1)) {
          int document = Window.first(window, 0) + at;
          if (!slots.get(documents.slot(document))) {
            hide(document, budget);
          }
        }
        budget.spend(Window.size(scratch) / 2);
      }
    }
    return true;
  }

  public boolean sees(int document) {
    long[] bits = hidden.get(document >>> Window.SHIFT);
    return bits == null || !Window.contains(bits, document);
  }

  /** Overwrites a bitmap with the visible documents of a window. */
  void copy(int window, long[] bits) {
    documents.live().copy(window, bits);
    long[] unseen = hidden.get(window);
    if (unseen != null) {
      Window.andNot(bits, unseen);
    }
  }

  public long documentCount() {
    return documents.size() - hiddenCount;
  }

  long totalLength() {
    return contents.text().totalLength() - hiddenLength;
  }

  /** The number of visible documents that have a term. */
  public long frequency(Terms terms, int term, Budget budget) {
    long count = terms.postings().size(term);
    for (int window = 0; hiddenCount > 0 && window < hidden.size(); window++) {
      long[] unseen = hidden.get(window);
      if (unseen != null) {
        Arrays.fill(scratch, 0);
        budget.spend(20 + terms.postings().addTo(term, window, scratch) / 8);
        Window.and(scratch, unseen);
        count -= Window.size(scratch);
      }
    }
    return count;
  }

  private boolean hide(int document, Budget budget) {
    long[] bits = hidden.getLast();
    if (bits == null) {
      bits = new long[scratch.length];
      hidden.set(hidden.size() - 1, bits);
    }
    if (!Window.contains(bits, document)) {
      Window.set(bits, document);
      hiddenCount++;
      hiddenLength += contents.text().length(document);
    }
    budget.spend(5);
    return true;
  }
}
