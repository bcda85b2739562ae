package io.pontoon.node.store.json;

import io.pontoon.node.store.json.text.JsonStrings;
import io.pontoon.node.store.json.text.JsonText;
import io.pontoon.node.store.json.text.Slice;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The content of a leaf, which is a page with text: a run of elements or members that each end with
 * a comma, or a piece of a string.
 */
@NullMarked
enum Leaves {
  ELEMENTS,
  MEMBERS,
  CHARACTERS;

  private static final int TARGET_BYTES = 768;

  /** The size in bytes above which a leaf is split, unless it holds only one item. */
  private static final int BYTES_MAX = 1280;

  /**
   * The text of one leaf.
   *
   * @param count the number of its elements, members or bytes of string content
   */
  record Run(Slice text, int count) {}

  /** The position of the item after the one at {@code at}. */
  int next(byte[] text, int at) {
    return switch (this) {
      case ELEMENTS -> JsonText.valueEnd(text, at) + 1;
      case MEMBERS -> JsonText.memberEnd(text, at) + 1;
      case CHARACTERS -> at + JsonStrings.unitLength(text, at);
    };
  }

  /** The position that is {@code items} items after the one at {@code from}. */
  int skip(byte[] text, int from, int items) {
    int at = from;
    for (int i = 0; i < items; i++) {
      at = next(text, at);
    }
    return at;
  }

  /** Like {@link #cut(Slice)}, without a scan if the items fit one leaf. */
  List<Run> cut(Run items) {
    return items.count > 0 && items.text.length() <= BYTES_MAX ? List.of(items) : cut(items.text);
  }

  /** Cuts items into the contents of leaves; none if there are no items. */
  List<Run> cut(Slice items) {
    List<Run> runs = new ArrayList<>();
    for (int from = items.from(), at = from; from < items.to(); from = at) {
      int full = items.to() - from <= BYTES_MAX ? items.to() : from + TARGET_BYTES;
      int count = 0;
      for (; at < full; count++) {
        at = next(items.bytes(), at);
      }
      runs.add(new Run(new Slice(items.bytes(), from, at), count));
    }
    return runs;
  }
}
