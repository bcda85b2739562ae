package io.pontoon.node.store.check;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.node.store.Lists;
import io.pontoon.node.store.encoding.PackedBuffer;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/** Checks the structure that {@link Lists} describes. */
@NullMarked
public final class ListCheck {
  private ListCheck() {}

  public static void run(StoredValue list) {
    ByteBuffer cell = list.cell();
    if (!list.isPaged()) {
      require(cell.get(0) == Lists.IN_CELL, "its encoding is unknown");
      elements(cell.position(Lists.HEAD), cell.getInt(Lists.ELEMENTS));
      return;
    }
    int height = cell.get(Lists.HEIGHT);
    require(height > 0 && height <= Lists.HEIGHT_MAX, "its tree has an impossible height");
    node(list, cell.position(Lists.ROOT), height, cell.getLong(Lists.PAGED_ELEMENTS));
    require(list.claimedPages() == cell.getInt(Lists.PAGES), "its count of pages is wrong");
  }

  private static void node(StoredValue list, ByteBuffer node, int height, long expected) {
    long count = 0;
    while (node.hasRemaining()) {
      ByteBuffer child = list.page(node.getInt());
      long below = node.getLong();
      if (height == 1) {
        elements(child, below);
      } else {
        node(list, child, height - 1, below);
      }
      count += below;
    }
    require(count > 0 && count == expected, "its count of elements is wrong");
  }

  private static void elements(ByteBuffer in, long expected) {
    long count = 0;
    for (; in.hasRemaining(); count++) {
      int length = PackedBuffer.skipString(in);
      boolean isMirrored =
          (length < PackedBuffer.LONG || in.getInt() == length)
              && (in.get() & 0xff) == Math.min(length, PackedBuffer.LONG);
      require(isMirrored, "the two lengths of an element differ");
    }
    require(count > 0 && count == expected, "its count of elements is wrong");
  }
}
