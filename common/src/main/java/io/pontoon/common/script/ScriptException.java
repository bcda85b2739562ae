package io.pontoon.common.script;

/**
 * A script or library is refused. The message is Redis's whole error, beginning with {@code ERR}.
 */
public final class ScriptException extends RuntimeException {
  /** {@code reason}: what follows {@code ERR}. */
  public ScriptException(String reason) {
    super("ERR " + reason, null, false, false);
  }
}
