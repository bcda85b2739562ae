package io.pontoon.node.lane.capacity;

/** The state of the other nodes at one moment, by their heartbeats. Immutable; any thread. */
public final class PeerHealth {
  public static final PeerHealth ALL_WELL = new PeerHealth(new boolean[0], new boolean[0]);

  private final boolean[] silent;
  private final boolean[] distrusted;

  private PeerHealth(boolean[] silent, boolean[] distrusted) {
    this.silent = silent;
    this.distrusted = distrusted;
  }

  public PeerHealth heard(int node, boolean heard) {
    return new PeerHealth(with(silent, node, !heard), distrusted);
  }

  public PeerHealth clockTrusted(int node, boolean trusted) {
    return new PeerHealth(silent, with(distrusted, node, !trusted));
  }

  private static boolean[] with(boolean[] flags, int node, boolean flag) {
    boolean[] changed = java.util.Arrays.copyOf(flags, Math.max(flags.length, node + 1));
    changed[node] = flag;
    return changed;
  }

  public boolean isHeard(int node) {
    return node >= silent.length || !silent[node];
  }

  public boolean isClockTrusted(int node) {
    return node >= distrusted.length || !distrusted[node];
  }

  public boolean trustsSameClocksAs(PeerHealth other) {
    return java.util.Arrays.equals(distrusted, other.distrusted);
  }
}
