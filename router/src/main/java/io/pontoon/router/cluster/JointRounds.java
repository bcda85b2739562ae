package io.pontoon.router.cluster;

import io.pontoon.common.command.wire.Signal;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.reply.ReplySink;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Tracks the joint rounds that one loop has sent and that the receiving lane has neither accepted
 * nor refused yet. A joint round is a single message with both key reservations and commands. All
 * tracked rounds go to the same lane, and each names its predecessor, so the lane refuses all
 * rounds after a refused one. Times are monotonic nanoseconds.
 */
@NullMarked
final class JointRounds {
  /**
   * After a lane has refused a joint round, at least this many rounds reserve their keys in a
   * separate message instead. The number doubles with each further refusal.
   */
  private static final int PAUSE_MIN = 2;

  private static final int PAUSE_MAX = 256;

  private record Round(long id, long lane, List<GroupLink> links) {
    /**
     * Whether the lane has neither accepted nor refused this round yet. A reply to any batch of the
     * round shows that the lane has accepted the round.
     */
    boolean isUndecided(long now) {
      boolean isUndecided = true;
      for (int i = 0; i < links.size() && isUndecided; i++) {
        isUndecided = links.get(i).joint().awaits(id, now);
      }
      return isUndecided;
    }
  }

  private final ArrayDeque<Round> undecided = new ArrayDeque<>();
  private int pause;
  private int paused;

  /** The lane of the undecided rounds; 0 if there are none. */
  long lane(long now) {
    while (!undecided.isEmpty() && !undecided.getFirst().isUndecided(now)) {
      undecided.removeFirst();
      pause = Math.max(0, pause - 1);
    }
    return undecided.isEmpty() ? 0 : undecided.getFirst().lane;
  }

  /**
   * The ID of the newest undecided round, which the next round names as its predecessor; 0 if there
   * is none.
   */
  long last() {
    return undecided.isEmpty() ? 0 : undecided.getLast().id;
  }

  void sent(long id, long lane, List<GroupLink> links) {
    undecided.add(new Round(id, lane, links));
  }

  /**
   * Whether joint rounds are suspended after a refusal, so that the next round should reserve its
   * keys in a separate message.
   */
  boolean isPaused() {
    return paused > 0;
  }

  /** Records that a round has reserved its keys in a separate message. */
  void asked() {
    paused = Math.max(0, paused - 1);
  }

  /**
   * Called when the lane has refused the round with this ID. Returns the round's commands to their
   * pipelines. Does nothing if the round is not tracked.
   */
  void refused(long id) {
    Round round = undecided.stream().filter(each -> each.id == id).findFirst().orElse(null);
    if (round == null) {
      return;
    }
    undecided.remove(round);
    pause = Math.clamp(2L * pause, PAUSE_MIN, PAUSE_MAX);
    paused = pause;
    List<ReplySink> sinks = new ArrayList<>();
    round.links.forEach(link -> link.joint().refused(id, sinks));
    byte[] reply = new Signal.NotTried().reply();
    sinks.forEach(sink -> sink.onReply(reply, 0, reply.length));
  }
}
