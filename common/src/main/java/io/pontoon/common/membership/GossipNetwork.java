package io.pontoon.common.membership;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.net.PeerHandler;
import io.pontoon.common.net.PeerLink;
import io.pontoon.common.net.PeerNetwork;
import io.pontoon.common.net.PeerTarget;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.ring.HashRing;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.Neighbors;
import java.net.InetSocketAddress;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A process's peer links with the gossip among their frames: it sees every connection that is made
 * or taken through it, takes out what is gossip, and finds the way to a member. So gossip needs no
 * port of its own, and what cuts a link cuts it too.
 *
 * <p>A router takes no links: it is reached on those that it made, and what one router says to
 * another is handed on by a node. In a cluster that is no {@linkplain Neighbors#isMesh mesh}, a
 * link to a node is opened when it is needed, and the meta group's nodes relay what is for a
 * router. Any thread.
 */
public final class GossipNetwork implements PeerNetwork {
  private static final Logger log = LoggerFactory.getLogger(GossipNetwork.class);
  private static final int STRANGERS_MAX = 1_000;

  /** Takes what is for this process; called on event loops, and must be short. */
  @FunctionalInterface
  public interface Receiver {
    void onGossip(GossipFrame frame);
  }

  private final PeerNetwork under;
  private final String self;
  private final boolean routes;
  private final long cluster;
  private final Predicate<PeerChannel> trusted;
  private final Runnable dropped;

  /** The connections to each member; none of one that was connected before. */
  private final Map<String, List<PeerChannel>> channels = new ConcurrentHashMap<>();

  private final Set<String> strangers = ConcurrentHashMap.newKeySet();
  private final Map<String, Questions> subjects = new ConcurrentHashMap<>();
  private final AtomicInteger turn = new AtomicInteger();
  private volatile Receiver receiver = frame -> {};
  private volatile GossipLinks onDemand;

  /** Null while this process keeps a link to every node. */
  private volatile Standing standing;

  /**
   * The standing links of this process.
   *
   * @param relays the nodes that every router is connected to
   */
  private record Standing(BitSet nodes, List<String> relays) {}

  /**
   * @param self this process's greeting
   * @param trusted whether the node at the other end is who it says; asked on event loops
   * @param dropped called, on any thread, for each frame that is not delivered
   */
  public GossipNetwork(
      PeerNetwork under,
      Hello.Role role,
      long id,
      String clusterName,
      Predicate<PeerChannel> trusted,
      Runnable dropped) {
    this(under, Member.name(role, id), HashRing.hash(clusterName), trusted, dropped);
  }

  GossipNetwork(
      PeerNetwork under,
      String self,
      long cluster,
      Predicate<PeerChannel> trusted,
      Runnable dropped) {
    this.under = under;
    this.self = self;
    this.routes = !Member.isRouter(self);
    this.cluster = cluster;
    this.trusted = trusted;
    this.dropped = dropped;
  }

  @Override
  public PeerLink connect(Scheduler loop, PeerTarget target, Hello hello, PeerHandler handler) {
    return under.connect(loop, target, hello, new Ear(handler));
  }

  @Override
  public Listener listen(
      InetSocketAddress address, Hello hello, Function<Scheduler, PeerHandler> handlers) {
    return under.listen(address, hello, loop -> new Ear(handlers.apply(loop)));
  }

  /** Sets how links are opened on demand, and the loop that they live on. */
  public void openLinksWith(Scheduler loop, Hello hello, IntFunction<PeerTarget> targets) {
    onDemand = new GossipLinks(this, loop, hello, targets, dropped);
  }

  /** The map has changed, and with it perhaps the standing links of this process. */
  public void follow(ClusterMap map) {
    if (Neighbors.isMesh(map)) {
      standing = null;
      return;
    }
    BitSet relays = Neighbors.ofRouter(map, 0);
    standing =
        new Standing(
            routes ? Neighbors.ofNode(map, Member.nodeId(self), true) : relays,
            relays.stream().mapToObj(id -> Member.name(Hello.Role.NODE, id)).toList());
  }

  /** Whether a connection to this member should exist at all times. */
  private boolean isStanding(String member) {
    Standing now = standing;
    return now == null
        || (Member.isRouter(member)
            ? now.relays.contains(self)
            : now.nodes.get(Member.nodeId(member)));
  }

  /** Stands before a connection's handler. */
  private final class Ear implements PeerHandler {
    private final PeerHandler handler;

    Ear(PeerHandler handler) {
      this.handler = handler;
    }

    @Override
    public void onFrame(PeerChannel from, byte kind, ByteBuf body) {
      if (kind == Frame.GOSSIP) {
        take(from, GossipFrame.read(body));
      } else {
        handler.onFrame(from, kind, body);
      }
    }

    @Override
    public void onUp(PeerChannel peer) {
      if (!peer.hello().isOfProbes()) {
        joined(peer);
      }
      handler.onUp(peer);
    }

    @Override
    public void onDown(PeerChannel peer) {
      parted(peer);
      handler.onDown(peer);
    }
  }

  void joined(PeerChannel peer) {
    channels.merge(
        Member.name(peer.hello()),
        List.of(peer),
        (known, added) -> Stream.concat(known.stream(), added.stream()).toList());
  }

  void parted(PeerChannel peer) {
    channels.computeIfPresent(
        Member.name(peer.hello()),
        (name, known) -> known.stream().filter(channel -> channel != peer).toList());
  }

  /** Whether a frame to this member would leave on a connection of its own. */
  public boolean isConnected(String member) {
    return open(member) != null;
  }

  /** The same, if the other end uses this data directory. */
  public boolean isConnected(String member, long store) {
    PeerChannel channel = open(member);
    return channel != null && channel.hello().store() == store;
  }

  /** The names of all members with a connection, in order. */
  public List<String> connected() {
    return channels.keySet().stream().filter(this::isConnected).sorted().toList();
  }

  /** Whether it was connected and should still be, but no longer is. */
  boolean isBroken(String member) {
    return channels.containsKey(member) && open(member) == null && isStanding(member);
  }

  /** Nothing is kept of a member that will not come back. */
  void forget(String member) {
    channels.computeIfPresent(member, (name, known) -> known.isEmpty() ? null : known);
  }

  /** Who hears what is for this process. */
  public void receiver(Receiver heard) {
    receiver = heard;
  }

  /**
   * Answers the requests on a subject from now on, and returns the means to send such requests.
   *
   * @param first the number of the first request; it must differ from those of an earlier run
   * @param answerer is called on event loops, and must not block
   */
  public Questions questions(
      String subject,
      Scheduler timers,
      long first,
      Function<byte[], CompletableFuture<byte[]>> answerer) {
    Questions made =
        new Questions(this, subject, new PendingRequests(this, timers, first), answerer);
    subjects.put(subject, made);
    return made;
  }

  public String self() {
    return self;
  }

  /** What this process says to another member. */
  public GossipFrame frame(
      GossipFrame.Kind kind, long request, String to, String subject, byte[] payload) {
    return new GossipFrame(cluster, kind, request, to, self, subject, payload);
  }

  /** Sends it, or drops it and counts that: gossip is said again, or heard from others. */
  public void send(GossipFrame frame) {
    send(frame, turn::getAndIncrement);
  }

  /** {@code relay} selects among the nodes that can pass the frame on to a router. */
  void send(GossipFrame frame, IntSupplier relay) {
    PeerChannel way = open(frame.to());
    GossipLinks links = onDemand;
    if (way == null && Member.isRouter(frame.to())) {
      way = routes && isStanding(frame.to()) ? null : anyNode(relay);
    } else if (way == null && links != null && !isStanding(frame.to())) {
      boolean isProbe =
          frame.kind() != GossipFrame.Kind.SAID && !subjects.containsKey(frame.subject());
      links.send(Member.nodeId(frame.to()), frame, isProbe);
      return;
    }
    send(way, frame);
  }

  void send(PeerChannel way, GossipFrame frame) {
    ByteBuf written = way == null || !way.isWritable() ? null : frame.write(way.alloc());
    if (written == null) {
      dropped.run();
    } else {
      way.send(written);
    }
  }

  /** Sends a frame without a body to a node that is connected. Any thread. */
  public void ask(long node, byte kind) {
    PeerChannel way = open(Member.name(Hello.Role.NODE, node));
    if (way != null && way.isWritable()) {
      way.send(Frame.finish(Frame.begin(way.alloc(), kind, 0)));
    }
  }

  /**
   * The newest connection: an older one may lead to a process that has vanished without a reset.
   */
  private PeerChannel open(String member) {
    for (PeerChannel channel : channels.getOrDefault(member, List.of()).reversed()) {
      if (channel.isOpen()) {
        return channel;
      }
    }
    return null;
  }

  /** Some connected node, another one each time: the one before may not be connected itself. */
  private PeerChannel anyNode(IntSupplier relay) {
    Standing now = standing;
    Stream<String> relays = now == null ? channels.keySet().stream().sorted() : now.relays.stream();
    List<PeerChannel> ways = relays.map(this::open).filter(way -> way != null).toList();
    return ways.isEmpty() ? null : ways.get(Math.floorMod(relay.getAsInt(), ways.size()));
  }

  void drop() {
    dropped.run();
  }

  void take(PeerChannel peer, GossipFrame frame) {
    if (frame.cluster() != cluster) {
      refuse(peer, frame);
      return;
    }
    String speaker = Member.name(peer.hello());
    boolean own = frame.from().equals(speaker);
    boolean handedOn = !routes && !Member.isRouter(speaker);
    if (!own && !handedOn || !Member.isRouter(speaker) && !trusted.test(peer)) {
      dropped.run();
    } else if (frame.to().equals(self) && subjects.containsKey(frame.subject())) {
      subjects.get(frame.subject()).onFrame(peer, frame);
    } else if (frame.to().equals(self)) {
      receiver.onGossip(frame);
    } else if (routes && Member.isRouter(frame.to())) {
      send(open(frame.to()), frame);
    } else {
      dropped.run();
    }
  }

  private void refuse(PeerChannel peer, GossipFrame frame) {
    dropped.run();
    if (strangers.size() < STRANGERS_MAX && strangers.add(frame.from() + frame.cluster())) {
      log.warn("{} refused: {} is a member of another cluster", peer, frame.from());
    }
  }
}
