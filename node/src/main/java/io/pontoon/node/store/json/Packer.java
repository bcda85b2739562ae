package io.pontoon.node.store.json;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.node.store.json.text.JsonStrings;
import io.pontoon.node.store.json.text.JsonText;
import io.pontoon.node.store.json.text.Slice;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Copies a value in one pass, and moves each part of it that is too large to pages. */
@NullMarked
final class Packer {
  /**
   * The length in bytes of the longest value that stays in the text of its parent or in the cell of
   * its key. Longer values move to pages.
   */
  static final int INLINE_MAX = 2048;

  /**
   * The elements or members of a large container are moved to leaves whenever this many bytes of
   * them have been collected.
   */
  private static final int BATCH_BYTES = 64 << 10;

  private final DocumentPages pages;
  private final byte[] in;
  private final ByteWriter out;

  private Packer(DocumentPages pages, byte[] in, ByteWriter out) {
    this.pages = pages;
    this.in = in;
    this.out = out;
  }

  /**
   * Appends at most {@link #INLINE_MAX} bytes that represent a value, either inline or as a
   * reference to pages.
   */
  static void pack(DocumentPages pages, Slice value, ByteWriter out) {
    if (value.length() <= INLINE_MAX) {
      value.appendTo(out);
    } else {
      new Packer(pages, value.bytes(), out).value(value.from());
    }
  }

  /** Copies the value that begins at {@code from}, and returns the position after it. */
  private int value(int from) {
    if (in[from] == '[' || in[from] == '{') {
      return container(from);
    }
    int end = JsonText.valueEnd(in, from);
    if (end - from <= INLINE_MAX) {
      Slice.append(in, from, end, out);
    } else {
      LeafTree tree = new LeafTree(pages, Leaves.CHARACTERS);
      List<LeafTree.Child> leaves = new ArrayList<>();
      tree.addLeaves(new Slice(in, from, end).inner(), leaves);
      JsonText.writeReference(JsonText.STRING_REFERENCE, tree.build(leaves), out);
    }
    return end;
  }

  private int container(int from) {
    boolean isObject = in[from] == '{';
    int start = out.length();
    out.putByte(in[from]);
    LargeContainer large = null;
    int at = from + 1;
    while (in[at] != ']' && in[at] != '}') {
      at = item(in[at] == ',' ? at + 1 : at, isObject);
      boolean isLast = in[at] != ',';
      if (out.length() - start > (!isLast ? BATCH_BYTES : large == null ? INLINE_MAX : 0)) {
        large = large == null ? new LargeContainer(isObject) : large;
        large.add(new Slice(out.array(), start + 1, out.length()));
        out.truncate(start + 1);
      }
    }
    if (large == null) {
      out.truncate(Math.max(start + 1, out.length() - 1)); // without the last comma
      out.putByte(in[at]);
    } else {
      out.truncate(start);
      large.writeReference();
    }
    return at + 1;
  }

  private int item(int from, boolean isMember) {
    int value = isMember ? JsonStrings.end(in, from) + 1 : from;
    Slice.append(in, from, value, out);
    int end = value(value);
    out.putByte(',');
    return end;
  }

  /** An array or object that is being moved to pages. */
  private final class LargeContainer {
    private final @Nullable LargeObject object;
    private final LeafTree array = new LeafTree(pages, Leaves.ELEMENTS);
    private final List<LeafTree.Child> leaves = new ArrayList<>();

    LargeContainer(boolean isObject) {
      this.object = isObject ? LargeObject.create(pages) : null;
    }

    void add(Slice items) {
      if (object == null) {
        array.addLeaves(items, leaves);
      } else {
        object.append(items);
      }
    }

    void writeReference() {
      if (object == null) {
        JsonText.writeReference(JsonText.ARRAY_REFERENCE, array.build(leaves), out);
      } else {
        JsonText.writeReference(JsonText.OBJECT_REFERENCE, object.finish(), out);
      }
    }
  }
}
