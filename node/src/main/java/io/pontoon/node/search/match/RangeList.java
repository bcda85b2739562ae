package io.pontoon.node.search.match;

import io.pontoon.node.search.index.CompositeIndex;
import io.pontoon.node.search.index.Composites;
import io.pontoon.node.search.index.NumberIndex;
import io.pontoon.node.search.index.Terms;
import io.pontoon.node.store.table.OrderedIds;
import java.util.function.LongPredicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The documents whose only code in a field is from {@code min} to {@code max}.
 *
 * @param composite if not null, the list has only the documents with the {@code tag}
 */
@NullMarked
record RangeList(
    NumberIndex numbers,
    long min,
    long max,
    long estimate,
    @Nullable CompositeIndex composite,
    @Nullable TermList tag)
    implements Listable {
  RangeList(NumberIndex numbers, long min, long max, long estimate) {
    this(numbers, min, max, estimate, null, null);
  }

  /**
   * Intersects this range with a tag, using the composite index of both fields; null if there is no
   * such index.
   */
  @Nullable RangeList with(TermList term, Composites composites) {
    Terms tags = term.tags() == null ? null : term.tags().tags();
    CompositeIndex index =
        tags == null ? null : composites.find(tags, numbers, Math.min(estimate, term.estimate()));
    if (index == null) {
      return null;
    }
    OrderedIds ordered = index.ordered();
    long from = ordered.seek(CompositeIndex.key(term.term(), min), _ -> false);
    long to = ordered.seek(CompositeIndex.key(term.term(), max), _ -> true);
    return new RangeList(numbers, min, max, ordered.distance(from, to), index, term);
  }

  @Override
  public Listing list() {
    return inOrder(false, _ -> true);
  }

  /**
   * Lists the range's documents in approximate order of their values. The listing ends when {@code
   * wanted} rejects the best remaining value.
   */
  Listing inOrder(boolean descending, LongPredicate wanted) {
    OrderedIds ordered = composite == null ? numbers.ordered() : composite.ordered();
    long least = tag == null ? min : CompositeIndex.key(tag.term(), min);
    long greatest = tag == null ? max : CompositeIndex.key(tag.term(), max);
    return new Listing() {
      private long from = ordered.seek(least, _ -> false);
      private long to = ordered.seek(greatest, _ -> true);

      @Override
      public int read(int[] into) {
        if (from == to) {
          return END;
        }
        long position = descending ? ordered.previous(to) : from;
        long first = ordered.key(position);
        if (!wanted.test(tag == null ? first : CompositeIndex.code(first, descending))) {
          return END;
        }
        int count = 0;
        while (count < into.length && from != to) {
          position = descending ? ordered.previous(to) : from;
          into[count++] = ordered.id(position);
          to = descending ? position : to;
          from = descending ? from : ordered.next(position);
        }
        // A composite index rounds values, so the documents at both ends of the range may be
        // outside it and must be checked.
        boolean isAtBound = isBound(first) || isBound(ordered.key(position));
        return tag != null && isAtBound ? numbers.retain(into, count, min, max) : count;
      }

      private boolean isBound(long key) {
        return key == least || key == greatest;
      }
    };
  }

  @Override
  public int retain(int[] documents, int count) {
    return numbers.retain(documents, tag == null ? count : tag.retain(documents, count), min, max);
  }
}
