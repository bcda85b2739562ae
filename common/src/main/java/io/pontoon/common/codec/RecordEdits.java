package io.pontoon.common.codec;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * The difference between two records of a type that {@link MessageCodec} can encode. It walks the
 * record's components, so a component that is added later is covered without a change here. The
 * result of {@link #apply} shares all unchanged components and list elements with its base.
 */
@NullMarked
public final class RecordEdits {
  /**
   * A change of one component.
   *
   * @param path the indexes of the components that lead to it through nested records
   * @param at in a list: the index of the first element that is replaced, counted in the base
   * @param removed in a list: the number of elements that are replaced
   * @param value the new value, the new elements of a list, or the changes of a {@link Patchable}
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Edit(List<Integer> path, int at, int removed, byte[] value) {
    public Edit {
      path = List.copyOf(path);
      if (path.isEmpty() || at < 0 || removed < 0) {
        throw new IllegalArgumentException("not an edit: " + path + ", " + removed + " at " + at);
      }
    }
  }

  private RecordEdits() {}

  /** The edits that turn {@code before} into {@code after}; none when they are equal. */
  public static <T extends Record> List<Edit> between(T before, T after) {
    List<Edit> edits = new ArrayList<>();
    compare(List.of(), before, after, edits);
    return edits;
  }

  private static void compare(List<Integer> parent, Object before, Object after, List<Edit> edits) {
    RecordSchema schema = RecordSchema.of(before.getClass());
    Object[] was = schema.values(before);
    Object[] is = schema.values(after);
    for (int i = 0; i < was.length; i++) {
      if (Objects.deepEquals(was[i], is[i])) {
        continue;
      }
      List<Integer> path = new ArrayList<>(parent);
      path.add(i);
      if (is[i] instanceof Patchable patchable) {
        edits.add(new Edit(path, 0, 0, patchable.changesSince((Patchable) was[i])));
      } else if (is[i] instanceof List<?> list) {
        compareLists(schema, path, (List<?>) was[i], list, edits);
      } else if (isNested(is[i])) {
        compare(path, was[i], is[i], edits);
      } else {
        edits.add(new Edit(path, 0, 0, schema.encode(i, is[i])));
      }
    }
  }

  private static boolean isNested(Object value) {
    return value instanceof Record && !(value instanceof Packed);
  }

  /**
   * Adds the edits between two lists. The result is minimal for lists of distinct elements that
   * keep their order.
   */
  private static void compareLists(
      RecordSchema schema, List<Integer> path, List<?> was, List<?> is, List<Edit> edits) {
    Map<Object, Integer> indexes = new LinkedHashMap<>();
    for (int i = 0; i < was.size(); i++) {
      indexes.put(was.get(i), i);
    }
    int at = 0;
    int firstNew = 0;
    for (int i = 0; i <= is.size(); i++) {
      int kept = i == is.size() ? was.size() : indexes.getOrDefault(is.get(i), -1);
      if (kept < at) {
        continue;
      }
      if (kept > at || i > firstNew) {
        byte[] added = schema.encode(path.getLast(), is.subList(firstNew, i));
        edits.add(new Edit(path, at, kept - at, added));
      }
      at = kept + 1;
      firstNew = i + 1;
    }
  }

  /**
   * Applies edits to the record that they were computed from. Like {@link MessageCodec}, it skips
   * components that a later build has added.
   *
   * @throws IllegalArgumentException when the edits do not fit the record, or its constructor
   *     refuses the result
   */
  public static <T extends Record> T apply(Class<T> type, T before, List<Edit> edits) {
    return type.cast(applyAt(0, before, edits));
  }

  private static Object applyAt(int depth, Object before, List<Edit> edits) {
    RecordSchema schema = RecordSchema.of(before.getClass());
    Object[] values = schema.values(before);
    for (int from = 0, to = 0; from < edits.size(); from = to) {
      int i = component(edits.get(from), depth);
      while (to < edits.size() && component(edits.get(to), depth) == i) {
        to++;
      }
      if (i >= values.length) {
        continue;
      }
      List<Edit> own = edits.subList(from, to);
      if (values[i] instanceof Patchable patchable) {
        values[i] = patchable.withChanges(own.getLast().value);
      } else if (values[i] instanceof List<?> list) {
        values[i] = splice(schema, i, list, own);
      } else if (isNested(values[i])) {
        values[i] = applyAt(depth + 1, values[i], own);
      } else {
        values[i] = schema.decode(i, own.getLast().value);
      }
    }
    return schema.make(values);
  }

  private static int component(Edit edit, int depth) {
    if (depth >= edit.path.size() || edit.path.get(depth) < 0) {
      throw new IllegalArgumentException("no component at " + edit.path);
    }
    return edit.path.get(depth);
  }

  private static List<Object> splice(RecordSchema schema, int i, List<?> was, List<Edit> edits) {
    List<Object> spliced = new ArrayList<>(was.size());
    int next = 0;
    for (Edit edit : edits) {
      if (edit.at < next || edit.removed > was.size() - edit.at) {
        throw new IllegalArgumentException(
            "cannot replace " + edit.removed + " elements at " + edit.at + " of " + was.size());
      }
      spliced.addAll(was.subList(next, edit.at));
      spliced.addAll((List<?>) schema.decode(i, edit.value));
      next = edit.at + edit.removed;
    }
    spliced.addAll(was.subList(next, was.size()));
    return spliced;
  }
}
