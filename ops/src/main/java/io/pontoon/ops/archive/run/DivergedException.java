package io.pontoon.ops.archive.run;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** The cluster's log does not continue the archived one, as on volumes that were cloned. */
@NullMarked
final class DivergedException extends IOException {
  private static final long serialVersionUID = 1;

  DivergedException(int group, long index) {
    super(
        "entry "
            + index
            + " of group "
            + group
            + " is not the archived one, so this cluster has another history");
  }
}
