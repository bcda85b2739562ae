package io.pontoon.node.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.membership.Member;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.protocol.MapRequest;
import io.pontoon.common.protocol.NodesDown;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.MapPatch;
import io.pontoon.common.topology.Neighbors;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.node.server.directory.CurrentMap;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Distributes the cluster map. Each change has one source: the meta group's leader sends its patch
 * to all nodes and connected router loops. If the cluster is not a full mesh, each node passes it
 * on to the loops of its own process, which have no link to that leader. A receiver that has missed
 * a change asks any node, and gets a patch from its own epoch if that is a recent one.
 *
 * <p>Frames are read on event loops; {@link #publish} and {@link #publishDown} belong to the thread
 * of the {@link CurrentMap}.
 */
@NullMarked
public final class MapFeed {
  /** Sends a frame to a node. */
  @FunctionalInterface
  public interface Nodes {
    void send(int node, byte kind, byte[] body);
  }

  private final int self;
  private final CurrentMap maps;
  private final Scheduler thread;
  private final BooleanSupplier isMember;
  private final List<PeerChannel> routers = new CopyOnWriteArrayList<>();
  private NodesDown down = new NodesDown(List.of());
  private volatile boolean wasAskedByCluster;
  private volatile List<Integer> nodesOfRouter = List.of();

  /**
   * {@code isMember} tells whether this node has joined the cluster. Until then, its map may have
   * been built from its own settings.
   */
  public MapFeed(int self, CurrentMap maps, Scheduler thread, BooleanSupplier isMember) {
    this.self = self;
    this.maps = maps;
    this.thread = thread;
    this.isMember = isMember;
  }

  /** Called when a router loop has connected. */
  public void onRouterUp(PeerChannel router) {
    routers.add(router);
    if (maps.map().version() < ClusterVersion.MAP_EDITS) {
      answer(router, MapRequest.WHOLE); // older builds do not request the map after reconnecting
    } else if (!Neighbors.isMesh(maps.map())) {
      thread.execute(() -> sendDown(router));
    }
  }

  public void onRouterDown(PeerChannel router) {
    routers.remove(router);
  }

  /** Whether a process that already has a map has asked for a newer one. Any thread. */
  boolean wasAskedByCluster() {
    return wasAskedByCluster;
  }

  /** Nodes in the map of the last router that has asked for a newer one. Any thread. */
  List<Integer> nodesOfRouter() {
    return nodesOfRouter;
  }

  /** Whether frames of this kind are for {@link #read}. */
  public static boolean takes(byte kind) {
    return kind == Frame.MAP || kind == Frame.MAP_PATCH || kind == Frame.MAP_REQUEST;
  }

  /**
   * Handles a frame.
   *
   * @throws IllegalArgumentException when it is damaged, or its sender may not send it
   */
  public void read(PeerChannel from, byte kind, ByteBuf body) {
    if (kind == Frame.MAP_REQUEST) {
      MapRequest request = MapRequest.read(body);
      if (request.epoch() > 0) {
        wasAskedByCluster = true;
      }
      if (!request.lastNodes().isEmpty()) {
        nodesOfRouter = request.lastNodes();
      }
      answer(from, request);
    } else if (from.hello().role() != Hello.Role.NODE) {
      throw new IllegalArgumentException("a frame of kind " + kind + " is not for nodes");
    } else if (kind == Frame.MAP) {
      byte[] bytes = ByteBufUtil.getBytes(body);
      thread.execute(() -> maps.offer(bytes));
    } else {
      MapPatch patch = Frame.message(MapPatch.class, body);
      thread.execute(() -> {
        if (!maps.offer(patch)) {
          // If this patch was based on this node's epoch and still did not apply, another patch
          // would fail too. In that case, request the full map.
          ask(from, patch.base() == maps.agreedEpoch() ? MapRequest.WHOLE : ownRequest());
        }
      });
    }
  }

  /**
   * Handles another node's announcement of its map epoch. Whichever node lags gets the difference.
   */
  public void onEpoch(PeerChannel node, long epoch) {
    if (epoch > maps.agreedEpoch()) {
      ask(node, ownRequest());
    } else {
      answer(node, new MapRequest(maps.map().clusterId(), epoch, List.of()));
    }
  }

  private MapRequest ownRequest() {
    return new MapRequest(maps.map().clusterId(), maps.agreedEpoch(), List.of());
  }

  private static void ask(PeerChannel node, MapRequest request) {
    node.send(Frame.of(node.alloc(), Frame.MAP_REQUEST, request));
  }

  /**
   * Sends the changes that the peer lacks. If this node has no map yet, the peer asks again later.
   */
  void answer(PeerChannel to, MapRequest request) {
    boolean isRouter = to.hello().role() == Hello.Role.ROUTER;
    boolean hasMap = isRouter ? isMember.getAsBoolean() : maps.agreedEpoch() > 0;
    ClusterMap map = maps.map();
    if (!hasMap || request.epoch() >= map.epoch() || !to.isWritable()) {
      return;
    }
    ClusterMap theirs = maps.recent(request.epoch());
    Update update = update(request.clusterId() == map.clusterId() ? theirs : null, map);
    IdentityMessages.send(to, update.kind, update.body);
  }

  @SuppressWarnings("ArrayRecordComponent") // the record is never compared
  private record Update(byte kind, byte[] body) {}

  private Update update(@Nullable ClusterMap before, ClusterMap map) {
    MapPatch patch = before == null ? null : MapPatch.between(before, map);
    return patch == null
        ? new Update(Frame.MAP, maps.bytes())
        : new Update(Frame.MAP_PATCH, MessageCodec.encode(patch));
  }

  /**
   * Publishes a change of this node's map. {@code before} is null unless the previous map was a
   * committed one.
   */
  public void publish(@Nullable ClusterMap before, ClusterMap map, boolean leadsMeta, Nodes nodes) {
    boolean passesOn = !Neighbors.isMesh(map) && isMember.getAsBoolean();
    List<PeerChannel> loops =
        routers.stream().filter(router -> leadsMeta || (passesOn && router.isInProcess())).toList();
    if (!leadsMeta && loops.isEmpty()) {
      return;
    }
    Update update = update(before, map);
    loops.forEach(loop -> IdentityMessages.send(loop, update.kind, update.body));
    if (leadsMeta) {
      GroupInfo meta = map.group(GroupInfo.META);
      for (NodeInfo node : map.nodes()) {
        if (meta.replicaOn(node.id())
            == null) { // the meta group's replicas get the change from their log
          nodes.send(node.id(), update.kind, update.body);
        }
      }
    }
  }

  /**
   * Sends the list of dead nodes to the router loops that get their updates from this node, if the
   * list has changed.
   */
  public void publishDown(List<Member> members) {
    if (Neighbors.isMesh(maps.map())) {
      return;
    }
    NodesDown now =
        new NodesDown(
            members.stream()
                .filter(member -> member.role() == Hello.Role.NODE)
                .filter(
                    node -> node.state() == Member.State.DEAD || node.state() == Member.State.LEFT)
                .map(node -> Math.toIntExact(node.id()))
                .toList());
    if (!now.equals(down)) {
      down = now;
      routers.forEach(this::sendDown);
    }
  }

  private void sendDown(PeerChannel router) {
    if (router.isInProcess() || Neighbors.holdsMeta(maps.map(), self)) {
      router.send(Frame.of(router.alloc(), Frame.NODES_DOWN, down));
    }
  }
}
