package io.pontoon.node.command;

import org.jspecify.annotations.NullMarked;

/**
 * Executes any command of the command table. Transactions and scripts use it for the commands that
 * they contain.
 */
@NullMarked
public interface CommandRunner {
  /** Executes the command that {@code x} has {@linkplain Execution#begin begun}. */
  void run(Execution x);
}
