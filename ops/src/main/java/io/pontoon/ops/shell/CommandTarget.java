package io.pontoon.ops.shell;

import io.pontoon.common.config.StartupException;
import io.pontoon.ops.client.Reply;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A server as the one-shot verbs use it, over RESP or over HTTP. */
@NullMarked
interface CommandTarget {
  /**
   * Executes a command and returns its reply, even if that is an error. Throws if no reply arrives.
   */
  Reply call(List<String> command) throws StartupException;
}
