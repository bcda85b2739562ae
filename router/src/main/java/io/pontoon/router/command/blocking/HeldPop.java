package io.pontoon.router.command.blocking;

import io.pontoon.router.request.BlockedClient;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.PendingReply;
import java.util.Arrays;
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

  /**
   * Gives a blocked client its reply. Popped elements are put back if it has left, and held while
   * its earlier commands have no replies.
   *
   * @param pop the attempt that has produced the reply; null unless the command is a pop
   */
  static void answer(
      ClientContext client,
      PendingReply pendingReply,
      PutBacks.@Nullable Pop pop,
      byte[] from,
      int offset,
      int length) {
    if (pop != null && PopForm.hasElements(from, offset)) {
      if (!client.transport().isConnected()) {
        pop.undo(from, offset);
      } else if (!client.replies().isNext(pendingReply)) {
        hold(client, pendingReply, pop, Arrays.copyOfRange(from, offset, offset + length));
        return;
      }
    }
    client.blocked().answer(pendingReply, from, offset, length);
  }

  /** Keeps the client blocked until the reply is the next one to be written. */
  private static void hold(
      ClientContext client, PendingReply pendingReply, PutBacks.Pop pop, byte[] reply) {
    HeldPop held = new HeldPop(pop, reply);
    client.blocked().await(held);
    client.afterAll(
        pendingReply,
        () -> {
          if (!held.undone) {
            answer(client, pendingReply, pop, reply, 0, reply.length);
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
