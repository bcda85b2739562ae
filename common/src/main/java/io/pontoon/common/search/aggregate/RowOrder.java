package io.pontoon.common.search.aggregate;

import io.pontoon.common.search.row.Row;
import io.pontoon.common.search.row.Value;
import io.pontoon.common.search.row.Values;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The order of SORTBY. Missing values come last in both directions, and ties are broken by {@link
 * Row#rank}.
 */
@NullMarked
record RowOrder(List<Key> keys, boolean reversesTies) implements Comparator<Row> {
  RowOrder(List<Key> keys) {
    this(keys, false);
  }

  record Key(int column, boolean descending) {}

  @Override
  public int compare(Row left, Row right) {
    for (Key key : keys) {
      Value a = left.get(key.column());
      Value b = right.get(key.column());
      int order;
      if (a == null || b == null) {
        order = Boolean.compare(a == null, b == null);
      } else {
        order = Integer.signum(Values.ORDER.compare(a.plain(), b.plain()));
        order = key.descending() ? -order : order;
      }
      if (order != 0) {
        return order;
      }
    }
    return reversesTies ? right.rank().compareTo(left.rank()) : left.rank().compareTo(right.rank());
  }
}
