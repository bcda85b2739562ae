package io.pontoon.ops.transfer.key;

import io.pontoon.ops.client.Reply;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** What a server shows of one key's links to other keys. DUMP omits them. */
@NullMarked
public interface KeyLinks {
  /** Sends one read for each key, as a pipeline. */
  interface Reads {
    /** {@code rest} follows the key. Errors are returned like other replies. */
    List<Reply> each(List<byte[]> keys, String command, String... rest);
  }

  /** False if the server has refused to show the links. They are then alike to any. */
  boolean isKnown();

  boolean isAlike(KeyLinks other);

  /**
   * Returns the key's DUMP payload with these links.
   *
   * @param missing is told what the payload still lacks, in words that continue a number
   */
  byte[] addTo(byte[] payload, Consumer<String> missing);
}
