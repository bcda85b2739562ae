package io.pontoon.node.command.sketch;

import io.pontoon.node.command.Execution;
import org.jspecify.annotations.NullMarked;

/** The replies that all kinds of sketches have in common. */
@NullMarked
final class SketchReplies {
  private SketchReplies() {}

  /** Reports the key in argument 0 as changed, and replies with OK. */
  static void changed(Execution x) {
    x.changes.changed(0);
    x.reply.ok();
  }

  /** Writes one pair of an INFO command's map. */
  static void field(Execution x, String name, long number) {
    x.reply.simple(name);
    x.reply.integer(number);
  }
}
