package io.pontoon.common.membership;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.net.OnDemandLink;
import io.pontoon.common.net.PeerNetwork;
import io.pontoon.common.net.PeerTarget;
import io.pontoon.common.protocol.Hello;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Short-lived links for gossip with nodes that this process has no other connection to. Used on one
 * loop.
 */
@NullMarked
final class GossipLinks {
  /**
   * How long an unused link stays open. It is short because failure detection probes the members in
   * turn, so a link is rarely needed again soon.
   */
  private static final long IDLE_NANOS = 1_000_000_000;

  /**
   * A broadcast of a membership change opens a new link only while fewer links than this are open.
   * At the limit, the broadcast reaches only the members that are already connected, which include
   * the meta group's nodes. The other members learn of the change by gossip.
   */
  private static final int RUMOR_LINKS_MAX = 24;

  /**
   * The limit on all links, including those for failure detection probes. It exceeds {@link
   * #RUMOR_LINKS_MAX}, so that broadcasts cannot use up the links that probes need. If a probe
   * could not be sent, its healthy target would be suspected of having failed.
   */
  private static final int LINKS_MAX = 64;

  private static final ByteBufAllocator HEAP = new UnpooledByteBufAllocator(false);

  private final PeerNetwork network;
  private final Scheduler loop;
  private final Hello self;
  private final IntFunction<PeerTarget> targets;
  private final Runnable dropped;
  private final Map<Integer, OnDemandLink> links = new TreeMap<>();

  GossipLinks(
      PeerNetwork network,
      Scheduler loop,
      Hello self,
      IntFunction<PeerTarget> targets,
      Runnable dropped) {
    this.network = network;
    this.loop = loop;
    this.self = self;
    this.targets = targets;
    this.dropped = dropped;
  }

  /** May be called on any thread. */
  void send(int node, GossipFrame frame, boolean isProbe) {
    loop.execute(() -> {
      OnDemandLink link = link(node, isProbe ? LINKS_MAX : RUMOR_LINKS_MAX);
      ByteBuf written = link == null ? null : frame.write(HEAP);
      if (link == null || written == null || !link.send(written)) {
        dropped.run();
      }
    });
  }

  private @Nullable OnDemandLink link(int node, int linksMax) {
    links.values().removeIf(link -> !link.isOpen());
    if (links.size() < linksMax && !links.containsKey(node)) {
      links.put(
          node,
          new OnDemandLink(network, loop, targets.apply(node), self, (_, _, _) -> {}, IDLE_NANOS));
    }
    return links.get(node);
  }
}
