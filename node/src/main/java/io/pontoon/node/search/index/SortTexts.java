package io.pontoon.node.search.index;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.node.search.table.Column;
import io.pontoon.node.search.table.TableMemory;
import io.pontoon.node.store.memory.NativeMemory;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** One text for each document: the first value of a SORTABLE field, or its payload. */
@NullMarked
public final class SortTexts {
  private final TableMemory memory;
  private final Column cells;
  private final boolean folds;
  private long bytes;

  SortTexts(TableMemory memory, boolean folds) {
    this.memory = memory;
    cells = memory.cellColumn();
    this.folds = folds;
  }

  public @Nullable String get(int document) {
    long cell = cells.get(document);
    return cell == 0 ? null : ByteStrings.of(memory.load(cell));
  }

  /** The length of a document's text; 0 if it has none. */
  int length(int document) {
    long cell = cells.get(document);
    return cell == 0 ? 0 : NativeMemory.getInt(memory.cells().address(cell));
  }

  long bytes() {
    return bytes;
  }

  void fit(int end) {
    cells.fit(end);
  }

  void set(int document, List<Object> values) {
    if (cells.get(document) != 0) {
      bytes -= length(document);
      memory.cells().free(cells.get(document));
      cells.set(document, 0);
    }
    if (!values.isEmpty()) {
      String text = (String) values.getFirst();
      cells.set(document, memory.store(ByteStrings.bytes(folds ? ByteStrings.folded(text) : text)));
      bytes += length(document);
    }
  }
}
