package io.pontoon.node.search.index;

import io.pontoon.node.store.table.Bits;
import io.pontoon.node.store.table.Column;
import io.pontoon.node.store.table.TableMemory;
import io.pontoon.node.store.table.Window;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * Stores for each document the last millisecond before its key or an indexed field expires. Lower
 * bounds for each block of 64 documents, and for each window of 16,384, find the expired documents
 * without a full scan.
 */
@NullMarked
public final class Deadlines {
  /**
   * The columns store {@code Long.MAX_VALUE} minus the deadline, so that a zeroed element means no
   * deadline.
   */
  private final Column documents;

  private final Column words;
  private final Column windows;

  /**
   * The documents whose deadline is the expiry of a hash field instead of the key. They must be
   * indexed again at that time.
   */
  private final Bits ofFields;

  private int end;
  private int count;
  private int fieldCount;

  Deadlines(TableMemory memory) {
    documents = memory.longs();
    words = memory.longs();
    windows = memory.longs();
    ofFields = new Bits(memory);
  }

  /** Whether no document has a deadline. */
  public boolean isEmpty() {
    return count == 0;
  }

  public boolean hasAnyOfField() {
    return fieldCount > 0;
  }

  public boolean isOfField(int document) {
    return ofFields.get(document);
  }

  public boolean hasExpired(int document, long time) {
    return documents.get(document) > Long.MAX_VALUE - Math.max(time, 0);
  }

  /** Visits the expired documents of all windows. */
  public boolean visitExpired(long time, IntPredicate visitor) {
    for (int window = 0; count > 0 && window < Window.count(end); window++) {
      if (!visitExpired(window, time, visitor)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Visits the documents of a window that have expired at {@code time}. Stops and returns false
   * when the visitor returns false. It also tightens the bounds that it passes.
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
    ofFields.fit(end);
    words.fit(Math.ceilDiv(end, Long.SIZE));
    windows.fit(Window.count(end));
  }

  void set(int document, long lastsUntil, boolean isOfField) {
    long distance = Long.MAX_VALUE - Math.max(lastsUntil, 0);
    int window = document >>> Window.SHIFT;
    count += Long.signum(distance) - Long.signum(documents.get(document));
    fieldCount += Boolean.compare(isOfField, ofFields.get(document));
    ofFields.set(document, isOfField);
    documents.set(document, distance);
    words.set(document >>> 6, Math.max(distance, words.get(document >>> 6)));
    windows.set(window, Math.max(distance, windows.get(window)));
  }
}
