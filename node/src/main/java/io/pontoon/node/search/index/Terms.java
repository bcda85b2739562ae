package io.pontoon.node.search.index;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.text.WordForms;
import io.pontoon.node.search.task.Budget;
import io.pontoon.node.store.table.Dictionary;
import io.pontoon.node.store.table.OrderedIds;
import io.pontoon.node.store.table.Postings;
import io.pontoon.node.store.table.TableMemory;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;

/**
 * An inverted index: the words of all text fields, or the tags of one field, with their documents.
 * A term exists only while a document has it.
 */
@NullMarked
public final class Terms {
  private final Dictionary dictionary;
  private final Postings postings;
  private final OrderedIds ordered;
  private final boolean isText;
  private final IntFunction<int[]> lists;
  private long records;

  Terms(TableMemory memory, boolean isText, IntFunction<int[]> lists) {
    this.lists = lists;
    dictionary = new Dictionary(memory, Postings.ROW_BYTES);
    postings = new Postings(memory);
    ordered = new OrderedIds(memory);
    this.isText = isText;
  }

  public int size() {
    return dictionary.size();
  }

  public Postings postings() {
    return postings;
  }

  /**
   * The terms that patterns can match, in byte order. Stems and phonetic codes are not among them.
   */
  public OrderedIds ordered() {
    return ordered;
  }

  /** The ID of a term, or {@link Dictionary#ABSENT}. */
  public int find(String term) {
    return dictionary.find(ByteStrings.bytes(term));
  }

  /** The sorted IDs of a document's terms. */
  public int[] of(int document) {
    return lists.apply(document);
  }

  public String text(int term) {
    return ByteStrings.of(dictionary.string(term));
  }

  /** The position in {@link #ordered} of the first term that is not less than {@code from}. */
  public long seek(String from) {
    byte[] bytes = ByteStrings.bytes(from);
    return ordered.seek(Dictionary.head(bytes, 0), id -> dictionary.compare(bytes, id) > 0);
  }

  /** An exclusive upper bound on the term IDs. */
  int end() {
    return dictionary.end();
  }

  long textBytes() {
    return dictionary.stringBytes();
  }

  long records() {
    return records;
  }

  /** Returns the ID of a term. If the term is new, the caller must add a document to it. */
  int intern(String term) {
    byte[] bytes = ByteStrings.bytes(term);
    int id = dictionary.find(bytes);
    if (id == Dictionary.ABSENT) {
      id = dictionary.add(bytes);
      postings.fit(dictionary.end());
      if (isOrdered(term)) {
        ordered.add(Dictionary.head(bytes, 0), id, other -> dictionary.compare(bytes, other) > 0);
      }
    }
    return id;
  }

  /**
   * Moves a document from one sorted set of terms to another. The terms in both stay untouched, so
   * an overwrite costs in proportion to what it changes.
   */
  Work replace(int document, int[] before, int[] after) {
    return new Work() {
      private int b;
      private int a;

      @Override
      public boolean step(Budget budget) {
        while (b < before.length || a < after.length) {
          if (budget.isSpent()) {
            return false;
          }
          if (a == after.length || (b < before.length && before[b] < after[a])) {
            remove(before[b++], document);
            budget.spend(RECORD);
          } else if (b == before.length || after[a] < before[b]) {
            postings.add(after[a++], document);
            budget.spend(RECORD / 4);
          } else {
            a++;
            b++;
            budget.spend(1);
          }
        }
        records += after.length - before.length;
        return true;
      }
    };
  }

  private void remove(int term, int document) {
    postings.remove(term, document);
    if (postings.size(term) == 0) {
      byte[] bytes = dictionary.string(term);
      if (isOrdered(ByteStrings.of(bytes))) {
        ordered.remove(Dictionary.head(bytes, 0), other -> dictionary.compare(bytes, other) > 0);
      }
      dictionary.remove(term);
      postings.fit(dictionary.end());
    }
  }

  private boolean isOrdered(String term) {
    return !isText || !WordForms.isDerived(term);
  }
}
