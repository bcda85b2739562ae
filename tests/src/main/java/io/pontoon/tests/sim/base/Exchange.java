package io.pontoon.tests.sim.base;

import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** A command that is not recorded in a history. Only its reply, if any, is handled. */
@NullMarked
public final class Exchange extends PendingCommand {
  private final Consumer<Reply> onReply;

  public Exchange(String line, Consumer<Reply> onReply) {
    super(line.split(" "));
    this.onReply = onReply;
  }

  @Override
  public void sent() {
    // nothing to record
  }

  @Override
  public void replied(Reply reply) {
    onReply.accept(reply);
  }

  @Override
  public void lost() {
    // nothing to record
  }
}
