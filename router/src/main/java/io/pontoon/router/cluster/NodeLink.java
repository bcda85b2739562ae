package io.pontoon.router.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.net.OnDemandLink;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.net.PeerHandler;
import io.pontoon.common.net.PeerNetwork;
import io.pontoon.common.net.PeerPauses;
import io.pontoon.common.net.PeerTarget;
import io.pontoon.common.protocol.AdminRequest;
import io.pontoon.common.protocol.BackupRequest;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.protocol.FaultRequest;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.protocol.LeaderInfo;
import io.pontoon.common.protocol.LongReply;
import io.pontoon.common.protocol.MapRequest;
import io.pontoon.common.protocol.NodeStatus;
import io.pontoon.common.protocol.NodesDown;
import io.pontoon.common.protocol.ReplyBatch;
import io.pontoon.common.protocol.ReserveRequest;
import io.pontoon.common.protocol.RouterVitals;
import io.pontoon.common.protocol.archive.ArchiveRequest;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.router.cluster.group.Batch;
import io.pontoon.router.cluster.group.NodeSender;
import io.pontoon.router.cluster.group.RouteTable;
import java.nio.ByteBuffer;

/** One loop's connection to one node. All requests of a tick are sent in one frame. */
final class NodeLink implements PeerHandler {
  private static final int FRAME_FIRST = 4 << 10;
  private static final int FRAME_FULL = 16 << 20;

  private static final long IDLE_NANOS = 30_000_000_000L;

  private final int node;
  private final ClusterClient clusterClient;
  private final ByteBufAllocator allocator;
  private final PeerTarget target;
  private final OnDemandLink peer;
  private final ReplyBatch answer = new ReplyBatch();

  private PeerChannel channel;
  private long found;
  private int connections;
  private boolean reportsLeaders;
  private int lanes;

  /** Whether gossip knows the node to be down; it counts while this link cannot tell. */
  private boolean reportedDown;

  private boolean closed;
  private ByteBuf frame;
  private int frameBytes = FRAME_FIRST;

  /** The inline limit that the node knows for this connection. */
  private int inlineLimit = LongReply.InlineLimit.NONE;

  NodeLink(
      int node,
      PeerTarget target,
      PeerNetwork network,
      ByteBufAllocator allocator,
      Scheduler loop,
      Hello self,
      ClusterClient clusterClient) {
    this.node = node;
    this.clusterClient = clusterClient;
    this.allocator = allocator;
    this.target = target;
    this.peer = new OnDemandLink(network, loop, target, self, this, IDLE_NANOS);
  }

  int node() {
    return node;
  }

  /**
   * Whether the other end is the node itself. Before the first map it may be another one, since any
   * node can send the map.
   */
  boolean isRight() {
    return !peer.isUp() || found == node;
  }

  boolean leadsToOtherCluster() {
    return target.leadsToOtherCluster();
  }

  boolean isUp() {
    return peer.isUp();
  }

  /** See {@link OnDemandLink#keep}. */
  void keep(boolean standing) {
    peer.keep(standing);
  }

  /** See {@link OnDemandLink#use}. */
  void use() {
    peer.use();
  }

  void reportedDown(boolean down) {
    reportedDown = down;
  }

  /** Whether the node is connected or, while the link is not open, is not known to be down. */
  boolean isReachable() {
    return peer.isOpen() && !peer.isOpening() ? peer.isUp() : !reportedDown;
  }

  /** Whether the node has sent the leaders of its groups, and will send each change. */
  boolean reportsLeaders() {
    return reportsLeaders && peer.isUp();
  }

  /** Opens the link, and returns whether a request sent now is likely to arrive. */
  private boolean takesRequest() {
    peer.use();
    return isReachable() && peer.isWritable();
  }

  /** Which connection to the node is up, counted from 1; 0: none is. */
  int connection() {
    return peer.isUp() ? connections : 0;
  }

  NodeSender.Sent add(
      int group, long requestId, long epoch, long session, long seq, long acked, Batch batch) {
    NodeSender.Sent room = makeRoom(batch.length());
    if (room == NodeSender.Sent.YES) {
      int count = batch.count();
      ClientBatch.write(
          frame,
          group,
          requestId,
          epoch,
          session,
          seq,
          acked,
          count,
          batch.bytes(),
          batch.length());
    }
    return room;
  }

  /** Returns false when the node cannot be reached now. */
  boolean add(int group, long requestId, long epoch, ReserveRequest request) {
    if (makeRoom(request.length()) != NodeSender.Sent.YES) {
      return false;
    }
    long terms = ClientBatch.RESERVE;
    ClientBatch.write(
        frame, group, requestId, epoch, terms, 0, 0, 0, request.array(), request.length());
    return true;
  }

  /** The node's number of lanes; 0 unless it takes joint rounds. */
  int lanes() {
    return lanes;
  }

  /** Whether so many bytes can be added to the frame of this tick, without ending it. */
  boolean takes(int bytes) {
    return peer.isUp()
        && peer.isWritable()
        && (frame == null || frame.readableBytes() + bytes <= FRAME_FULL);
  }

  /** Adds the header of a {@link ClientBatch#JOINT} round, if it {@link #takes} the round. */
  void beginJointRound(int group, long requestId, long after, int reservations, int batches) {
    byte[] counts =
        ByteBuffer.allocate(2 * Integer.BYTES).putInt(reservations).putInt(batches).array();
    makeRoom(counts.length);
    ClientBatch.write(
        frame, group, requestId, 0, ClientBatch.JOINT, 0, after, 0, counts, counts.length);
  }

  private NodeSender.Sent makeRoom(int length) {
    peer.use();
    if (!peer.isUp()) {
      return peer.isOpening() ? NodeSender.Sent.FULL : NodeSender.Sent.DOWN;
    }
    if (!peer.isWritable()) {
      return NodeSender.Sent.FULL;
    }
    if (frame != null && frame.readableBytes() + length > FRAME_FULL) {
      flush();
    }
    if (frame == null) {
      int room = Math.max(frameBytes, ClientBatch.HEADER + length);
      frame = Frame.begin(allocator, Frame.CLIENT, room);
      clusterClient.nodes().hasFrame(this);
    }
    return NodeSender.Sent.YES;
  }

  void flush() {
    if (frame != null) {
      limitInline();
      ByteBuf full = frame;
      frame = null;
      frameBytes = Math.max(FRAME_FIRST, Math.min(full.readableBytes() * 2, 256 << 10));
      peer.send(Frame.finish(full));
    }
  }

  /** Tells the node the router's inline limit, if that has changed. */
  void limitInline() {
    int limit = clusterClient.transfers().inlineLimit();
    if (limit != inlineLimit && peer.isUp()) {
      inlineLimit = limit;
      peer.sendIfUp(Frame.of(allocator, Frame.INLINE_LIMIT, new LongReply.InlineLimit(limit)));
    }
  }

  /** Asks for a piece of a long reply. If that is lost, so is the connection. */
  void fetch(int group, long id, int offset, int count) {
    if (peer.isUp()) {
      ByteBuf asked = Frame.begin(allocator, Frame.REPLY_FETCH, LongReply.Fetch.BYTES);
      peer.send(Frame.finish(new LongReply.Fetch(group, id, offset, count).write(asked)));
    }
  }

  /** It does not count as a use, or the regular request would keep idle links open. */
  void askForMap() {
    if (peer.isUp()) {
      RouteTable known = clusterClient.table();
      MapRequest request = known == null ? MapRequest.WHOLE : MapRequest.ofRouter(known.map());
      peer.sendIfUp(Frame.of(allocator, Frame.MAP_REQUEST, request));
    }
  }

  /** Like {@link #askForMap}, it does not keep an idle link open. */
  void report(RouterVitals vitals) {
    if (peer.isWritable()) {
      peer.sendIfUp(Frame.of(allocator, Frame.STATUS_REQUEST, new NodeStatus.Request(vitals)));
    }
  }

  /** Returns false when the node cannot be reached now. */
  boolean askForStatus(NodeStatus.Request request) {
    return takesRequest() && peer.send(Frame.of(allocator, Frame.STATUS_REQUEST, request));
  }

  /** Returns false when the node cannot be reached now. */
  boolean ask(AdminRequest request) {
    peer.use(); // it is not queued: a change that may have been sent cannot be repeated
    return peer.isUp()
        && peer.isWritable()
        && peer.send(Frame.of(allocator, Frame.CHANGE, request));
  }

  /** Returns false when the node cannot be reached now. */
  boolean ask(FaultRequest request) {
    peer.use();
    return isReachable() && peer.send(Frame.of(allocator, Frame.FAULT, request));
  }

  /** Returns false when the node cannot be reached now. */
  boolean ask(ArchiveRequest request) {
    return takesRequest() && peer.send(Frame.of(allocator, Frame.ARCHIVE_REQUEST, request));
  }

  /** Returns false when the node cannot be reached now. */
  boolean ask(BackupRequest request) {
    if (!takesRequest()) {
      return false;
    }
    byte[] body = MessageCodec.encode(request);
    ByteBuf asked = Frame.begin(allocator, Frame.BACKUP_REQUEST, Integer.BYTES + body.length);
    return peer.send(Frame.finish(asked.writeInt(request.group()).writeBytes(body)));
  }

  @Override
  public void onFrame(PeerChannel from, byte kind, ByteBuf body) {
    switch (kind) {
      case Frame.REPLY -> onReplies(body);
      case Frame.REPLY_PIECE -> clusterClient.transfers().onReplyPiece(node, body);
      case Frame.PAUSE -> onPause(Frame.message(PeerPauses.Pause.class, body));
      case Frame.LEADER_INFO -> {
        reportsLeaders = true;
        LeaderInfo.Groups groups = Frame.message(LeaderInfo.Groups.class, body);
        lanes = groups.lanes();
        groups.all().forEach(clusterClient::onLeaderInfo);
      }
      case Frame.NODES_DOWN -> clusterClient.nodes().onDown(Frame.message(NodesDown.class, body));
      case Frame.MAP, Frame.MAP_PATCH -> onMap(kind, body);
      default -> clusterClient.admin().onFrame(node, kind, body);
    }
  }

  private void onPause(PeerPauses.Pause pause) {
    clusterClient.transfers().onPause(node, pause);
    if (pause.waitsForDisk() || pause.waitsForMemory()) {
      clusterClient.admin().onWait(node, pause);
    }
  }

  private void onMap(byte kind, ByteBuf body) {
    ClusterMap known = clusterClient.table() == null ? null : clusterClient.table().map();
    byte[] bytes = new byte[body.readableBytes()];
    body.readBytes(bytes);
    ClusterMap next =
        kind == Frame.MAP ? NewestMap.whole(known, bytes) : NewestMap.patched(known, bytes);
    if (next == null) {
      askForMap();
    } else if (next != known) {
      clusterClient.follow(next);
    }
  }

  private void onReplies(ByteBuf body) {
    clusterClient.onReplyFrame();
    while (answer.next(body)) {
      int length = answer.length();
      byte[] array = clusterClient.replyArena().take(length);
      int offset = clusterClient.replyArena().offset();
      body.readBytes(array, offset, length);
      clusterClient.onReply(node, answer, array, offset, length);
    }
  }

  @Override
  public void onUp(PeerChannel up) {

    channel = up;
    found = up.hello().id();
    connections++;
    inlineLimit = LongReply.InlineLimit.NONE;
    clusterClient.onNodeUp(this);
  }

  @Override
  public void onDown(PeerChannel down) {
    if (frame != null) {
      frame.release();
      frame = null;
    }
    reportsLeaders = false;
    lanes = 0;
    if (peer.isOpen() || closed) { // else it was idle, and the node has not failed
      clusterClient.onNodeDown(this);
    }
  }

  /** Closes the connection, which is then made anew. */
  void reconnect() {
    if (peer.isUp()) {
      channel.close();
    }
  }

  void close() {
    closed = true;
    if (frame != null) {
      frame.release();
      frame = null;
    }
    peer.close();
  }
}
