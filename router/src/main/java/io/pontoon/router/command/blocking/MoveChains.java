package io.pontoon.router.command.blocking;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.request.BlockedMoves;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.script.ScriptCatalog;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Delays the reply to a write until the blocked moves that it wakes have run, as Redis runs them
 * before it replies. Within one group they run in the write's log entry. A move between groups is a
 * transaction that its router starts afterwards, so this class waits for the moves of its own
 * router. It only reads and waits: it cannot lose an element. One for each loop.
 */
@NullMarked
public final class MoveChains {
  /** The reply is sent after this delay in any case. */
  private static final long DELAY_MAX_NANOS = 1_000_000_000;

  private static final long POLL_NANOS = 1_000_000;

  /**
   * The most lists in the chain of moves that one write waits for, and the most blocked clients
   * that it waits for at each list.
   */
  private static final int FOLLOWED_MAX = 16;

  /**
   * The most replies that are delayed at a time. Further replies are sent immediately, so that a
   * long pipeline of pushes causes few extra reads.
   */
  private static final int DELAYED_MAX = 64;

  /** A list, and the clients that were blocked on it when the write arrived. */
  private record Link(ByteBuffer key, List<BlockedMoves.Move> moves) {}

  private final RouterLoop loop;
  private final BlockedMoves blocked;
  private final CommandSpec length;
  private final KeyCursor keys = new KeyCursor();
  private int delayed;

  public MoveChains(CommandTable table, RouterLoop loop) {
    this.loop = loop;
    this.blocked = loop.clients().blockedMoves();
    this.length = table.find("llen");
  }

  /** Call before a client's command is started. */
  public void observe(Request request) {
    CommandSpec spec = request.spec();
    if (!blocked.anyRouterDriven()
        || !(spec.isWrite() || ScriptCatalog.isInvocation(spec))
        || spec.has(CommandSpec.Flag.BLOCKING)) {
      return;
    }
    Args args = request.args();
    List<Link> chain = new ArrayList<>(0);
    for (keys.reset(spec, args); keys.next(); ) {
      int key = keys.index();
      follow(ByteBuffer.wrap(args.array(), args.offset(key), args.length(key)), chain);
    }
    boolean needsRouter = false;
    for (int i = 0; i < chain.size(); i++) {
      for (BlockedMoves.Move move : chain.get(i).moves) {
        needsRouter |= move.isRouterDriven();
        follow(move.destination(), chain);
      }
    }
    if (needsRouter) {
      request.reply().whole().delay = send -> new Delay(chain, send).begin();
    }
  }

  private void follow(ByteBuffer key, List<Link> chain) {
    List<BlockedMoves.Move> moves = blocked.first(key, FOLLOWED_MAX);
    if (!moves.isEmpty()
        && chain.size() < FOLLOWED_MAX
        && chain.stream().noneMatch(link -> link.key.equals(key))) {
      byte[] own = new byte[key.remaining()];
      key.get(key.position(), own);
      chain.add(new Link(ByteBuffer.wrap(own), moves));
    }
  }

  /**
   * Delays one reply until a chain of blocked moves has run. The lists of the chain are polled one
   * after the other. Polling moves on when the list is empty, or when its blocked clients have been
   * served.
   *
   * <p>Each list is read at least once. That read waits for the lock of any transaction that is
   * moving an element into the list. The commit of such a transaction also runs the blocked moves
   * within the list's group.
   */
  private final class Delay implements ReplySink {
    private final ArrayDeque<Link> links;
    private @Nullable Runnable send;
    private long pause = POLL_NANOS;

    Delay(List<Link> chain, Runnable send) {
      this.links = new ArrayDeque<>(chain);
      this.send = send;
    }

    void begin() {
      if (++delayed > DELAYED_MAX) {
        end();
      } else {
        loop.later(DELAY_MAX_NANOS, this::end);
        loop.later(0, this::read);
      }
    }

    @SuppressWarnings("ByteBufferBackingArray") // follow() has wrapped a whole array
    private void read() {
      if (send == null || links.isEmpty()) {
        end();
        return;
      }
      byte[] key = links.getFirst().key.array();
      ClusterClient cluster = loop.clusterClient();
      GroupLink link = cluster.link(cluster.table().groupOf(key));
      if (link == null
          || !link.add(length.id(), 0, false, null, Args.of(List.of(key)), this, loop.now())) {
        end();
      }
    }

    @Override
    public void onReply(byte[] from, int offset, int count) {
      boolean hasElements = from[offset] == ':' && ReplyScan.number(from, offset) > 0;
      if (hasElements && !links.getFirst().moves.stream().allMatch(BlockedMoves.Move::isOver)) {
        loop.later(pause, this::read);
        pause += POLL_NANOS;
      } else {
        links.removeFirst();
        loop.later(0, this::read);
      }
    }

    @Override
    public void onError(Failure failure) {
      end();
    }

    private void end() {
      Runnable once = send;
      send = null;
      if (once != null) {
        delayed--;
        once.run();
      }
    }
  }
}
