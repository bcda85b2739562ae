package io.pontoon.common.protocol;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/**
 * A node's progress with its start, a catch-up or a rebuild. Also the body of {@link
 * Frame#PROGRESS}.
 *
 * @param done of {@code total}; only their ratio has a meaning
 */
@NullMarked
public record NodeProgress(int node, Phase phase, long done, long total) {
  /** The ordinals are sent on the wire, so the order must not change. */
  public enum Phase {
    /** The node reads its snapshots and replays its WAL. */
    LOADING,
    /** Voters on the node are far behind their leaders. */
    CATCHING_UP,
    /** New replicas on the node are being filled. */
    REBUILDING;

    /** The name in NODES, the console and metrics. */
    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** The progress from 0 to 1. */
  public double ratio() {
    return total <= 0 ? 0 : Math.clamp((double) done / total, 0, 1);
  }

  /** The progress in percent. It is at most 99, because finished work is not reported. */
  public int percent() {
    return (int) Math.min(99, 100 * ratio());
  }

  /** One word, such as {@code loading:42%}. */
  public String text() {
    return phase.label() + ":" + percent() + "%";
  }
}
