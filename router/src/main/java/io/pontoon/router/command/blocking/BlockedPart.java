package io.pontoon.router.command.blocking;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.StoredPop;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.request.BlockedClient;
import io.pontoon.router.request.Request;
import io.pontoon.router.scatter.StreamParts;
import java.util.Arrays;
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
  private final PopPermission permission;

  /** The pop that the first transmission carries; null once that is sent, or if there is none. */
  private @Nullable StoredPop stored;

  /** Null unless the group may execute the stored pop. */
  private PutBacks.@Nullable Pop pop;

  private boolean isAbandoned;

  /** The current wait; null until the part is sent. */
  private @Nullable GroupWait wait;

  private boolean hasBlocked;
  private boolean ending;

  BlockedPart(BlockingCommands blocking, BlockedCommand owner, Request request) {
    this.blocking = blocking;
    this.owner = owner;
    this.request = request;
    this.permission = owner.permission();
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
    if (pop != null) {
      wait.mayPop(pop);
    }
    StoredPop carried = stored;
    stored = null;
    blocking.send(request, wait, carried);
  }

  /** Sets the pop that the group stores with this part. Call it before {@link #send}. */
  void store(StoredPop storedPop) {
    stored = storedPop;
  }

  /** See {@link GroupWait#mayPop}. */
  void mayPop(PutBacks.@Nullable Pop attempt) {
    pop = attempt;
    if (wait != null) {
      wait.mayPop(attempt);
    }
  }

  /** The wait of the latest transmission; null until the part is sent. */
  @Nullable GroupWait currentWait() {
    return wait;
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
    isAbandoned = true;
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
    byte[] key = ReplyScan.content(from, offset);
    if (permission.isAway()) {
      defer(() -> owner.onTurn(this, key));
    } else {
      owner.onTurn(this, key);
    }
  }

  private void defer(Runnable event) {
    permission.defer(
        this,
        () -> {
          if (!isAbandoned) {
            event.run();
          }
        });
  }

  @Override
  public void notified(Signal signal) {
    GroupWait current = Objects.requireNonNull(wait);
    if (!(signal instanceof Signal.PushProposed push)) {
      permission.onTokenVoid();
    } else if (current.isBlocked() && !permission.isAway() && owner.isIdle()) {
      permission.claim(this, current, push.key());
    }
  }

  @Override
  public void finished(byte[] from, int offset, int length) {
    if (pop != null && PopForm.hasElements(from, offset)) {
      permission.onPopped(this);
      owner.deliver(pop, from, offset, length);
    } else if (!permission.isAway()) {
      handle(from, offset, length);
    } else if (ReplyScan.isError(from, offset) && Failure.ofReply(from, offset).isIndeterminate()) {
      owner.deliver(null, from, offset, length);
    } else {
      byte[] reply = Arrays.copyOfRange(from, offset, offset + length);
      if (Signal.of(reply) == null) {
        // The group has not stored the part, or has used the token for a pop that failed.
        permission.onTokenVoid();
      }
      if (permission.isAway()) {
        defer(() -> handle(reply, 0, length));
        permission.onUnused(this);
      } else if (!isAbandoned) {
        handle(reply, 0, length);
      }
    }
  }

  private void handle(byte[] from, int offset, int length) {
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
    if (permission.isAway()) {
      owner.fail(failure); // A retry could pop a second element.
    } else {
      byte[] line = failure.reply();
      owner.onReply(null, line, 0, line.length);
    }
  }
}
