package io.pontoon.router.command.blocking;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.request.BlockedClient;
import io.pontoon.router.request.Request;
import io.pontoon.router.scatter.StreamParts;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One group's part of a {@link BlockedCommand}: the entire command, or a wait for that group's
 * keys. The part is sent again when the group has forgotten it. Each transmission has a new {@link
 * GroupWait}.
 */
@NullMarked
final class BlockedPart implements GroupWait.Owner {
  private static final long CLAIM_RETRY_MILLIS_MIN = 50;
  private static final long CLAIM_RETRY_MILLIS_MAX = 1_000;

  private final BlockingCommands blocking;
  private final BlockedCommand owner;
  private final Request request;

  /** The current wait; null until the part is sent. */
  private @Nullable GroupWait wait;

  private boolean hasBlocked;
  private boolean ending;

  BlockedPart(BlockingCommands blocking, BlockedCommand owner, Request request) {
    this.blocking = blocking;
    this.owner = owner;
    this.request = request;
  }

  Request request() {
    return request;
  }

  boolean hasBlocked() {
    return hasBlocked;
  }

  void send() {
    wait = blocking.newWait(request, this);
    if (ending) {
      wait.end();
    }
    blocking.send(request, wait);
  }

  /**
   * Resumes waiting after the group had announced an element for this part, but another client took
   * it first.
   */
  void waitOn() {
    if (wait != null && wait.isOpen()) {
      wait.waitOn();
    } else {
      send(); // the part is not waiting at its group yet
    }
  }

  /** Cancels the wait; the owner still gets the reply if the group has one already. */
  void end() {
    ending = true;
    Objects.requireNonNull(wait).end();
  }

  /** Cancels the wait; the owner gets no further calls. */
  void abandon() {
    if (wait != null) {
      wait.abandon();
    }
  }

  @Override
  public void blocked(Signal.Blocked signal) {
    hasBlocked = true;
    byte[] changed = signal.rewritten();
    if (changed != null) {
      CommandCodec.readArgs(changed, 0, changed.length, request.args());
    }
    owner.onBlocked(signal.timeoutMillis(), signal.nil());
    retryIfClaiming();
  }

  /**
   * Schedules a retry of an XREADGROUP with CLAIM. A pending entry becomes idle without any write,
   * so the group would never wake the command for it.
   */
  private void retryIfClaiming() {
    CommandSpec spec = request.spec();
    boolean readsStreams = spec.across() == Across.STREAMS || spec.equals(blocking.awaitGroup);
    long minIdle = readsStreams ? StreamParts.claimMillis(request.args()) : -1;
    if (minIdle >= 0) {
      GroupWait current = Objects.requireNonNull(wait);
      long millis = Math.clamp(minIdle / 8, CLAIM_RETRY_MILLIS_MIN, CLAIM_RETRY_MILLIS_MAX);
      blocking.afterTimeout(request.client().now(), millis, current::isOpen, current::end);
    }
  }

  @Override
  public void turn(byte[] from, int offset, int length) {
    owner.onTurn(this, ReplyScan.content(from, offset));
  }

  @Override
  public void finished(byte[] from, int offset, int length) {
    if (Signal.of(from, offset, length) instanceof Signal.Resend(long ticket)) {
      BlockedClient client = request.client().blocked();
      client.ticket(ticket == 0 ? client.ticket() : ticket);
      owner.resend(this);
    } else if (hasBlocked
        && request.spec().group().equals("list")
        && ReplyScan.isNil(from, offset)) {
      owner.resend(this); // before cluster version 6, a push to its destination ends a move's wait
    } else if (blocking.awaitsTurn(request.spec()) && ReplyScan.isString(from, offset)) {
      turn(from, offset, length);
    } else {
      owner.onReply(Objects.requireNonNull(wait).pop(), from, offset, length);
    }
  }

  @Override
  public ReplyConsumer consumer() {
    return owner.consumer();
  }

  @Override
  public void ended() {
    if (ending) {
      owner.gotNothing();
    } else {
      owner.resend(this); // see retryIfClaiming
    }
  }

  @Override
  public void failed(Failure failure) {
    byte[] line = failure.reply();
    owner.onReply(null, line, 0, line.length);
  }
}
