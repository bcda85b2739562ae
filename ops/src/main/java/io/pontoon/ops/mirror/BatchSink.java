package io.pontoon.ops.mirror;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/**
 * Receives the commands that take a follower from one cut to the next. A {@link MirrorState} calls
 * it, on the replay thread.
 */
@NullMarked
public interface BatchSink {
  /**
   * Appends to the open batch, or opens one. A batch is a sequence of commands in RESP, without the
   * enclosing {@code MULTI} and {@code EXEC}. It selects a database before its first key.
   */
  void write(byte[] bytes, int offset, int length) throws IOException;

  /** Makes the open batch visible to followers. Does nothing if no batch is open. */
  void commit() throws IOException;

  /**
   * Drops the open batch and all earlier ones, because no batch can describe the next change.
   * Followers must load a new dump.
   */
  void reset(String reason) throws IOException;
}
