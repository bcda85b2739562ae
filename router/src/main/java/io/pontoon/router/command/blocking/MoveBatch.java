package io.pontoon.router.command.blocking;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.HeldReplies;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.request.BlockedClient;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.PendingReply;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.RouterLoop;
import java.util.ArrayDeque;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Executes a pipeline of identical blocking moves (BLMOVE, BRPOPLPUSH) in shared log entries,
 * without blocking. Only the first move has been dispatched when the batch begins. Each later move
 * stays in the client's input, and gets the next reply when it is dispatched. A move that found no
 * element had no effect, so it blocks as usual. Pops are not batched, because their elements must
 * be put back when the client leaves.
 *
 * <p>Copies that arrive later join the batch in flight. They name no predecessor: all moves are
 * identical, so the replies need only be given in the log's order.
 */
@NullMarked
final class MoveBatch implements BlockedClient.Waiting, BlockedClient.SentAhead {
  private static final int COMMANDS_MAX = 64;

  private final BlockingCommands blocking;
  private final Request first;

  /** The command as the client has sent it. */
  private final byte[] raw;

  private final ClientContext client;
  private final GroupLink link;

  /** The moves whose outcome no command has got yet, in the order in which they were sent. */
  private final ArrayDeque<Move> moves = new ArrayDeque<>();

  /** The dispatched command that waits for the next outcome; null between two commands. */
  private @Nullable Request current;

  private int inFlight;

  /** The moves that were sent, and those that had an effect, since none was last in flight. */
  private int sent;

  private int found;

  /** Whether no further copy may join the batch. */
  private boolean isClosed;

  private boolean ending;
  private @Nullable String endError;

  private MoveBatch(BlockingCommands blocking, Request own, byte[] raw, GroupLink link) {
    this.blocking = blocking;
    this.first = own;
    this.raw = raw;
    this.client = own.client();
    this.link = link;
  }

  /** Starts a command whose keys are in one group, if it begins a batch. Returns whether it has. */
  static boolean start(BlockingCommands blocking, Request request) {
    ClientContext client = request.client();
    if (request.spec().across() != Across.MOVE_ELEMENT
        || !client.blocked().expectsElements()
        || !client.replies().isNext(request.reply())
        || !maySendAhead(client)) {
      return false;
    }
    byte[] raw = client.transport().rawCommand();
    int copies = client.transport().repeats(raw, COMMANDS_MAX - 1);
    int group = client.clusterClient().table().groupOf(request.args().bytes(0));
    GroupLink link = copies == 0 ? null : client.clusterClient().link(group);
    if (link != null) {
      new MoveBatch(blocking, request.keep(), raw, link).begin(copies + 1);
    }
    return link != null;
  }

  /**
   * The batched copies skip the gate's checks, so no quota, tracking or monitor may apply to them.
   * A stopping router should also start no extra work.
   */
  private static boolean maySendAhead(ClientContext client) {
    RouterLoop loop = client.loop();
    return !client.areRepliesLong()
        && client.tracking() == null
        && client.numbers() == null
        && !loop.isStopping()
        && !loop.admission().hasQuotas()
        && loop.clients().monitors().isEmpty()
        && loop.clusterClient().table().map().version() >= ClusterVersion.RUNS;
  }

  private void begin(int count) {
    current = first;
    client.blocked().await(this);
    client.blocked().sentAhead(this);
    send(count);
    extendLater();
  }

  private void send(int count) {
    link.keepTogether(count * CommandCodec.sizeBound(first.args()));
    sent += count;
    for (int i = 0; i < count; i++) {
      int flags = CommandCodec.NO_WAIT | (i > 0 ? CommandCodec.FOLLOWS : 0);
      Move move = new Move();
      moves.add(move);
      inFlight++;
      if (first.session().submitInRun(link, first.spec(), first.args(), move, flags) != null) {
        move.finish(null);
        return;
      }
    }
  }

  private void extendLater() {
    if (!isClosed && inFlight > 0) {
      client.loop().later(link.writeRound().spacingNanos(), this::extend);
    }
  }

  /** Sends the copies that have arrived since the last moves were sent. */
  private void extend() {
    isClosed |=
        client.transport().isClosing()
            || client.transport().isInputEnded()
            || client.loop().pause().holds(client, first.spec())
            || client.loop().clients().refusal() != null
            || !maySendAhead(client);
    if (!isClosed && current != null && inFlight > 0) {
      int more = 1 + client.transport().repeats(raw, COMMANDS_MAX - 1) - moves.size();
      isClosed = more > 0 && client.blocked().refusal() != null;
      if (more > 0 && !isClosed) {
        send(more);
      }
    }
    extendLater();
  }

  private final class Move implements ReplySink {
    private boolean hasLanded;

    /** Null if the move had no effect. */
    private byte @Nullable [] reply;

    @Override
    public void onReply(byte[] from, int offset, int length) {
      boolean isExecuted =
          !(Signal.of(from, offset, length) instanceof Signal.NotTried)
              && !ReplyScan.isNil(from, offset);
      land(isExecuted ? keep(from, offset, length) : null);
    }

    @Override
    public void onError(Failure failure) {
      land(failure.is(Failure.Kind.SLOTS_MOVED) ? null : failure.reply());
    }

    private void land(byte @Nullable [] outcome) {
      first.session().answered();
      first.session().settled(link.group());
      finish(outcome);
    }

    private void finish(byte @Nullable [] outcome) {
      hasLanded = true;
      reply = outcome;
      inFlight--;
      isClosed |= outcome == null || ReplyScan.isError(outcome, 0);
      if (outcome != null) {
        found++;
        client.replies().parked().add(outcome.length);
      }
      advance();
    }
  }

  private byte[] keep(byte[] from, int offset, int length) {
    return client.clusterClient().large().mayPark(length)
        ? HeldReplies.keep(from, offset, length)
        : Failure.replyLost(length).reply();
  }

  /** Answers the waiting command if its outcome is known, or blocks it if no move is left. */
  private void advance() {
    if (inFlight == 0) {
      client.blocked().batchEnded(found, sent);
      found = 0;
      sent = 0;
    }
    Request waiting = current;
    byte[] reply = waiting == null ? null : pollReply();
    if (waiting != null && reply != null) {
      current = null;
      client.blocked().answer(waiting.reply(), reply, 0, reply.length);
      client.blocked().answerAheadIfStopped();
    } else if (waiting != null && moves.isEmpty()) {
      current = null;
      client.loop().later(0, () -> block(waiting));
    }
  }

  /** Returns the next reply; null if there is none or, as long ones do, it arrives late. */
  private byte @Nullable [] pollReply() {
    while (!moves.isEmpty() && moves.getFirst().hasLanded) {
      byte[] reply = moves.removeFirst().reply;
      if (reply != null) {
        client.replies().parked().add(-reply.length);
        return reply;
      }
    }
    return null;
  }

  @Override
  public boolean takeNext() {
    byte[] reply = pollReply();
    if (reply == null && moves.isEmpty()) {
      return false;
    }
    PendingReply pending = client.pendingReply(first.spec().id());
    if (reply != null) {
      client.answer(pending, reply, 0, reply.length);
    } else {
      current = new Request(client, first.session(), first.spec(), first.args(), pending).keep();
      ending = false;
      client.blocked().await(this);
    }
    return true;
  }

  private void block(Request request) {
    if (client.isClosed()) {
      return;
    }
    // A copy has skipped the gate, and its user may have lost the permission since the first move.
    String refusal = request.equals(first) ? null : client.blocked().refusal();
    if (refusal == null) {
      blocking.restart(request, ending, endError);
    } else {
      byte[] error = Failure.of(refusal).reply();
      client.blocked().answer(request.reply(), error, 0, error.length);
    }
  }

  @Override
  public void end(@Nullable String text) {
    isClosed = true;
    ending = true;
    endError = text;
  }

  @Override
  public void left() {
    // The client has left. The moved elements stay in their destination, as in Redis.
    isClosed = true;
  }

  @Override
  public boolean isPop() {
    return false;
  }

  @Override
  public boolean hasBlocked() {
    return false;
  }
}
