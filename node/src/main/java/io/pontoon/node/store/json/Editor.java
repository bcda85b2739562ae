package io.pontoon.node.store.json;

import static io.pontoon.node.store.json.DocumentPages.NONE;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.node.store.json.Leaves.Run;
import io.pontoon.node.store.json.text.JsonParser.Parsed;
import io.pontoon.node.store.json.text.JsonStrings;
import io.pontoon.node.store.json.text.JsonText;
import io.pontoon.node.store.json.text.Slice;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.function.IntConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * Applies a tree of {@link Edit}s. It rewrites each affected leaf once, however many edits affect
 * it.
 */
@NullMarked
final class Editor {
  private static final int SPARE_BYTES = 64;

  private final DocumentPages pages;

  Editor(DocumentPages pages) {
    this.pages = pages;
  }

  /** Appends the stored form of an edited value, which is in {@code text}. */
  void apply(byte[] text, Edit edit, ByteWriter out) {
    Slice value = new Slice(text, edit.from, edit.to);
    if (edit.replacement != null) {
      release(value);
      pack(edit.replacement, out);
      return;
    }
    int page = JsonText.isReference(value.first()) ? JsonText.page(text, edit.from) : NONE;
    switch (value.first()) {
      case '"' -> editString(value, edit, out);
      case '[', '{' -> editContainer(value, edit, out);
      case JsonText.STRING_REFERENCE -> refer(value, editLargeString(page, edit), "\"\"", out);
      case JsonText.ARRAY_REFERENCE -> refer(value, editLargeArray(page, edit), "[]", out);
      case JsonText.OBJECT_REFERENCE -> refer(value, editLargeObject(page, edit), "{}", out);
      default -> value.appendTo(out);
    }
  }

  /**
   * Appends a value's stored form with {@link Packer}, and charges the copy to the budget. The
   * charge bounds the size of the output, which can collect one copy for each match of a path.
   */
  private void pack(Slice value, ByteWriter out) {
    pages.budget.step(1 + Math.min(value.length(), Packer.INLINE_MAX) / 16);
    Packer.pack(pages, value, out);
  }

  private static void refer(Slice reference, int page, String empty, ByteWriter out) {
    if (page == NONE) {
      Slice.of(empty).appendTo(out);
    } else {
      JsonText.writeReference(reference.first(), page, out);
    }
  }

  private void editString(Slice string, Edit edit, ByteWriter out) {
    ByteWriter longer = new ByteWriter(string.length() + edit.suffix.length());
    Slice.append(string.bytes(), string.from(), string.to() - 1, longer);
    edit.suffix.appendTo(longer);
    longer.putByte('"');
    pack(Slice.of(longer), out);
  }

  private void editContainer(Slice container, Edit edit, ByteWriter out) {
    ByteWriter items = new ByteWriter(container.length() + SPARE_BYTES);
    items.putByte(container.first());
    editItems(container.inner(), edit.children().values(), items, name -> {});
    addMembers(edit, items);
    for (Edit.Splice splice : edit.splices) {
      Slice before = new Slice(items.array(), 1, items.length());
      items = new ByteWriter(items.length() + SPARE_BYTES);
      items.putByte('[');
      splice(before, splice.index(), splice.removed(), splice.inserted(), items);
    }
    items.truncate(Math.max(1, items.length() - 1)); // without the last comma
    items.putByte(container.bytes()[container.to() - 1]);
    pack(Slice.of(items), out);
  }

  /**
   * Appends edited items, each with a comma, even if the last one had none.
   *
   * @param removed receives the position of each removed item
   */
  private void editItems(Slice items, Collection<Edit> edits, ByteWriter out, IntConsumer removed) {
    byte[] text = items.bytes();
    int at = items.from();
    for (Edit edit : edits) {
      Slice.append(text, at, edit.isRemoved ? edit.itemFrom : edit.from, out);
      if (edit.isRemoved) {
        release(new Slice(text, edit.from, edit.to));
        removed.accept(edit.itemFrom);
      } else {
        apply(text, edit, out);
        out.putByte(',');
      }
      at = edit.to + 1;
    }
    if (at < items.to()) {
      Slice.append(text, at, items.to(), out);
      if (text[items.to() - 1] != ',') {
        out.putByte(',');
      }
    }
  }

  private void addMembers(Edit edit, ByteWriter out) {
    for (Edit.Member member : edit.added()) {
      member.name().appendTo(out);
      out.putByte(':');
      pack(member.value(), out);
      out.putByte(',');
    }
  }

  private void splice(
      Slice elements, int index, int removed, List<Parsed> inserted, ByteWriter out) {
    byte[] text = elements.bytes();
    int from = Leaves.ELEMENTS.skip(text, elements.from(), index);
    int to = Leaves.ELEMENTS.skip(text, from, removed);
    release(new Slice(text, from, to));
    Slice.append(text, elements.from(), from, out);
    for (Parsed value : inserted) {
      pack(value.text(), out);
      out.putByte(',');
    }
    Slice.append(text, to, elements.to(), out);
  }

  private int editLargeString(int root, Edit edit) {
    LeafTree tree = new LeafTree(pages, Leaves.CHARACTERS);
    int size = tree.size(root);
    return tree.change(
        root,
        (first, end) -> end == size,
        (leaf, first) -> {
          ByteWriter longer = new ByteWriter(leaf.text().length() + edit.suffix.length());
          leaf.text().appendTo(longer);
          edit.suffix.appendTo(longer);
          return new Run(Slice.of(longer), leaf.count() + JsonStrings.contentLength(edit.suffix));
        });
  }

  private int editLargeArray(int root, Edit edit) {
    LeafTree tree = new LeafTree(pages, Leaves.ELEMENTS);
    int page = edit.children().isEmpty() ? root : editElements(tree, root, edit.children());
    for (Edit.Splice splice : edit.splices) {
      if (splice.removed() > 0) {
        page = removeElements(tree, page, splice.index(), splice.index() + splice.removed());
      } else if (!splice.inserted().isEmpty()) {
        page = insertElements(tree, page, splice);
      }
    }
    return page;
  }

  private int editElements(LeafTree tree, int root, NavigableMap<Long, Edit> edits) {
    long lowest = edits.firstKey();
    long highest = edits.lastKey();
    return tree.change(
        root,
        (first, end) -> end > lowest && first <= highest && edits.ceilingKey((long) first) < end,
        (leaf, first) -> {
          ByteWriter out = new ByteWriter(leaf.text().length() + SPARE_BYTES);
          int[] count = {leaf.count()};
          Collection<Edit> own = edits.subMap((long) first, (long) first + leaf.count()).values();
          editItems(leaf.text(), own, out, removed -> count[0]--);
          return new Run(Slice.of(out), count[0]);
        });
  }

  private int removeElements(LeafTree tree, int root, int from, int to) {
    return tree.change(
        root,
        (first, end) -> end > from && first < to,
        (leaf, first) -> {
          int index = Math.max(0, from - first);
          int removed = Math.min(leaf.count(), to - first) - index;
          ByteWriter out = new ByteWriter(leaf.text().length());
          splice(leaf.text(), index, removed, List.of(), out);
          return new Run(Slice.of(out), leaf.count() - removed);
        });
  }

  /** Inserts elements into the leaf of the preceding element, or into the first leaf. */
  private int insertElements(LeafTree tree, int root, Edit.Splice splice) {
    int neighbour = Math.max(0, splice.index() - 1);
    return tree.change(
        root,
        (first, end) -> first <= neighbour && neighbour < end,
        (leaf, first) -> {
          ByteWriter out = new ByteWriter(leaf.text().length() + SPARE_BYTES);
          splice(leaf.text(), splice.index() - first, 0, splice.inserted(), out);
          return new Run(Slice.of(out), leaf.count() + splice.inserted().size());
        });
  }

  private int editLargeObject(int page, Edit edit) {
    LargeObject object = new LargeObject(pages, page);
    int extended = edit.added().isEmpty() ? NONE : object.lastLeaf();
    Long place = edit.children().ceilingKey(0L);
    while (place != null) {
      int leaf = (int) (place >> 32);
      if (leaf != extended) {
        editMembers(object, leaf, edit, false);
      }
      place = edit.children().ceilingKey((leaf + 1L) << 32);
    }
    if (extended != NONE) {
      editMembers(object, extended, edit, true);
    }
    return object.finish();
  }

  private void editMembers(LargeObject object, int leaf, Edit edit, boolean adds) {
    Slice members = object.members(leaf);
    ByteWriter out = new ByteWriter(members.length() + SPARE_BYTES);
    Collection<Edit> own = edit.children().subMap((long) leaf << 32, (leaf + 1L) << 32).values();
    editItems(members, own, out, name -> object.remove(leaf, members.bytes(), name));
    int newFrom = out.length();
    if (adds) {
      addMembers(edit, out);
    }
    object.replace(leaf, Slice.of(out), newFrom);
  }

  /** Frees the pages of all large values in text that is dropped. */
  private void release(Slice dropped) {
    byte[] text = dropped.bytes();
    int at = JsonStrings.nextControl(text, dropped.from(), dropped.to());
    while (at < dropped.to()) {
      int page = JsonText.page(text, at);
      pages.enterReference();
      if (text[at] == JsonText.OBJECT_REFERENCE) {
        new LargeObject(pages, page).free(this::release);
      } else {
        new LeafTree(pages, Leaves.ELEMENTS)
            .change(
                page,
                (first, end) -> true,
                (leaf, first) -> {
                  release(leaf.text());
                  return new Run(Slice.EMPTY, 0);
                });
      }
      pages.leaveReference();
      at = JsonStrings.nextControl(text, at + JsonText.REFERENCE_LENGTH, dropped.to());
    }
  }
}
