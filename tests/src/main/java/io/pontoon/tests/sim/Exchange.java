package io.pontoon.tests.sim;

import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** A command of which only the reply matters, if one comes. */
@NullMarked
final class Exchange extends PendingCommand {
  private final Consumer<Reply> onReply;

  Exchange(String line, Consumer<Reply> onReply) {
    super(line.split(" "));
    this.onReply = onReply;
  }

  @Override
  void sent() {
    // nothing to record
  }

  @Override
  void replied(Reply reply) {
    onReply.accept(reply);
  }

  @Override
  void lost() {
    // nothing to record
  }
}
