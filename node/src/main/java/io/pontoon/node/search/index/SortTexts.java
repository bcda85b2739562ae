package io.pontoon.node.search.index;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.node.store.memory.NativeMemory;
import io.pontoon.node.store.table.Column;
import io.pontoon.node.store.table.TableMemory;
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
  private int end;

  /**
   * The rare texts whose lower case is not their folded form, such as "Maße"; null if there are
   * none.
   */
  private @Nullable SortTexts lowerCases;

  SortTexts(TableMemory memory, boolean folds) {
    this.memory = memory;
    cells = memory.cellColumn();
    this.folds = folds;
  }

  public @Nullable String get(int document) {
    long cell = cells.get(document);
    return cell == 0 ? null : ByteStrings.of(memory.load(cell));
  }

  /**
   * The sort text under Redis 7.4. As in release 0.5.0, it is lowercased instead of case-folded.
   */
  public @Nullable String getForRedis7(int document) {
    String lower = lowerCases == null ? null : lowerCases.get(document);
    return lower == null ? get(document) : lower;
  }

  /** The length of a document's text; 0 if it has none. */
  int length(int document) {
    long cell = cells.get(document);
    return cell == 0 ? 0 : NativeMemory.getInt(memory.cells().address(cell));
  }

  long bytes() {
    return bytes + (lowerCases == null ? 0 : lowerCases.bytes());
  }

  void fit(int end) {
    this.end = end;
    cells.fit(end);
    if (lowerCases != null) {
      lowerCases.fit(end);
    }
  }

  void set(int document, List<Object> values) {
    if (cells.get(document) != 0) {
      bytes -= length(document);
      memory.cells().free(cells.get(document));
      cells.set(document, 0);
    }
    if (lowerCases != null) {
      lowerCases.set(document, List.of());
    }
    if (!values.isEmpty()) {
      String text = (String) values.getFirst();
      String stored = folds ? ByteStrings.folded(text) : text;
      cells.set(document, memory.store(ByteStrings.bytes(stored)));
      bytes += length(document);
      String lower = folds ? ByteStrings.lowerCase(text) : text;
      if (!lower.equals(stored)) {
        lowerCases().set(document, List.of(lower));
      }
    }
  }

  private SortTexts lowerCases() {
    if (lowerCases == null) {
      lowerCases = new SortTexts(memory, false);
      lowerCases.fit(end);
    }
    return lowerCases;
  }
}
