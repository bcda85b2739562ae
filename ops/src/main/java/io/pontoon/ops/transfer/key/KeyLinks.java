package io.pontoon.ops.transfer.key;

import io.pontoon.ops.client.Reply;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** One key's links to other keys, as a server reports them. DUMP omits them. */
@NullMarked
public interface KeyLinks {
  /** Sends one read for each key, as a pipeline. */
  interface Reads {
    /**
     * Sends {@code command} for each key, with {@code rest} after the key. Errors are returned like
     * other replies.
     */
    List<Reply> each(List<byte[]> keys, String command, String... rest);
  }

  /**
   * False if the server has refused to show the links. Unknown links compare as equal to any
   * others.
   */
  boolean isKnown();

  boolean isAlike(KeyLinks other);

  /**
   * Returns the key's DUMP payload with these links added.
   *
   * @param missing receives a description of any state that the payload still lacks. The report
   *     prints the description after the number of affected keys
   */
  byte[] addTo(byte[] payload, Consumer<String> missing);
}
