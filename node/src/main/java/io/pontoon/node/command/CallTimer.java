package io.pontoon.node.command;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.ScriptRequest;
import io.pontoon.common.resp.Args;
import org.jspecify.annotations.NullMarked;

/**
 * Observes the commands that a transaction or a script executes, in order to time them. Its methods
 * return nothing, so no measured time can affect replicated state.
 */
@NullMarked
public interface CallTimer {
  CallTimer NONE = new CallTimer() {};

  default void beforeCall() {}

  default void afterCall(CommandSpec spec, Args args, boolean failed) {}

  /** Called when a transaction starts one of its scripts, before the script's calls. */
  default void beforeScript() {}

  /** {@code request} holds the arguments of a {@link ScriptRequest}. */
  default void afterScript(CommandSpec spec, Args request, boolean failed) {}
}
