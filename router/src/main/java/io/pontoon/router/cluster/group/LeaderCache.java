package io.pontoon.router.cluster.group;

import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * A group's leader as one loop knows it: from refusals that name the leader, from leader info that
 * nodes send, or by trying one replica after the other.
 */
public final class LeaderCache {
  private final long backoffFirst;
  private final long backoffMax;
  private int[] replicas;
  private int leader;
  private long term;
  private int next;
  private int hops;
  private long backoff;

  public LeaderCache(int[] replicas, long backoffFirst, long backoffMax) {
    this.replicas = replicas;
    this.backoffFirst = backoffFirst;
    this.backoffMax = backoffMax;
    this.backoff = backoffFirst;
  }

  public int leader() {
    return leader;
  }

  public int replicas() {
    return replicas.length;
  }

  public void replicas(int[] nodes) {
    replicas = nodes;
  }

  boolean anyReplica(IntPredicate onNode) {
    return Arrays.stream(replicas).anyMatch(onNode);
  }

  /** The replica to try next while no leader is known. */
  public int nextReplica() {
    return replicas[next++ % replicas.length];
  }

  /** A bit for each replica's node; 0 for other nodes. */
  long bit(int node) {
    for (int i = 0; i < replicas.length; i++) {
      if (replicas[i] == node) {
        return 1L << i;
      }
    }
    return 0;
  }

  /** Time to wait before the next attempt; doubles until {@link #proved}. */
  public long backoff() {
    long wait = backoff;
    backoff = Math.min(2 * backoff, backoffMax);
    return wait;
  }

  /** {@code node} has replied as only a leader does. */
  public void proved(int node) {
    if (leader == 0) {
      leader = node;
    }
    hops = 0;
    backoff = backoffFirst;
  }

  /** Takes a leader that no node has confirmed. */
  void assume(int node) {
    leader = node;
  }

  public void lost() {
    leader = 0;
  }

  /**
   * {@code node} does not lead. Returns true when the leader it named should be tried at once;
   * after too many hints in a row, outdated nodes may be naming each other.
   */
  public boolean refused(int node, int hint) {
    leader = hint == node ? 0 : hint;
    return leader != 0 && ++hops <= replicas.length;
  }

  /** Leader info came; returns true when it names another leader. Older terms are ignored. */
  public boolean told(long term, int leader) {
    if (term < this.term || term == this.term && (leader == 0 || leader == this.leader)) {
      return false;
    }
    boolean same = leader == this.leader;
    this.term = term;
    this.leader = leader;
    hops = 0;
    backoff = backoffFirst;
    return !same;
  }
}
