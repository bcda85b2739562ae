package io.pontoon.node.lane.replicas;

import io.pontoon.common.protocol.NodeProgress;
import io.pontoon.common.protocol.NodeProgress.Phase;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the progress of this node's catch-up or rebuild, summed over its lanes, and logs it. It
 * also keeps the progress of peers that are still loading, because those peers cannot answer
 * routers themselves. Thread-safe.
 */
@NullMarked
public final class ProgressBoard {
  private static final Logger log = LoggerFactory.getLogger(ProgressBoard.class);
  private static final long LOG_NANOS = 5_000_000_000L;

  /** How long a peer's progress stays valid. A loading node repeats it every second. */
  private static final long VALID_NANOS = 3_000_000_000L;

  /** The number of progress units that one entire replica counts for. */
  private static final long REPLICA = 1_000_000;

  private record Told(NodeProgress progress, long at) {}

  private final int self;
  private final Map<Object, CatchUps.Summary> lanes = new LinkedHashMap<>();
  private final Map<Integer, Told> loading = new TreeMap<>();
  private volatile @Nullable NodeProgress own;

  /** The highest number of lagging replicas since all replicas were last up to date. */
  private int most;

  private long beganAt;
  private long loggedAt;

  public ProgressBoard(int self) {
    this.self = self;
  }

  public synchronized void lane(Object lane, CatchUps.Summary summary, long now) {
    lanes.put(lane, summary);
    CatchUps.Summary all =
        lanes.values().stream().reduce(CatchUps.Summary.NONE, CatchUps.Summary::plus);
    int left = all.voters() + all.joining();
    if (left == 0) {
      if (most > 0 && loggedAt != beganAt) {
        log.info("all replicas have caught up, after {} s", (now - beganAt) / 1_000_000_000);
      }
      most = 0;
      own = null;
      return;
    }
    if (most == 0) {
      beganAt = now;
      loggedAt = now;
    }
    most = Math.max(most, left);
    Phase phase = all.joining() > 0 ? Phase.REBUILDING : Phase.CATCHING_UP;
    NodeProgress progress =
        new NodeProgress(self, phase, (long) ((most - all.remaining()) * REPLICA), most * REPLICA);
    own = progress;
    if (now - loggedAt >= LOG_NANOS) {
      loggedAt = now;
      log.info(
          "{}: {}% done, {} of {} replicas left", phase.label(), progress.percent(), left, most);
    }
  }

  /** This node's progress; null if all its replicas have caught up. */
  public @Nullable NodeProgress own() {
    return own;
  }

  /** Records the progress that a loading peer has reported. */
  public synchronized void told(int node, NodeProgress progress, long now) {
    expire(now);
    loading.put(
        node,
        new Told(new NodeProgress(node, Phase.LOADING, progress.done(), progress.total()), now));
  }

  /** This node's progress, if any, and that of its loading peers. */
  public synchronized List<NodeProgress> all(long now) {
    expire(now);
    List<NodeProgress> all = new ArrayList<>();
    NodeProgress progress = own;
    if (progress != null) {
      all.add(progress);
    }
    loading.values().forEach(told -> all.add(told.progress));
    return all;
  }

  private void expire(long now) {
    loading.values().removeIf(told -> now - told.at > VALID_NANOS);
  }
}
