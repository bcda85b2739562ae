package io.pontoon.router.status;

/** Which nodes are alive, as far as this router knows. For display only. */
public interface NodeHealth {
  /** Ordered from healthy to dead. */
  enum State {
    ALIVE,
    /** Not heard from for a while, or does not reply. */
    SUSPECT,
    DEAD
  }

  /**
   * Health of one node.
   *
   * @param incarnation its SWIM incarnation number; 0 without gossip
   * @param heardMillis time since it was last heard from; -1 when never
   */
  record Word(State state, long incarnation, long heardMillis) {}

  Word of(int node);
}
