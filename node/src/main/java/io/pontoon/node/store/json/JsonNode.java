package io.pontoon.node.store.json;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.node.store.json.text.JsonBudget;
import io.pontoon.node.store.json.text.JsonNumbers;
import io.pontoon.node.store.json.text.JsonStrings;
import io.pontoon.node.store.json.text.JsonText;
import io.pontoon.node.store.json.text.Slice;
import io.pontoon.node.store.json.text.TextSink;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A value and its place in a document. Nodes are made while a document is traversed, and read only
 * the pages on their way. They are valid until the document's edits are applied. All work is
 * charged to the document's budget.
 */
@NullMarked
public final class JsonNode {
  private final DocumentPages pages;
  private final byte[] bytes;
  final @Nullable JsonNode parent;

  /**
   * Orders the nodes that have the same parent. For an array element, it is the index. For an
   * object member, the high bits identify the member's leaf, and the low bits are its position in
   * that leaf.
   */
  final long place;

  /**
   * The position in the page's text at which this element or member begins. A member begins at its
   * name.
   */
  final int itemFrom;

  final int from;

  /**
   * Where the node's text ends. It is 0 until needed, because a path only passes through most
   * nodes.
   */
  private int to;

  private final int depth;
  @Nullable Edit edit;

  /** Creates a root node. */
  JsonNode(DocumentPages pages, Slice text) {
    this.pages = pages;
    this.bytes = text.bytes();
    this.parent = null;
    this.place = 0;
    this.itemFrom = text.from();
    this.from = text.from();
    this.to = text.to();
    this.depth = 0;
  }

  private JsonNode(JsonNode parent, byte[] bytes, long place, int itemFrom, int from) {
    this.pages = parent.pages;
    this.bytes = bytes;
    this.parent = parent;
    this.place = place;
    this.itemFrom = itemFrom;
    this.from = from;
    this.depth = parent.depth + 1;
    require(depth <= JsonText.DEPTH_MAX, "it is nested too deeply");
    pages.budget.scanned(from - itemFrom);
  }

  int to() {
    if (to == 0) {
      to = JsonText.valueEnd(bytes, from);
      pages.budget.passed(to - from);
    }
    return to;
  }

  /**
   * The elements or members of a container that is stored in its parent's text. The slice may
   * extend past the last of them; {@link #next} finds the end.
   */
  private Slice items() {
    boolean isEmpty = bytes[from + 1] == ']' || bytes[from + 1] == '}';
    return new Slice(bytes, from + 1, isEmpty ? from + 1 : bytes.length);
  }

  /**
   * The position of the element or member that follows the one that ends at {@code end}; the end of
   * {@code items} if there is none.
   */
  private static int next(Slice items, int end) {
    return items.bytes()[end] == ',' ? end + 1 : items.to();
  }

  /** A value outside any document, from canonical text. */
  public static JsonNode of(Slice text, JsonBudget budget) {
    return new JsonNode(new DocumentPages(budget, 0), text);
  }

  public JsonKind kind() {
    return switch (bytes[from]) {
      case '{', JsonText.OBJECT_REFERENCE -> JsonKind.OBJECT;
      case '[', JsonText.ARRAY_REFERENCE -> JsonKind.ARRAY;
      case '"', JsonText.STRING_REFERENCE -> JsonKind.STRING;
      case 't', 'f' -> JsonKind.BOOLEAN;
      case 'n' -> JsonKind.NULL;
      default -> JsonNumbers.isInteger(text()) ? JsonKind.INTEGER : JsonKind.NUMBER;
    };
  }

  /** The number of arrays and objects that enclose this value. */
  public int depth() {
    return depth;
  }

  /**
   * The text of a number, boolean or null. For a string, array or object, the text may contain
   * references to pages.
   */
  public Slice text() {
    return new Slice(bytes, from, to());
  }

  /** The quoted name of a member. */
  public Slice name() {
    return new Slice(bytes, itemFrom, from - 1);
  }

  /** Whether this value's parent is an array. */
  public boolean isElement() {
    return parent != null && parent.kind() == JsonKind.ARRAY;
  }

  /** The index of an element. */
  public int index() {
    return (int) place;
  }

  private int page() {
    return JsonText.page(bytes, from);
  }

  /** The number of elements, of members, or of bytes in a string. */
  public int size() {
    pages.budget.scanned(to() - from);
    return switch (bytes[from]) {
      case JsonText.OBJECT_REFERENCE -> new LargeObject(pages, page()).size();
      case JsonText.ARRAY_REFERENCE -> new LeafTree(pages, Leaves.ELEMENTS).size(page());
      case JsonText.STRING_REFERENCE -> new LeafTree(pages, Leaves.CHARACTERS).size(page());
      case '"' -> JsonStrings.contentLength(text().inner());
      default -> {
        Leaves items = bytes[from] == '{' ? Leaves.MEMBERS : Leaves.ELEMENTS;
        int count = 0;
        for (int at = from + 1; at < to - 1; at = items.next(bytes, at)) {
          count++;
        }
        pages.budget.step(count / 4);
        yield count;
      }
    };
  }

  /** The content of a string, in UTF-8. */
  public Slice string() {
    int size = size();
    pages.budget.borrow(size);
    ByteWriter content = new ByteWriter(size);
    if (bytes[from] == '"') {
      JsonStrings.unescape(text().inner(), content);
    } else {
      writeString(
          page(), (leaf, at, end) -> JsonStrings.unescape(new Slice(leaf, at, end), content));
    }
    return Slice.of(content);
  }

  /** The member with a quoted name; null if there is none, or this is not an object. */
  public @Nullable JsonNode member(Slice name) {
    if (bytes[from] == '{') {
      return findMember(DocumentPages.NONE, items(), name);
    }
    @Nullable JsonNode[] found = new JsonNode[1];
    if (bytes[from] == JsonText.OBJECT_REFERENCE) {
      pages.budget.scanned(name.length());
      LargeObject object = new LargeObject(pages, page());
      object.find(
          name,
          leaf -> {
            found[0] = findMember(leaf, object.members(leaf), name);
            return found[0] != null;
          });
    }
    return found[0];
  }

  private @Nullable JsonNode findMember(int leaf, Slice members, Slice name) {
    byte[] text = members.bytes();
    int at = members.from();
    int passed = at;
    while (at < members.to()) {
      int end = JsonStrings.end(text, at);
      if (end - at == name.length()
          && Arrays.equals(text, at, end, name.bytes(), name.from(), name.to())) {
        break;
      }
      passed = JsonText.valueEnd(text, end + 1);
      at = next(members, passed);
    }
    pages.budget.scanned(passed - members.from());
    return at < members.to() ? memberAt(leaf, text, at) : null;
  }

  private JsonNode memberAt(int leaf, byte[] text, int at) {
    return new JsonNode(this, text, ((long) leaf << 32) | at, at, JsonStrings.end(text, at) + 1);
  }

  /**
   * Visits the members or elements in order. Stops and returns false when the visitor returns
   * false.
   */
  public boolean forEachChild(Predicate<JsonNode> visitor) {
    return switch (bytes[from]) {
      case '{' -> visitMembers(DocumentPages.NONE, items(), visitor);
      case JsonText.OBJECT_REFERENCE ->
          new LargeObject(pages, page())
              .visit((leaf, members) -> visitMembers(leaf, members, visitor));
      default -> forEachElement(0, Integer.MAX_VALUE, visitor);
    };
  }

  /**
   * Visits all children, and fails if their number differs from {@code announced}, the count that
   * was already written to the reply.
   */
  public void forEachChild(int announced, Consumer<JsonNode> visitor) {
    int[] left = {announced};
    forEachChild(child -> {
      visitor.accept(child);
      return left[0]-- > 0;
    });
    require(left[0] == 0, "a count is wrong");
  }

  private boolean visitMembers(int leaf, Slice members, Predicate<JsonNode> visitor) {
    for (int at = members.from(); at < members.to(); ) {
      JsonNode member = memberAt(leaf, members.bytes(), at);
      if (!visitor.test(member)) {
        return false;
      }
      at = next(members, member.to());
    }
    return true;
  }

  /** Like {@link #forEachChild}, for the elements from {@code first} to {@code end}, exclusive. */
  public boolean forEachElement(int first, int end, Predicate<JsonNode> visitor) {
    return switch (bytes[from]) {
      case '[' -> visitElements(items(), 0, first, end, visitor);
      case JsonText.ARRAY_REFERENCE ->
          new LeafTree(pages, Leaves.ELEMENTS)
              .visit(
                  page(),
                  first,
                  end,
                  (leaf, index) -> visitElements(Slice.of(leaf), index, first, end, visitor));
      default -> true;
    };
  }

  private boolean visitElements(
      Slice elements, int start, int first, int end, Predicate<JsonNode> visitor) {
    int at = elements.from();
    int passed = at;
    int index = start;
    for (; index < first && at < elements.to(); index++) {
      passed = JsonText.valueEnd(elements.bytes(), at);
      at = next(elements, passed);
    }
    pages.budget.scanned(passed - elements.from());
    for (; index < end && at < elements.to(); index++) {
      JsonNode element = new JsonNode(this, elements.bytes(), index, at, at);
      if (!visitor.test(element)) {
        return false;
      }
      at = index + 1 < end ? next(elements, element.to()) : elements.to();
    }
    return true;
  }

  /** Whether two values are equal, regardless of the order of members. 1 and 1.0 are different. */
  public boolean isEqualTo(JsonNode other) {
    return isEqualTo(other, false);
  }

  /** Like {@link #isEqualTo}, but 1 and 1.0 are equal, at any depth. */
  public boolean hasValueOf(JsonNode other) {
    return isEqualTo(other, true);
  }

  private boolean isEqualTo(JsonNode other, boolean byValue) {
    JsonKind kind = kind();
    if (kind != other.kind()) {
      return byValue
          && kind.isNumeric()
          && other.kind().isNumeric()
          && JsonNumbers.compare(text(), other.text()) == 0;
    }
    return switch (kind) {
      case NULL, BOOLEAN, INTEGER -> text().isSameAs(other.text());
      case NUMBER -> JsonNumbers.compare(text(), other.text()) == 0;
      case STRING ->
          (bytes[from] == '"' && other.bytes[other.from] == '"')
              ? text().isSameAs(other.text())
              : size() == other.size() && string().isSameAs(other.string());
      case ARRAY -> size() == other.size() && hasElementsOf(other, byValue);
      case OBJECT -> size() == other.size() && other.forEachChild(its -> hasMember(its, byValue));
    };
  }

  private boolean hasMember(JsonNode wanted, boolean byValue) {
    JsonNode own = member(wanted.name());
    return own != null && own.isEqualTo(wanted, byValue);
  }

  private boolean hasElementsOf(JsonNode other, boolean byValue) {
    return other.forEachChild(
        its -> forEachElement(its.index(), its.index() + 1, own -> own.isEqualTo(its, byValue)));
  }

  /** The length of the value's text. */
  public long textLength() {
    long[] length = {0};
    write((text, at, end) -> length[0] += end - at);
    return length[0];
  }

  /** Writes the value as canonical text. */
  public void write(TextSink out) {
    write(text(), out);
  }

  private void write(Slice stored, TextSink out) {
    byte[] text = stored.bytes();
    for (int at = stored.from(); at < stored.to(); ) {
      int reference = JsonStrings.nextControl(text, at, stored.to());
      out.write(text, at, reference);
      if (reference < stored.to()) {
        pages.enterReference();
        writeLarge(text[reference], JsonText.page(text, reference), out);
        pages.leaveReference();
      }
      at = reference + JsonText.REFERENCE_LENGTH;
    }
  }

  private void writeLarge(byte kind, int page, TextSink out) {
    if (kind == JsonText.STRING_REFERENCE) {
      out.write('"');
      writeString(page, out);
      out.write('"');
    } else if (kind == JsonText.ARRAY_REFERENCE) {
      new LeafTree(pages, Leaves.ELEMENTS)
          .visit(
              page,
              0,
              Integer.MAX_VALUE,
              (leaf, first) -> writeItems(first == 0 ? '[' : ',', Slice.of(leaf), out));
      out.write(']');
    } else {
      int[] leaves = {0};
      new LargeObject(pages, page)
          .visit((leaf, members) -> writeItems(leaves[0]++ == 0 ? '{' : ',', members, out));
      out.write('}');
    }
  }

  private boolean writeItems(char before, Slice items, TextSink out) {
    out.write(before);
    write(new Slice(items.bytes(), items.from(), items.to() - 1), out);
    return true;
  }

  private void writeString(int page, TextSink out) {
    new LeafTree(pages, Leaves.CHARACTERS)
        .visit(
            page,
            0,
            Integer.MAX_VALUE,
            (leaf, first) -> {
              out.write(leaf, 0, leaf.length);
              return true;
            });
  }

  /** The pending change of this value, for {@link JsonDocument#applyEdits}. */
  public Edit edit() {
    if (edit == null) {
      edit = parent == null ? new Edit(this, pages.budget) : parent.edit().child(this);
    }
    return edit;
  }

  /**
   * The number of values in this subtree that edits replace or remove, not counting values nested
   * in those.
   */
  public int countOverwritten() {
    return edit == null ? 0 : edit.countOverwritten();
  }
}
