package io.pontoon.node.lane;

import io.pontoon.common.net.PeerPauses;
import io.pontoon.common.protocol.Frame;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.NullMarked;

/**
 * Coordinates a lane's work on very large commands. It warns nodes and routers that the lane will
 * pause; see {@link PeerPauses}. It also lets only one lane of the process run such a command at a
 * time: the heap has room for one, and apply cannot refuse a second without making replicas
 * diverge.
 */
@NullMarked
final class LanePause {
  private static final long HEAP_TURN_FROM = 16 << 20;
  private static final ReentrantLock HEAP_TURN = new ReentrantLock();

  private final LaneContext parts;
  private boolean hasTurn;

  /**
   * The group whose large command caused the announced pause; -1 if there is no pause. Peers
   * identify the paused lane by this group.
   */
  private int group = -1;

  /** The longest duration announced for this pause. A later announcement must not shorten it. */
  private long longest;

  LanePause(LaneContext parts) {
    this.parts = parts;
  }

  /** Called before a command of group {@code of} processes {@code bytes}. */
  void begin(int of, long bytes) {
    group = group < 0 ? of : group;
    longest = Math.max(longest, bytes);
    announce(longest);
    if (bytes >= HEAP_TURN_FROM && !hasTurn) {
      HEAP_TURN.lock();
      hasTurn = true;
    }
  }

  /**
   * Lets another lane run a large command. Called once this lane's large command has freed its
   * heap.
   */
  void endTurn() {
    if (hasTurn) {
      hasTurn = false;
      HEAP_TURN.unlock();
    }
  }

  /**
   * Called when the lane has resumed sending messages. Returns whether it had announced a pause.
   */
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

  /**
   * Says that the lane begins or ends a wait for disk space or memory. That may last long, so it
   * ends an announced pause, for which peers would delay their elections.
   */
  void waitFor(boolean disk, boolean memory) {
    send(new PeerPauses.Pause(group, 0, disk, memory));
  }

  private void announce(long bytes) {
    send(PeerPauses.Pause.of(group, bytes));
  }

  private void send(PeerPauses.Pause pause) {
    parts.links().sendAll(() -> Frame.of(parts.allocator(), Frame.PAUSE, pause));
    parts.leaderBroadcast().tell(router -> Frame.of(router.alloc(), Frame.PAUSE, pause));
  }
}
