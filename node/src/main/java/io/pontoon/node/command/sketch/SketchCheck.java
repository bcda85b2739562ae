package io.pontoon.node.command.sketch;

import static io.pontoon.node.command.sketch.SketchValue.PAGE;
import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.node.store.Pages;
import io.pontoon.node.store.check.StoredValue;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * Gives a structural check access to a {@link SketchValue}: its fields, and its body from front to
 * back. Counters and fingerprints can have any values, since RESTORE accepts any.
 */
@NullMarked
final class SketchCheck {
  private static final ByteBuffer ZEROS = ByteBuffer.allocate(PAGE).asReadOnlyBuffer();

  private final StoredValue sketch;
  private final ByteBuffer cell;
  private ByteBuffer current = ZEROS;
  private int nextPage;

  SketchCheck(StoredValue sketch) {
    this.sketch = sketch;
    cell = sketch.cell();
  }

  long field(int field) {
    return cell.getLong(SketchValue.FIELDS + field * Long.BYTES);
  }

  /**
   * Reads the aligned long at offset {@code at} of the body. It must not be on an earlier page than
   * the previous read.
   */
  long getLong(long at) {
    while (nextPage <= at / PAGE) {
      claimNext();
    }
    return current.getLong((int) (at % PAGE));
  }

  /** Checks the remaining pages of a body of this length. */
  void finish(long bodyBytes) {
    int bound = cell.getInt(Pages.BOUND);
    require(bound > 0 && bound == Math.ceilDiv(bodyBytes, PAGE), "its size is wrong");
    while (nextPage < bound) {
      claimNext();
    }
  }

  /**
   * Marks the body's next page as belonging to this sketch. Only page 0 must exist, because a
   * missing page represents zeros.
   */
  private void claimNext() {
    int page = nextPage++;
    require(page < cell.getInt(Pages.BOUND), "its size is wrong");
    current = page == 0 || sketch.hasPage(page) ? sketch.page(page) : ZEROS;
    require(current.limit() == PAGE, "a page has the wrong length");
  }
}
