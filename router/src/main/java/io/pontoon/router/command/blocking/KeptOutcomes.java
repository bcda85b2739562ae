package io.pontoon.router.command.blocking;

import io.pontoon.common.command.wire.Outcome;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.request.RouterLoop;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Cancels blocked list moves and XREADGROUP commands whose clients got INDETERMINATE. Such a
 * command may already have been executed. Its group then keeps the result for {@code CLIENT
 * OUTCOME}, as long as the result is small and recent. One for each loop.
 */
@NullMarked
final class KeptOutcomes {
  private static final int KEPT_MAX = 1_000;
  private static final int REPLY_BYTES_MAX = 1 << 10;
  private static final long RETRY_NANOS = 100_000_000;

  private final RouterLoop loop;
  private final LateCommands late;
  private final ArrayDeque<Cancelled> kept = new ArrayDeque<>();
  private final Set<Long> cancelling = new HashSet<>();

  KeptOutcomes(RouterLoop loop, LateCommands late) {
    this.loop = loop;
    this.late = late;
  }

  /** Cancels a wait, and retries until the group has applied that. */
  void cancel(int group, long id) {
    cancelling.add(id);
    new Cancelled(group, id).send();
  }

  /** Whether the group has yet to confirm that this wait is cancelled. */
  boolean isCancelling(long id) {
    return cancelling.contains(id);
  }

  private final class Cancelled implements ReplySink, LateCommands.Receiver {
    private final int group;
    private final long id;

    Cancelled(int group, long id) {
      this.group = group;
      this.id = id;
    }

    void send() {
      if (late.isRemoved(group)) {
        cancelling.remove(id);
      } else if (!late.askOutcome(group, id, this)) {
        loop.later(RETRY_NANOS, this::send);
      }
    }

    @Override
    public ReplyConsumer consumer() {
      return ReplyConsumer.IN_PLACE;
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      cancelling.remove(id);
      Outcome outcome = Outcome.of(from, offset, length);
      if (outcome == null || length > REPLY_BYTES_MAX) {
        late.mayForget(group, id);
      } else if (outcome != Outcome.FORGOTTEN) {
        // Keep polling the group for the result. As long as this loop polls, the group does not
        // treat the router as gone.
        late.expect(id, this);
        late.waits(group, id);
        kept.add(this);
        if (kept.size() > KEPT_MAX) {
          kept.removeFirst().forget();
        }
      }
    }

    private void forget() {
      if (late.isExpected(id, this)) {
        late.over(group, id);
        late.mayForget(group, id);
      }
    }

    @Override
    public boolean onLate(byte[] from, int offset, int length) {
      if (Signal.of(from, offset, length) instanceof Signal.Resend) {
        forget(); // the group's stored result has expired
      }
      return false;
    }

    @Override
    public void onError(Failure failure) {
      loop.later(RETRY_NANOS, this::send);
    }

    @Override
    public boolean isForClient() {
      return false;
    }
  }
}
