package io.pontoon.router.status;

import io.pontoon.common.membership.Member;
import io.pontoon.common.protocol.Hello;
import io.pontoon.router.cluster.ClusterStatus;
import java.util.List;

/**
 * Health of nodes by gossip. A node that has just replied is alive, whatever gossip says. One that
 * did not reply is at least suspect: its gossip may come over connections that it opened itself
 * while nobody can reach it.
 */
public record GossipHealth(ClusterStatus cluster, List<Member> members) implements NodeHealth {
  @Override
  public Word of(int node) {
    Word answered = new ProbedHealth(cluster).of(node);
    for (Member member : members) {
      if (member.role() == Hello.Role.NODE && member.id() == node) {
        State state = answered.state() == State.ALIVE ? State.ALIVE : silent(member);
        return new Word(state, member.about().incarnation(), answered.heardMillis());
      }
    }
    return answered;
  }

  private static State silent(Member member) {
    return switch (member.state()) {
      case ALIVE, SUSPECT -> State.SUSPECT;
      case DEAD, LEFT -> State.DEAD;
    };
  }
}
