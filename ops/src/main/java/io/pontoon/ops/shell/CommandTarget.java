package io.pontoon.ops.shell;

import io.pontoon.common.config.StartupException;
import io.pontoon.ops.client.Reply;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A server as the one-shot verbs use it, over RESP or over HTTP. */
@NullMarked
interface CommandTarget {
  /** Returns the reply, also if it is an error. Throws if there is none. */
  Reply call(List<String> command) throws StartupException;
}
