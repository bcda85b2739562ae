package io.pontoon.node.search.index;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Field;
import io.pontoon.node.store.memory.CellArena;
import io.pontoon.node.store.memory.NativeMemory;
import io.pontoon.node.store.table.Column;
import io.pontoon.node.store.table.TableMemory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The tags of one field, and each document's list of them, which its removal needs. */
@NullMarked
final class TagIndex {
  private final CellArena cells;
  private final Terms terms;

  /**
   * Each element is 0 for no tag, the complement of the only tag's ID, or a cell with a count and
   * IDs.
   */
  private final Column lists;

  private int severalCount;

  TagIndex(TableMemory memory) {
    cells = memory.cells();
    lists = memory.cellColumn();
    terms = new Terms(memory, false, document -> read(lists.get(document)));
  }

  /** Splits a field's values at its separator, and normalizes the tags. */
  static List<String> split(Field field, List<Object> values) {
    List<String> tags = new ArrayList<>();
    boolean splits = !field.separator().isEmpty();
    for (Object value : values) {
      String text = (String) value;
      int from = 0;
      while (from <= text.length()) {
        int separator = splits ? text.indexOf(field.separator(), from) : -1;
        int to = separator < 0 ? text.length() : separator;
        String tag = splits ? text.substring(from, to).strip() : text;
        if (!tag.isEmpty() || field.has(Field.Flag.INDEXEMPTY)) {
          tags.add(field.has(Field.Flag.CASESENSITIVE) ? tag : ByteStrings.lowerCase(tag));
          ParsedDocument.checkCount(tags.size());
        }
        from = to + 1;
      }
    }
    return tags;
  }

  Terms terms() {
    return terms;
  }

  /** See {@link FieldIndex#retainTagged}. */
  int retain(int tag, int[] documents, int count) {
    if (severalCount == 0) {
      return lists.retain(documents, count, ~(long) tag, ~(long) tag);
    }
    int kept = 0;
    for (int i = 0; i < count; i++) {
      if (terms.postings().contains(tag, documents[i])) {
        documents[kept++] = documents[i];
      }
    }
    return kept;
  }

  void fit(int end) {
    lists.fit(end);
  }

  /** Puts the work that sets a document's tags at the front of {@code todo}. */
  void set(int document, List<String> tags, Deque<Work> todo) {
    long[] ids = new long[tags.size()];
    MergeSort sort = new MergeSort(ids, ids.length);
    todo.push(Work.once(() -> todo.push(replace(document, distinct(sort.result())))));
    todo.push(sort);
    todo.push(Work.forEach(ids.length, i -> ids[i] = terms.intern(tags.get(i))));
  }

  private static int[] distinct(long[] sorted) {
    int[] ids = new int[sorted.length];
    int count = 0;
    for (long id : sorted) {
      if (count == 0 || ids[count - 1] != id) {
        ids[count++] = (int) id;
      }
    }
    return count == ids.length ? ids : Arrays.copyOf(ids, count);
  }

  private Work replace(int document, int[] after) {
    int[] before = read(lists.get(document));
    if (!Arrays.equals(before, after)) {
      if (before.length > 1) {
        cells.free(lists.get(document));
      }
      lists.set(document, write(after));
      severalCount += Boolean.compare(after.length > 1, before.length > 1);
    }
    return terms.replace(document, before, after);
  }

  private int[] read(long list) {
    if (list <= 0) {
      return list == 0 ? new int[0] : new int[] {(int) ~list};
    }
    long address = cells.address(list);
    int[] ids = new int[NativeMemory.getInt(address)];
    Arrays.setAll(ids, i -> NativeMemory.getInt(address + 4L * (i + 1)));
    return ids;
  }

  private long write(int[] ids) {
    if (ids.length < 2) {
      return ids.length == 0 ? 0 : ~(long) ids[0];
    }
    long cell = cells.allocate(4L * (ids.length + 1));
    long address = cells.address(cell);
    NativeMemory.putInt(address, ids.length);
    for (int i = 0; i < ids.length; i++) {
      NativeMemory.putInt(address + 4L * (i + 1), ids[i]);
    }
    return cell;
  }
}
