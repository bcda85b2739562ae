package io.pontoon.node.command;

import org.jspecify.annotations.NullMarked;

/** Executes any command of the table; used by commands that contain other commands. */
@NullMarked
public interface CommandRunner {
  /** Executes the command that {@code x} has {@linkplain Execution#begin begun}. */
  void run(Execution x);
}
