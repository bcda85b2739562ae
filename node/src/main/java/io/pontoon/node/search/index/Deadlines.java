package io.pontoon.node.search.index;

import io.pontoon.node.search.table.Column;
import io.pontoon.node.search.table.TableMemory;
import io.pontoon.node.search.table.Window;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * The last millisecond in which each document is as the index holds it. Two levels of lower bounds,
 * for 64 documents and for a window, find the expired ones without a scan of all.
 */
@NullMarked
public final class Deadlines {
  /** The columns hold the distance from "never", so that a new element has no deadline. */
  private final Column documents;

  private final Column words;
  private final Column windows;
  private int end;

  Deadlines(TableMemory memory) {
    documents = memory.longs();
    words = memory.longs();
    windows = memory.longs();
  }

  /**
   * Visits the documents of a window that have expired at {@code time}, until the visitor returns
   * false; so does this then. It also tightens the bounds that it passes.
   */
  public boolean visitExpired(int window, long time, IntPredicate visitor) {
    long limit = Long.MAX_VALUE - Math.max(time, 0);
    if (windows.get(window) <= limit) {
      return true;
    }
    long windowBound = 0;
    int wordEnd = Math.min((window + 1) * Window.WORDS, Math.ceilDiv(end, Long.SIZE));
    for (int word = window * Window.WORDS; word < wordEnd; word++) {
      if (words.get(word) > limit) {
        long bound = 0;
        for (int id = word * Long.SIZE; id < Math.min((word + 1) * Long.SIZE, end); id++) {
          bound = Math.max(bound, documents.get(id));
          if (documents.get(id) > limit && !visitor.test(id)) {
            return false;
          }
        }
        words.set(word, bound);
      }
      windowBound = Math.max(windowBound, words.get(word));
    }
    windows.set(window, windowBound);
    return true;
  }

  void fit(int newEnd) {
    end = newEnd;
    documents.fit(end);
    words.fit(Math.ceilDiv(end, Long.SIZE));
    windows.fit(Window.count(end));
  }

  void set(int document, long lastsUntil) {
    long distance = Long.MAX_VALUE - Math.max(lastsUntil, 0);
    int window = document >>> Window.SHIFT;
    documents.set(document, distance);
    words.set(document >>> 6, Math.max(distance, words.get(document >>> 6)));
    windows.set(window, Math.max(distance, windows.get(window)));
  }
}
