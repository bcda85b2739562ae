package io.pontoon.node.search.index;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Field;
import io.pontoon.node.search.table.Column;
import io.pontoon.node.search.table.TableMemory;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The first value of a SORTABLE text, tag or geo field; in lower case unless the field is UNF. */
@NullMarked
public final class SortTexts {
  private final TableMemory memory;
  private final Column cells;
  private final boolean folds;

  SortTexts(TableMemory memory, Field field) {
    this.memory = memory;
    cells = memory.longs();
    folds = !field.has(Field.Flag.UNF);
  }

  public @Nullable String get(int document) {
    long cell = cells.get(document);
    return cell == 0 ? null : ByteStrings.of(memory.load(cell));
  }

  void fit(int end) {
    cells.fit(end);
  }

  void set(int document, List<Object> values) {
    if (cells.get(document) != 0) {
      memory.cells().free(cells.get(document));
      cells.set(document, 0);
    }
    if (!values.isEmpty()) {
      String text = (String) values.getFirst();
      cells.set(
          document, memory.store(ByteStrings.bytes(folds ? ByteStrings.lowerCase(text) : text)));
    }
  }
}
