package io.pontoon.node.search.match;

import io.pontoon.node.search.index.NumberIndex;
import io.pontoon.node.search.table.OrderedIds;
import java.util.function.LongPredicate;
import org.jspecify.annotations.NullMarked;

/** The documents whose only code in a field is from {@code min} to {@code max}. */
@NullMarked
record RangeList(NumberIndex numbers, long min, long max, long estimate) implements Listable {
  @Override
  public Listing list() {
    return inOrder(false, _ -> true);
  }

  /** Lists the range in the order of the codes, for as long as the next one is wanted. */
  Listing inOrder(boolean descending, LongPredicate wanted) {
    OrderedIds ordered = numbers.ordered();
    return new Listing() {
      private long from = ordered.seek(min, _ -> false);
      private long to = ordered.seek(max, _ -> true);

      @Override
      public int read(int[] into) {
        if (from == to || !wanted.test(ordered.key(descending ? ordered.previous(to) : from))) {
          return 0;
        }
        int count = 0;
        while (count < into.length && from != to) {
          if (descending) {
            to = ordered.previous(to);
            into[count++] = ordered.id(to);
          } else {
            into[count++] = ordered.id(from);
            from = ordered.next(from);
          }
        }
        return count;
      }
    };
  }

  @Override
  public int retain(int[] documents, int count) {
    return numbers.retain(documents, count, min, max);
  }
}
