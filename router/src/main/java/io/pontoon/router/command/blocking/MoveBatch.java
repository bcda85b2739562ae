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
import io.pontoon.router.request.Request;
import io.pontoon.router.request.RouterLoop;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Executes a pipeline of identical blocking moves (BLMOVE, BRPOPLPUSH) in one log entry, without
 * blocking. Only the first move has been dispatched when the batch runs. Each later move stays in
 * the client's input, and gets its stored reply when it is dispatched. A move that found no element
 * had no effect, so it is dispatched as usual. Pops are not batched, because their elements must be
 * put back when the client leaves.
 */
@NullMarked
final class MoveBatch implements BlockedClient.Waiting {
  private static final int COMMANDS_MAX = 64;

  private final BlockingCommands blocking;
  private final Request request;
  private final ClientContext client;
  private final GroupLink link;

  /**
   * The replies by position, since long ones arrive late; null for a command that had no effect.
   */
  private final byte[][] results;

  private int answered;
  private boolean ending;
  private @Nullable String endError;

  private MoveBatch(BlockingCommands blocking, Request own, GroupLink link, int count) {
    this.blocking = blocking;
    this.request = own;
    this.client = own.client();
    this.link = link;
    this.results = new byte[count][];
  }

  /** Starts a command whose keys are in one group, if it begins a batch. Returns whether it has. */
  static boolean start(BlockingCommands blocking, Request request) {
    ClientContext client = request.client();
    int copies = mayBegin(request) ? client.transport().repeats(COMMANDS_MAX - 1) : 0;
    if (copies == 0) {
      return false;
    }
    int group = client.clusterClient().table().groupOf(request.args().bytes(0));
    GroupLink link = client.clusterClient().link(group);
    if (link != null) {
      new MoveBatch(blocking, request.keep(), link, copies + 1).send();
    }
    return link != null;
  }

  /**
   * Whether this request may begin a batch. The batched copies skip the gate's checks, so no quota,
   * tracking or monitor may apply to them. A stopping router should also start no extra work.
   */
  private static boolean mayBegin(Request request) {
    ClientContext client = request.client();
    RouterLoop loop = client.loop();
    return request.spec().across() == Across.MOVE_ELEMENT
        && client.blocked().expectsElements()
        && client.replies().isNext(request.reply())
        && !client.areRepliesLong()
        && client.tracking() == null
        && client.numbers() == null
        && !loop.isStopping()
        && !loop.admission().hasQuotas()
        && loop.clients().monitors().isEmpty()
        && loop.clusterClient().table().map().version() >= ClusterVersion.RUNS;
  }

  private void send() {
    client.blocked().await(this);
    link.keepTogether(results.length * CommandCodec.sizeBound(request.args()));
    for (int i = 0; i < results.length; i++) {
      int flags = CommandCodec.NO_WAIT | (i > 0 ? CommandCodec.FOLLOWS : 0);
      Move sink = new Move(this, i);
      if (request.session().submitInRun(link, request.spec(), request.args(), sink, flags)
          != null) {
        countReplies(results.length - i);
        return;
      }
    }
  }

  private record Move(MoveBatch batch, int index) implements ReplySink {
    @Override
    public void onReply(byte[] from, int offset, int length) {
      boolean found =
          !(Signal.of(from, offset, length) instanceof Signal.NotTried)
              && !ReplyScan.isNil(from, offset);
      batch.take(index, found ? batch.keep(from, offset, length) : null);
    }

    @Override
    public void onError(Failure failure) {
      batch.take(index, failure.is(Failure.Kind.SLOTS_MOVED) ? null : failure.reply());
    }
  }

  private byte[] keep(byte[] from, int offset, int length) {
    return client.clusterClient().large().mayPark(length)
        ? HeldReplies.keep(from, offset, length)
        : Failure.replyLost(length).reply();
  }

  private void take(int index, byte @Nullable [] reply) {
    request.session().answered();
    request.session().settled(link.group());
    if (reply != null) {
      results[index] = reply;
      client.replies().parked().add(reply.length);
    }
    countReplies(1);
  }

  private void countReplies(int more) {
    answered += more;
    if (answered < results.length) {
      return;
    }
    ArrayDeque<byte[]> replies = new ArrayDeque<>();
    Arrays.stream(results).filter(Objects::nonNull).forEach(replies::add);
    client.blocked().batchEnded(replies.size(), results.length);
    byte[] first = replies.poll();
    if (first != null) {
      client.replies().parked().add(-first.length);
      client.blocked().executedAhead(request.spec(), replies);
      client.blocked().answer(request.reply(), first, 0, first.length);
    } else {
      client.loop().later(0, this::block);
    }
  }

  private void block() {
    if (!client.isClosed()) {
      blocking.restart(request, ending, endError);
    }
  }

  @Override
  public void end(@Nullable String text) {
    ending = true;
    endError = text;
  }

  @Override
  public void left() {
    // The client has left. The moved elements stay in their destination, as in Redis.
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
