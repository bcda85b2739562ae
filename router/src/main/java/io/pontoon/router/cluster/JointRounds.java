package io.pontoon.router.cluster;

import io.pontoon.common.command.wire.Signal;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.reply.ReplySink;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * One loop's joint rounds that their lane has neither taken nor refused yet. They all go to the
 * same lane, and each names the one before it, so the lane refuses all that follow a refused one.
 * Times are monotonic nanoseconds.
 */
@NullMarked
final class JointRounds {
  /**
   * The number of rounds after a refusal that reserve their keys in a separate message. It doubles
   * with each further refusal.
   */
  private static final int PAUSE_MIN = 2;

  private static final int PAUSE_MAX = 256;

  private record Round(long id, long lane, List<GroupLink> links) {
    /**
     * Whether the lane has yet to decide. A reply to one of the round's batches shows that the lane
     * has accepted it.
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

  /** The round that the next one must follow; 0 for none. */
  long last() {
    return undecided.isEmpty() ? 0 : undecided.getLast().id;
  }

  void sent(long id, long lane, List<GroupLink> links) {
    undecided.add(new Round(id, lane, links));
  }

  /** Whether refusals have been so frequent that the next round should reserve its keys first. */
  boolean isPaused() {
    return paused > 0;
  }

  /** Records that a round has reserved its keys in a separate message. */
  void asked() {
    paused = Math.max(0, paused - 1);
  }

  /** Returns the commands of a refused round to their pipelines; does nothing for another id. */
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
