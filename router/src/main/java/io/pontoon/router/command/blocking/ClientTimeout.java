package io.pontoon.router.command.blocking;

import org.jspecify.annotations.NullMarked;

/**
 * The state of a blocking command's timeout, which runs from the first group's answer.
 *
 * <p>A probe of the keys misses an acknowledged transaction whose commit is in flight. So a command
 * that has only probed must not return nil until every group has stored its part.
 */
@NullMarked
final class ClientTimeout {
  private enum State {
    NOT_STARTED,
    SOME_GROUPS,
    /** The timeout has passed while only some groups had stored their parts. */
    DEFERRED,
    ALL_GROUPS
  }

  private State state = State.NOT_STARTED;

  boolean hasStarted() {
    return state != State.NOT_STARTED;
  }

  /**
   * Returns whether the client's timeout limits the wait. If not, the router's normal command
   * deadline does.
   */
  boolean isRunning() {
    return state == State.SOME_GROUPS || state == State.ALL_GROUPS;
  }

  void start() {
    if (state == State.NOT_STARTED) {
      state = State.SOME_GROUPS;
    }
  }

  /**
   * Postpones an expired timeout until all groups have stored their parts. Returns false if there
   * is no group to wait for.
   */
  boolean defer() {
    if (state == State.SOME_GROUPS) {
      state = State.DEFERRED;
    }
    return state == State.DEFERRED;
  }

  /** Records that every group has stored its part, and returns whether the timeout was deferred. */
  boolean onBlockedEverywhere() {
    boolean wasDeferred = state == State.DEFERRED;
    state = State.ALL_GROUPS;
    return wasDeferred;
  }
}
