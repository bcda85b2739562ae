package io.pontoon.ops.archive.run;

import io.pontoon.ops.client.Reply;
import org.jspecify.annotations.NullMarked;

/** One task's connection to a router. */
@NullMarked
public interface ClusterPort {
  /**
   * Sends a command and waits for its reply.
   *
   * @throws ServerException if the reply is an error, or the router cannot be reached
   */
  Reply ask(String... words);

  default void close() {}
}
