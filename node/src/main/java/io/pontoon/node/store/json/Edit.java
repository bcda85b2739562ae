package io.pontoon.node.store.json;

import io.pontoon.node.store.json.text.JsonBudget;
import io.pontoon.node.store.json.text.JsonParser.Parsed;
import io.pontoon.node.store.json.text.JsonText;
import io.pontoon.node.store.json.text.Slice;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The pending change of one JSON value, together with the pending changes of the values nested in
 * it. Edits refer to the document as it was before any of them, so a value that a path selects
 * twice changes once. Replacing or removing a value overrides the edits within it.
 */
@NullMarked
public final class Edit {
  /**
   * The bytes of heap that an edit takes, including its entry in its parent's map of children and
   * the overhead of that map.
   */
  private static final int HEAP_BYTES = 128;

  /** Replaces {@code removed} elements from {@code index} on. */
  record Splice(int index, int removed, List<Parsed> inserted) {}

  record Member(Slice name, Slice value) {}

  // The value's positions in its page's text, with the same meaning as in JsonNode. An edit keeps
  // only these positions, because a JsonNode would keep a copy of the whole page on the heap.
  final int itemFrom;
  final int from;
  final int to;
  private final int depth;

  private final JsonBudget budget;
  private @Nullable TreeMap<Long, Edit> children;
  private @Nullable Map<ByteBuffer, Member> added;
  @Nullable Slice replacement;
  boolean isRemoved;
  List<Splice> splices = List.of();

  /** Escaped text to append to a string. */
  Slice suffix = Slice.EMPTY;

  Edit(JsonNode node, JsonBudget budget) {
    this.itemFrom = node.itemFrom;
    this.from = node.from;
    this.to = node.to();
    this.depth = node.depth();
    this.budget = budget;
    budget.hold(HEAP_BYTES);
  }

  Edit child(JsonNode node) {
    if (children == null) {
      children = new TreeMap<>();
    }
    return children.computeIfAbsent(node.place, place -> new Edit(node, budget));
  }

  /** The edits of the children, keyed by {@link JsonNode#place}. */
  NavigableMap<Long, Edit> children() {
    return children == null ? Collections.emptyNavigableMap() : children;
  }

  Collection<Member> added() {
    return added == null ? List.of() : added.values();
  }

  public void replace(Parsed value) {
    JsonText.checkDepth(depth + value.depth());
    replacement = value.text();
  }

  /** Removes a member or an element. */
  public void remove() {
    isRemoved = true;
  }

  /** Adds a member with a quoted name that this object does not have. */
  public void addMember(Slice name, Parsed value) {
    JsonText.checkDepth(depth + 1 + value.depth());
    budget.hold(HEAP_BYTES);
    if (added == null) {
      added = new LinkedHashMap<>();
    }
    added.put(name.asKey(), new Member(name, value.text()));
  }

  /**
   * Inserts elements into this array at {@code index}. It must not be combined with a {@link
   * #remove} of one of the array's elements.
   */
  public void insert(int index, List<Parsed> values) {
    budget.step(values.size());
    values.forEach(value -> JsonText.checkDepth(depth + 1 + value.depth()));
    splices = List.of(new Splice(index, 0, values));
  }

  /**
   * Keeps only the elements from {@code first} to {@code end}, exclusive, of an array of this
   * {@code size}.
   */
  public void trim(int first, int end, int size) {
    splices = List.of(new Splice(end, size - end, List.of()), new Splice(0, first, List.of()));
  }

  /** Appends a quoted string to this string. */
  public void append(Slice string) {
    suffix = string.inner();
  }

  int countOverwritten() {
    if (isRemoved || replacement != null) {
      return 1;
    }
    return children().values().stream().mapToInt(Edit::countOverwritten).sum();
  }
}
