package io.pontoon.node.lane.capacity;

import java.util.Arrays;

/**
 * Which other nodes have reported that their disks are short of space. Those accept no entries, so
 * a leader must know before it proposes an entry that no majority would accept. Thread-safe.
 */
public final class PeerDiskSpace {
  /** A report is repeated every second as long as it holds, and expires after this. */
  private static final long HOLDS_NANOS = 3_000_000_000L;

  /** The states of a disk, as sent in frames. */
  static final byte ENOUGH = 0;

  /** Short of space, but snapshots are about to free some. */
  public static final byte SHORT = 1;

  /** Short of space, and that will not change soon. */
  public static final byte HOPELESS = 2;

  /** As {@link #HOPELESS}, and only deletions are admitted. */
  public static final byte EXHAUSTED = 3;

  private byte[] states = {};
  private long[] toldAt = {};

  /** A copy of {@code states} that never changes; null when all have enough. */
  private volatile byte[] shown;

  public synchronized void told(int node, byte state, long now) {
    if (node >= states.length) {
      states = Arrays.copyOf(states, node + 1);
      toldAt = Arrays.copyOf(toldAt, node + 1);
    }
    toldAt[node] = now;
    if (states[node] != state) {
      states[node] = state;
      show();
    }
  }

  /** A node that has stopped repeating its report may have been replaced. */
  synchronized void expire(long now) {
    if (shown == null) {
      return;
    }
    for (int node = 0; node < states.length; node++) {
      if (states[node] != ENOUGH && now - toldAt[node] > HOLDS_NANOS) {
        states[node] = ENOUGH;
      }
    }
    show();
  }

  private void show() {
    boolean enough = true;
    for (byte state : states) {
      enough &= state == ENOUGH;
    }
    shown = enough ? null : states.clone();
  }

  public boolean allHaveEnough() {
    return shown == null;
  }

  public byte of(int node) {
    byte[] now = shown;
    return now == null || node >= now.length ? ENOUGH : now[node];
  }
}
