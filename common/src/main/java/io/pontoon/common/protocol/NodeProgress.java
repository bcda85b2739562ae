package io.pontoon.common.protocol;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/**
 * How far a node has come with its start, a catch-up or a rebuild. Also the body of {@link
 * Frame#PROGRESS}.
 *
 * @param done of {@code total}; only their ratio has a meaning
 */
@NullMarked
public record NodeProgress(int node, Phase phase, long done, long total) {
  /** The order is that of the wire. */
  public enum Phase {
    /** The node reads its snapshots and replays its WAL. */
    LOADING,
    /** Voters on the node are far behind their leaders. */
    CATCHING_UP,
    /** New replicas on the node are being filled. */
    REBUILDING;

    /** As NODES, the console and metrics show it. */
    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** From 0 to 1. */
  public double ratio() {
    return total <= 0 ? 0 : Math.clamp((double) done / total, 0, 1);
  }

  /** At most 99, because finished work is not reported. */
  public int percent() {
    return (int) Math.min(99, 100 * ratio());
  }

  /** One word, such as {@code loading:42%}. */
  public String text() {
    return phase.label() + ":" + percent() + "%";
  }
}
