package io.pontoon.node.server.directory;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Recognizes two processes that run as one node, on a data directory and on its copy. That happens
 * when the copy could not reach the original at its start. The process that announced itself first
 * continues. A restart after a power failure looks the same until the old connections time out, so
 * the later process is a duplicate only if the first one keeps announcing itself. Owned by one
 * thread.
 */
@NullMarked
public final class DuplicateRuns {
  /** What an announcement shows about its sender. */
  public enum Verdict {
    /** The sender is the node, or may be the node after a restart. */
    ACCEPTED,
    /** The sender is a new process of a node for which another process is already known. */
    NEW,
    /** The node's earlier process has announced itself again since the sender appeared. */
    CONTESTED,
    /** The sender is a duplicate and must stop. */
    DUPLICATE
  }

  private static final long SILENT_NANOS = 5_000_000_000L;

  /** Announcements within this time count as one, because delayed ones arrive in a burst. */
  private static final long SPACING_NANOS = 750_000_000;

  private static final int OVERLAPS_MAX = 8;

  private static final class Runs {
    long first;
    long firstHeardAt;
    boolean hasSecond;
    long second;
    long secondHeardAt;
    int overlaps;
    long overlapAt;

    boolean isDoubled(long now) {
      return hasSecond && now - firstHeardAt < SILENT_NANOS && now - secondHeardAt < SILENT_NANOS;
    }
  }

  private final Map<Integer, Runs> byNode = new HashMap<>();

  /**
   * Records an announcement from the process {@code runId} of a node, and returns what it shows
   * about that process.
   */
  public Verdict heard(int node, long runId, long now) {
    Runs runs = byNode.get(node);
    if (runs == null || (runId != runs.first && now - runs.firstHeardAt >= SILENT_NANOS)) {
      runs = new Runs();
      runs.first = runId;
      byNode.put(node, runs);
    }
    if (runId == runs.first) {
      runs.firstHeardAt = now;
      if (runs.isDoubled(now) && (runs.overlaps == 0 || now - runs.overlapAt >= SPACING_NANOS)) {
        runs.overlaps++;
        runs.overlapAt = now;
      }
      return Verdict.ACCEPTED;
    }
    boolean isNew = !runs.isDoubled(now);
    boolean isOther = runId != runs.second;
    runs.hasSecond = true;
    runs.second = runId;
    runs.secondHeardAt = now;
    if (isNew) {
      runs.overlaps = 0;
      return Verdict.NEW;
    }
    if (runs.overlaps == 0) {
      return isOther ? Verdict.NEW : Verdict.ACCEPTED;
    }
    return runs.overlaps < OVERLAPS_MAX ? Verdict.CONTESTED : Verdict.DUPLICATE;
  }

  /** Whether two processes may be running as this node. */
  public boolean isDoubled(int node, long now) {
    Runs runs = byNode.get(node);
    return runs != null && runs.isDoubled(now);
  }

  /** Called when the node's last connection has closed. */
  public void gone(int node) {
    byNode.remove(node);
  }
}
