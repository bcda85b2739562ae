package io.pontoon.router.client;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Popped elements that cannot be written yet, because earlier commands of the client have no
 * replies. They are put back if the client leaves meanwhile.
 */
@NullMarked
final class HeldPop implements BlockedClient.Waiting {
  private final PutBacks.Pop pop;
  private final byte[] reply;
  private boolean undone;

  private HeldPop(PutBacks.Pop pop, byte[] reply) {
    this.pop = pop;
    this.reply = reply;
  }

  /** Keeps the client blocked until the reply is the next one to be written. */
  static void hold(
      ClientConnection client, PendingReply pendingReply, PutBacks.Pop pop, byte[] reply) {
    HeldPop held = new HeldPop(pop, reply);
    client.blocked().await(held);
    client.afterAll(
        pendingReply,
        () -> {
          if (!held.undone) {
            client.blocked().answer(pendingReply, pop, reply, 0, reply.length);
          }
        });
  }

  @Override
  public void end(@Nullable String text) {
    // it has its reply
  }

  @Override
  public void left() {
    if (!undone) {
      undone = true;
      pop.undo(reply, 0);
    }
  }

  @Override
  public boolean isPop() {
    return true;
  }

  @Override
  public boolean hasBlocked() {
    return false;
  }
}
