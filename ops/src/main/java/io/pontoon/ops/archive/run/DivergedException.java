package io.pontoon.ops.archive.run;

import io.pontoon.ops.archive.LogName;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** The cluster's log does not continue the archived one, as on volumes that were cloned. */
@NullMarked
final class DivergedException extends IOException {
  private static final long serialVersionUID = 1;

  DivergedException(LogName foreign) {
    super("another cluster has continued this timeline, at " + foreign);
  }

  DivergedException(int group, long index) {
    super(
        "entry "
            + index
            + " of group "
            + group
            + " is not the archived one, so this cluster has another history");
  }
}
