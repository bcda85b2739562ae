package io.pontoon.router.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.util.NetUtil;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.net.PeerHandler;
import io.pontoon.common.net.PeerLink;
import io.pontoon.common.net.PeerNetwork;
import io.pontoon.common.net.PeerTarget;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.protocol.MapRequest;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.NodeInfo;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the cluster map from every node behind some addresses, to find out which clusters they
 * lead to. Used once, on one event loop.
 */
@NullMarked
final class ClusterSurvey {
  private static final long DEADLINE_NANOS = 1_500_000_000;

  /** A node that is not a member yet sends no map, and is asked again. */
  private static final long REPEAT_NANOS = 100_000_000;

  private static final int REQUESTS_MAX = 5;

  /**
   * A name may stand for many nodes, whose addresses its link takes in turn. The survey leaves a
   * name after this many attempts in a row that have met no new node.
   */
  private static final int IDLE_ATTEMPTS = 3;

  private static final int NODES_PER_NAME_MAX = 16;

  /** A node, and the map of the cluster that it belongs to. */
  record Sighting(int node, ClusterMap map) {}

  private final Scheduler loop;
  private final @Nullable ClusterMap own;
  private final Consumer<List<Sighting>> then;
  private final List<PeerLink> links = new ArrayList<>();
  private final List<Sighting> sightings = new ArrayList<>();
  private int unfinished;
  private boolean hasEnded;

  /** The members of {@code own} are not asked, because their cluster is known. */
  ClusterSurvey(Scheduler loop, @Nullable ClusterMap own, Consumer<List<Sighting>> then) {
    this.loop = loop;
    this.own = own;
    this.then = then;
  }

  /** {@code network} must link with nodes of any cluster ID. */
  void start(PeerNetwork network, Hello self, Collection<HostPort> places) {
    unfinished = places.size();
    for (HostPort place : places) {
      Probe probe = new Probe(place);
      links.add(network.connect(loop, probe, self, probe));
    }
    loop.schedule(this::end, places.isEmpty() ? 0 : DEADLINE_NANOS);
  }

  static boolean isName(HostPort place) {
    return NetUtil.createInetAddressFromIpAddressString(place.host()) == null;
  }

  private void end() {
    if (!hasEnded) {
      hasEnded = true;
      links.forEach(PeerLink::close);
      then.accept(List.copyOf(sightings));
    }
  }

  private final class Probe implements PeerTarget, PeerHandler {
    private final HostPort place;
    private final Set<Hello> met = new HashSet<>();
    private int attemptsLeft;
    private boolean isFinished;

    Probe(HostPort place) {
      this.place = place;
      this.attemptsLeft = isName(place) ? IDLE_ATTEMPTS : 1;
    }

    @Override
    public @Nullable InetSocketAddress next() {
      if (!isFinished && attemptsLeft-- > 0) {
        return InetSocketAddress.createUnresolved(place.host(), place.port());
      }
      finish();
      return null;
    }

    private void finish() {
      if (!isFinished) {
        isFinished = true;
        if (--unfinished == 0) {
          loop.execute(ClusterSurvey.this::end);
        }
      }
    }

    @Override
    public boolean isRight(Hello theirs) {
      if (theirs.role() != Hello.Role.NODE || !met.add(theirs)) {
        return false;
      }
      if (isName(place) && met.size() < NODES_PER_NAME_MAX) {
        attemptsLeft = IDLE_ATTEMPTS;
      }
      NodeInfo member = own == null ? null : own.node((int) theirs.id());
      return member == null || member.store() != theirs.store();
    }

    @Override
    public void onUp(PeerChannel node) {
      requestMap(node, REQUESTS_MAX);
    }

    private void requestMap(PeerChannel node, int requestsLeft) {
      if (requestsLeft == 0) {
        node.close();
      } else if (node.isOpen()) {
        node.send(Frame.of(node.alloc(), Frame.MAP_REQUEST, MapRequest.WHOLE));
        loop.schedule(() -> requestMap(node, requestsLeft - 1), REPEAT_NANOS);
      }
    }

    @Override
    public void onFrame(PeerChannel from, byte kind, ByteBuf body) {
      if (kind == Frame.MAP) {
        sightings.add(new Sighting((int) from.hello().id(), Frame.message(ClusterMap.class, body)));
        from.close();
        if (attemptsLeft == 0) {
          finish();
        }
      }
    }
  }
}
