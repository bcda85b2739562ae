package io.pontoon.ops.archive.run;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** A part of the archiver that works in steps. After a failure, the next step continues. */
@NullMarked
interface Task {
  /** Returns the ms until the next step is due. */
  long step() throws IOException;
}
