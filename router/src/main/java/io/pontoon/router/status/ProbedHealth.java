package io.pontoon.router.status;

import io.pontoon.router.cluster.ClusterStatus;

/**
 * Health of nodes without gossip: alive after a reply just now, suspect when connected without a
 * reply, dead without a connection.
 */
public record ProbedHealth(ClusterStatus cluster) implements NodeHealth {
  private static final Word NEVER = new Word(State.DEAD, 0, -1);

  @Override
  public Word of(int node) {
    for (ClusterStatus.Answer answer : cluster.nodes()) {
      if (answer.node().id() == node) {
        if (answer.status() != null) {
          return new Word(State.ALIVE, 0, answer.status().ageMillis());
        }
        return answer.connected() ? new Word(State.SUSPECT, 0, -1) : NEVER;
      }
    }
    return NEVER;
  }
}
