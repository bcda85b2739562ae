package io.pontoon.tests.scale;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.membership.AtomixMembership;
import io.pontoon.common.membership.GossipFrame;
import io.pontoon.common.membership.GossipNetwork;
import io.pontoon.common.membership.Member;
import io.pontoon.common.membership.MembershipSettings;
import io.pontoon.common.protocol.Hello;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * The traffic of an idle member of the gossip protocol, sent through the real {@link
 * GossipNetwork}: a probe of a random node at each interval, and a sync of all members. The payload
 * sizes are estimates.
 */
@NullMarked
final class ModelGossip implements GossipNetwork.Receiver {
  private static final String PROBE = "atomix-membership-probe";
  private static final String SYNC = "atomix-membership-sync";
  private static final int MEMBER_BYTES = 150;
  private static final int SYNC_BYTES_PER_MEMBER = 30;
  private static final long PROBE_NANOS =
      MembershipSettings.of(NodeConfig.defaults()).probeInterval() * 1_000_000L;

  private final GossipNetwork network;
  private final ModelWorld.Host host;
  private final SplittableRandom random;
  private int members = 1;

  ModelGossip(GossipNetwork network, ModelWorld.Host host, SplittableRandom random) {
    this.network = network;
    this.host = host;
    this.random = random;
  }

  /** Gossips with the nodes 1 to {@code nodes} for as long as {@code on} holds. */
  void start(int nodes, BooleanSupplier on) {
    members = nodes;
    network.receiver(this);
    long syncNanos = AtomixMembership.syncMillis(nodes) * 1_000_000;
    host.repeat(
        random.nextLong(PROBE_NANOS),
        PROBE_NANOS,
        () -> on.getAsBoolean() && ask(PROBE, 2 * MEMBER_BYTES));
    host.repeat(
        random.nextLong(syncNanos), syncNanos, () -> on.getAsBoolean() && ask(SYNC, MEMBER_BYTES));
  }

  private boolean ask(String subject, int bytes) {
    String to = Member.name(Hello.Role.NODE, 1L + random.nextInt(members));
    if (!to.equals(network.self())) {
      network.send(network.frame(GossipFrame.Kind.ASKED, 1, to, subject, new byte[bytes]));
    }
    return true;
  }

  @Override
  public void onGossip(GossipFrame frame) {
    if (frame.kind() == GossipFrame.Kind.ASKED) {
      byte[] answer =
          new byte[frame.subject().equals(SYNC) ? members * SYNC_BYTES_PER_MEMBER : MEMBER_BYTES];
      random.nextBytes(answer); // incompressible, as the sizes are after compression
      network.send(
          network.frame(GossipFrame.Kind.ANSWERED, 1, frame.from(), frame.subject(), answer));
    }
  }
}
