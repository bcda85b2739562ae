package io.pontoon.node.lane.wire;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.net.OnDemandLink;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.net.PeerHandler;
import io.pontoon.common.net.PeerLink;
import io.pontoon.common.net.PeerNetwork;
import io.pontoon.common.net.PeerTarget;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.Neighbors;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * A lane's connections to the other nodes, on the lane's own thread. Raft messages are only sent on
 * them: the replies arrive on the other nodes' connections. Requests between nodes get their reply
 * on the same connection. Links to the lane's {@link Neighbors} stand; others open when they are
 * used.
 */
public final class PeerLinks {
  /** How much bulk data may be queued on a connection, and so delay a heartbeat. */
  private static final long BULK_BYTES = 1 << 20;

  /** A link that is given this much between two ticks may delay the heartbeats on it. */
  private static final long BUSY_BYTES = 16 << 10;

  private static final long IDLE_NANOS = 10_000_000_000L;

  private final PeerNetwork network;
  private final Scheduler loop;
  private final Hello self;
  private final PeerHandler handler;
  private final IntFunction<PeerTarget> targets;
  private final int messageBytes;
  private OnDemandLink[] links = new OnDemandLink[8];

  /** The bytes sent to each node since the last call of {@link #findBusy}. */
  private long[] sentBytes = new long[links.length];

  private IntConsumer broken = _ -> {};
  private BitSet known = new BitSet();
  private boolean closed;
  private Runnable drained = () -> {};

  /**
   * @param targets finds a node by its id
   * @param messageBytes of entries in one message; longer entries leave in pieces
   */
  public PeerLinks(
      PeerNetwork network,
      IntFunction<PeerTarget> targets,
      Scheduler loop,
      Hello self,
      NodeMessageHandler nodeMessageHandler,
      int messageBytes) {
    this.messageBytes = messageBytes;
    this.network = network;
    this.targets = targets;
    this.loop = loop;
    this.self = self;
    this.handler = new NodeHandler(nodeMessageHandler, this::onDown);
  }

  private void onDown(int node) {
    if (node >= 0 && node < links.length && links[node] != null && links[node].isOpen()) {
      broken.accept(node); // Otherwise the link was idle, and has been closed on purpose.
    }
  }

  private record NodeHandler(NodeMessageHandler nodeMessageHandler, IntConsumer broken)
      implements PeerHandler {
    @Override
    public void onUp(PeerChannel peer) {
      nodeMessageHandler.onUp(peer);
    }

    @Override
    public void onDown(PeerChannel peer) {
      broken.accept((int) peer.hello().id());
      nodeMessageHandler.onDown(peer);
    }

    @Override
    public void onFrame(PeerChannel from, byte kind, ByteBuf body) {
      nodeMessageHandler.onFrame(from, kind, body);
    }
  }

  /** Follows the cluster map: connects to the neighbors, and disconnects from nodes that left. */
  public void follow(ClusterMap map, BitSet neighbors) {
    known = Neighbors.all(map);
    known.clear((int) self.id());
    if (known.length() > links.length) {
      links = Arrays.copyOf(links, known.length());
      sentBytes = Arrays.copyOf(sentBytes, known.length());
    }
    for (int id = 0; id < links.length; id++) {
      if (known.get(id) && (links[id] != null || neighbors.get(id))) {
        link(id).keep(neighbors.get(id));
      } else if (links[id] != null) {
        links[id].close();
        links[id] = null;
      }
    }
  }

  private OnDemandLink link(int node) {
    if (links[node] == null) {
      links[node] = new OnDemandLink(network, loop, targets.apply(node), self, handler, IDLE_NANOS);
    }
    return links[node];
  }

  /** The link to a node, opened if it was not; null when the map has no such node. */
  private OnDemandLink use(int node) {
    if (closed || node < 0 || !known.get(node)) {
      return null;
    }
    OnDemandLink link = link(node);
    link.use();
    return link;
  }

  int messageBytes() {
    return messageBytes;
  }

  boolean isUp(int node) {
    return node < links.length && links[node] != null && links[node].isUp();
  }

  /** Whether the node's connection accepts more; while it does not, frames are better not built. */
  public boolean isWritable(int node) {
    OnDemandLink link = use(node);
    return link != null && link.isWritable();
  }

  /** Sends a finished frame, and owns it; it is lost when the node cannot be reached. */
  public void send(int node, ByteBuf frame) {
    OnDemandLink link = use(node);
    if (link != null) {
      sentBytes[node] += frame.readableBytes();
      link.send(frame);
    } else {
      frame.release();
    }
  }

  /** Sets what is told the node of each connection that breaks. */
  public void onBroken(IntConsumer action) {
    broken = action;
  }

  /** Passes on each node that has been sent much since the last call, or has frames waiting. */
  public void findBusy(IntConsumer busy) {
    for (int node = 0; node < links.length; node++) {
      if (links[node] != null && sentBytes[node] + links[node].waitingBytes() >= BUSY_BYTES) {
        busy.accept(node);
      }
      sentBytes[node] = 0;
    }
  }

  /** Sets what runs, on the lane's thread, when a node may accept more bulk data. */
  public void onDrained(Runnable action) {
    drained = action;
  }

  /**
   * Whether the node accepts another piece of bulk data now. Short, urgent frames must never wait
   * behind much of it, so little is queued at a time.
   */
  public boolean takesBulk(int node) {
    OnDemandLink link = use(node);
    return link != null && (link.isUp() || link.isOpening()) && link.waitingBytes() < BULK_BYTES;
  }

  /** As {@link #send}, for a piece of bulk data. */
  public void sendBulk(int node, ByteBuf frame) {
    OnDemandLink link = use(node);
    if (link != null) {
      sentBytes[node] += frame.readableBytes();
      link.send(frame, drained);
    } else {
      frame.release();
    }
  }

  /** Sends the same frame to every neighbor that is connected. */
  public void sendAll(Supplier<ByteBuf> frame) {
    for (OnDemandLink link : links) {
      if (link != null && link.isKept() && link.isWritable()) {
        link.send(frame.get());
      }
    }
  }

  /** Bytes queued for other nodes that the operating system has not accepted yet. */
  public long waitingBytes() {
    long bytes = 0;
    for (PeerLink link : links) {
      bytes += link == null ? 0 : link.waitingBytes();
    }
    return bytes;
  }

  public void close() {
    closed = true;
    for (PeerLink link : links) {
      if (link != null) {
        link.close();
      }
    }
  }
}
