package io.pontoon.node.server.thread;

import io.pontoon.node.wal.Wal;
import java.util.function.Consumer;

/** Turns a log: all of it, or with one lane only what that lane asks for. */
public interface WalDriver {
  /**
   * Begins.
   *
   * @param onlyWhenAsked the only lane decides when to write
   * @param fatal told when the log is broken
   */
  void start(Wal wal, boolean onlyWhenAsked, Consumer<Exception> fatal);

  /** Asks for what waits to be written. Any thread; costs little when it is at work already. */
  void ask();
}
