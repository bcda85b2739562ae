package io.pontoon.node.search.match;

import io.pontoon.common.ring.Slots;
import io.pontoon.node.search.index.DocumentTable;
import io.pontoon.node.search.index.IndexContents;
import io.pontoon.node.search.index.Terms;
import io.pontoon.node.search.task.Budget;
import io.pontoon.node.search.task.Scope;
import io.pontoon.node.store.memory.KeyHash;
import io.pontoon.node.store.table.Window;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides which documents a query sees: those of its sources and slots that have not expired. Only
 * the counts need a pass over the index, and only while slots move or documents expire.
 */
@NullMarked
public final class Visibility {
  private static final int SAMPLES = 256;

  /**
   * If a term has fewer documents per window than this, its visible documents are counted one by
   * one instead of with bitmaps.
   */
  private static final int LISTED_OF_WINDOW = 32;

  private final IndexContents contents;
  private final DocumentTable documents;
  private final BitSet sources = new BitSet();

  /**
   * The visible slots, by source replica. The next field has each source's time for expiry checks.
   */
  private final @Nullable BitSet[] slots;

  private final long[] times;
  private final boolean checksSources;
  private final boolean checksTimes;

  /** For each window, the hidden documents of the query's sources; null if there are none. */
  private final List<long @Nullable []> hidden = new ArrayList<>();

  private long[] scratch = {};
  private long[] visible = {};

  /** The places of the documents in scope, as a bitmap; empty until a window needs it. */
  private long[] places = {};

  private boolean checksSlots;
  private long latest = Long.MIN_VALUE;
  private long count;
  private long length;
  private int summedWindows;

  public Visibility(IndexContents contents, Scope scope) {
    this.contents = contents;
    documents = contents.documents();
    scope.parts().forEach(part -> sources.set(part.source()));
    slots = new BitSet[sources.length()];
    times = new long[slots.length];
    for (Scope.Part part : scope.parts()) {
      int source = part.source();
      slots[source] = part.slots();
      checksSlots |= part.slots() != null;
      times[source] = part.documents().keyspace().expiry().expiryTime(part.now());
      latest = Math.max(latest, times[source]);
      count += documents.sources().size(source);
      length += documents.sources().length(source);
    }
    checksSources = count < documents.size();
    checksTimes = !contents.deadlines().isEmpty();
  }

  /** Returns true once the counts and frequencies are available. */
  public boolean prepare(Budget budget) {
    while (hidden.size() < Window.count(documents.end())) {
      if (budget.isSpent()) {
        return false;
      }
      findHidden(budget);
    }
    while (summedWindows < hidden.size() && !budget.isSpent()) {
      sumLengths(summedWindows++, budget);
    }
    return summedWindows == hidden.size();
  }

  /**
   * Updates the total text length of the visible documents for one window: it subtracts the hidden
   * documents or, if few are visible, adds up the visible ones.
   */
  private void sumLengths(int window, Budget budget) {
    boolean addsVisible = checksSlots && count < documents.size() / 8;
    long[] bits = hidden.get(window);
    if (addsVisible) {
      length = window == 0 ? 0 : length;
      copy(window, visible, budget);
      bits = visible;
    }
    if (bits != null) {
      for (int at = Window.next(bits, 0); at >= 0; at = Window.next(bits, at + 1)) {
        long each = contents.text().length(Window.first(window, 0) + at);
        length += addsVisible ? each : -each;
      }
      budget.spend(Window.size(bits));
    }
  }

  public boolean sees(int document) {
    return isInScope(document)
        && !(checksTimes
            && contents.deadlines().hasExpired(document, times[documents.source(document)]));
  }

  private boolean isInScope(int document) {
    if (!checksSources && !checksSlots) {
      return true;
    }
    int source = documents.source(document);
    if (!sources.get(source)) {
      return false;
    }
    BitSet allowed = slots[source];
    return allowed == null || allowed.get(documents.slot(document));
  }

  /** The approximate share of the index's documents that are in the query's sources and slots. */
  double share() {
    if (!checksSlots || documents.size() == 0) {
      return checksSources ? (double) count / documents.size() : 1;
    }
    int live = 0;
    int inScope = 0;
    for (int i = 0; i < SAMPLES; i++) {
      int document = Math.floorMod(KeyHash.mix(i), documents.end());
      if (documents.live().get(document)) {
        live++;
        inScope += isInScope(document) ? 1 : 0;
      }
    }
    return live == 0 ? 1 : (double) inScope / live;
  }

  /** Overwrites a bitmap with the visible documents of a window. */
  void copy(int window, long[] bits, Budget budget) {
    while (hidden.size() <= window) {
      findHidden(budget);
    }
    copySources(window, bits, budget);
    long[] unseen = hidden.get(window);
    if (unseen != null) {
      Window.andNot(bits, unseen);
    }
  }

  public long documentCount() {
    return count;
  }

  long totalLength() {
    return length;
  }

  /** The number of visible documents that have a term. */
  public long frequency(Terms terms, int term, Budget budget) {
    int size = terms.postings().size(term);
    if (count == documents.size()) {
      return size;
    }
    if (size < LISTED_OF_WINDOW * hidden.size()) {
      int[] listed = new int[size];
      budget.spend(10L + terms.postings().read(term, 0, listed));
      return Arrays.stream(listed).filter(this::sees).count();
    }
    allocateBitmaps();
    long found = 0;
    for (int window = 0; window < hidden.size(); window++) {
      copy(window, visible, budget);
      Arrays.fill(scratch, 0);
      budget.spend(30 + terms.postings().addTo(term, window, scratch) / 8);
      Window.and(scratch, visible);
      found += Window.size(scratch);
    }
    return found;
  }

  private void allocateBitmaps() {
    if (scratch.length == 0) {
      scratch = Window.bitmap(documents.end());
      visible = new long[scratch.length];
    }
  }

  private void copySources(int window, long[] bits, Budget budget) {
    if (checksSources) {
      documents.copy(sources, window, bits, budget);
    } else {
      documents.live().copy(window, bits);
    }
  }

  /** Examines the next window. */
  private void findHidden(Budget budget) {
    int window = hidden.size();
    hidden.add(null);
    budget.spend(1);
    if (checksSlots || checksSources) {
      // Copy each window's bitmap of the query's sources here, so that filling their cache is
      // charged to the budget.
      allocateBitmaps();
      copySources(window, scratch, budget);
    }
    if (checksSlots) {
      hideOtherSlots(window, budget);
    }
    if (checksTimes) {
      contents
          .deadlines()
          .visitExpired(
              window,
              latest,
              document -> {
                hideIfUnseen(document, budget);
                return true;
              });
    }
  }

  /**
   * Hides the documents in other slots. {@link #scratch} must hold the window's documents of the
   * query's sources.
   */
  private void hideOtherSlots(int window, Budget budget) {
    budget.spend(Window.size(scratch) / 8);
    long[] unseen = scratch.clone();
    documents.retainPlaces(places(), window, scratch);
    Window.andNot(unseen, scratch);
    if (Window.next(unseen, 0) >= 0) {
      hidden.set(window, unseen);
      count -= Window.size(unseen);
    }
  }

  private long[] places() {
    if (places.length == 0) {
      int words = Slots.COUNT / Long.SIZE;
      places = new long[slots.length * words];
      for (int source = 0; source < slots.length; source++) {
        BitSet allowed = slots[source];
        if (allowed == null) {
          Arrays.fill(places, source * words, (source + 1) * words, -1L);
        } else {
          long[] bits = allowed.toLongArray();
          System.arraycopy(bits, 0, places, source * words, bits.length);
        }
      }
    }
    return places;
  }

  private void hideIfUnseen(int document, Budget budget) {
    if (sees(document) || !isInScope(document)) {
      return;
    }
    long[] bits = hidden.getLast();
    if (bits == null) {
      bits = Window.bitmap(documents.end());
      hidden.set(hidden.size() - 1, bits);
    }
    Window.set(bits, document);
    count--;

    budget.spend(5);
  }
}
