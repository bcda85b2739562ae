package io.pontoon.node.lane;

import io.pontoon.common.net.PeerPauses;
import io.pontoon.common.protocol.Frame;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.NullMarked;

/**
 * What a lane does around work on megabytes. It tells nodes and routers that it will be silent, see
 * {@link PeerPauses}. And it lets one lane of the process at a time fill the heap: the size limits
 * leave room for one large command, and apply cannot refuse a second, or replicas would differ.
 */
@NullMarked
final class LanePause {
  private static final long HEAP_TURN_FROM = 16 << 20;
  private static final ReentrantLock HEAP_TURN = new ReentrantLock();

  private final LaneContext parts;
  private boolean hasTurn;

  /** The group whose command began the announced pause, and stands for this lane; else -1. */
  private int group = -1;

  /** The most that was announced for this pause: a later announcement must not shorten it. */
  private long longest;

  LanePause(LaneContext parts) {
    this.parts = parts;
  }

  /** A command of this group is about to work on so many bytes. */
  void begin(int of, long bytes) {
    group = group < 0 ? of : group;
    longest = Math.max(longest, bytes);
    announce(longest);
    if (bytes >= HEAP_TURN_FROM && !hasTurn) {
      HEAP_TURN.lock();
      hasTurn = true;
    }
  }

  /** The command has given back its heap. */
  void endTurn() {
    if (hasTurn) {
      hasTurn = false;
      HEAP_TURN.unlock();
    }
  }

  /** The lane has sent its messages again. Returns whether it had announced a pause. */
  boolean end() {
    if (group < 0) {
      return false;
    }
    endTurn();
    announce(0);
    group = -1;
    longest = 0;
    return true;
  }

  private void announce(long bytes) {
    PeerPauses.Pause pause = PeerPauses.Pause.of(group, bytes);
    parts.links().sendAll(() -> Frame.of(parts.allocator(), Frame.PAUSE, pause));
    parts.leaderBroadcast().tell(router -> Frame.of(router.alloc(), Frame.PAUSE, pause));
  }
}
