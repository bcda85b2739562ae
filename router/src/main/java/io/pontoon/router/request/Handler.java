package io.pontoon.router.request;

import org.jspecify.annotations.NullMarked;

/** Executes commands that have passed the gate. */
@NullMarked
@FunctionalInterface
public interface Handler {
  /** Replies to the request exactly once, now or later. */
  void run(Request request);
}
