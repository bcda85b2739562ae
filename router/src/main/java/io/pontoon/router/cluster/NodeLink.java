package io.pontoon.router.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.net.PeerHandler;
import io.pontoon.common.net.PeerLink;
import io.pontoon.common.net.PeerNetwork;
import io.pontoon.common.net.PeerPauses;
import io.pontoon.common.net.PeerTarget;
import io.pontoon.common.protocol.AdminReply;
import io.pontoon.common.protocol.AdminRequest;
import io.pontoon.common.protocol.BackupReply;
import io.pontoon.common.protocol.BackupRequest;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.protocol.FaultReply;
import io.pontoon.common.protocol.FaultRequest;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.protocol.LeaderInfo;
import io.pontoon.common.protocol.LongReply;
import io.pontoon.common.protocol.NodeStatus;
import io.pontoon.common.protocol.ReplyBatch;
import io.pontoon.common.protocol.ReserveRequest;
import io.pontoon.common.topology.ClusterMap;

/** One loop's connection to one node. All requests of a tick are sent in one frame. */
final class NodeLink implements PeerHandler {
  private static final int FRAME_FIRST = 4 << 10;
  private static final int FRAME_FULL = 16 << 20;

  private final int node;
  private final ClusterClient clusterClient;
  private final ByteBufAllocator allocator;
  private final PeerLink peer;
  private final ReplyBatch answer = new ReplyBatch();
  private long found;
  private int connections;
  private ByteBuf frame;
  private int frameBytes = FRAME_FIRST;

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
    this.peer = network.connect(loop, target, self, this);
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

  boolean isUp() {
    return peer.isUp();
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

  private NodeSender.Sent makeRoom(int length) {
    if (!peer.isUp()) {
      return NodeSender.Sent.DOWN;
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
      ByteBuf full = frame;
      frame = null;
      frameBytes = Math.max(FRAME_FIRST, Math.min(full.readableBytes() * 2, 256 << 10));
      peer.send(Frame.finish(full));
    }
  }

  /** Asks for a piece of a long reply. If that is lost, so is the connection. */
  void fetch(int group, long id, int offset, int count) {
    if (peer.isUp()) {
      ByteBuf asked = Frame.begin(allocator, Frame.REPLY_FETCH, LongReply.Fetch.BYTES);
      peer.send(Frame.finish(new LongReply.Fetch(group, id, offset, count).write(asked)));
    }
  }

  void askForMap() {
    if (peer.isUp()) {
      peer.send(Frame.finish(Frame.begin(allocator, Frame.MAP_REQUEST, 0)));
    }
  }

  /** Returns false when the node cannot be reached now. */
  boolean askForStatus(NodeStatus.Request request) {
    return peer.isUp()
        && peer.isWritable()
        && peer.send(Frame.of(allocator, Frame.STATUS_REQUEST, request));
  }

  /** Returns false when the node cannot be reached now. */
  boolean ask(AdminRequest request) {
    return peer.isUp()
        && peer.isWritable()
        && peer.send(Frame.of(allocator, Frame.CHANGE, request));
  }

  /** Returns false when the node cannot be reached now. */
  boolean ask(FaultRequest request) {
    return peer.isUp() && peer.send(Frame.of(allocator, Frame.FAULT, request));
  }

  /** Returns false when the node cannot be reached now. */
  boolean ask(BackupRequest request) {
    if (!peer.isUp() || !peer.isWritable()) {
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
      case Frame.REPLY_PIECE -> clusterClient.onReplyPiece(node, body);
      case Frame.PAUSE -> clusterClient.onPause(node, Frame.message(PeerPauses.Pause.class, body));
      case Frame.LEADER_INFO ->
          Frame.message(LeaderInfo.Groups.class, body).all().forEach(clusterClient::onLeaderInfo);
      case Frame.MAP, Frame.MAP_PATCH -> onMap(kind, body);
      case Frame.STATUS -> clusterClient.onStatus(node, Frame.message(NodeStatus.Part.class, body));
      case Frame.CHANGE_REPLY ->
          clusterClient.onChangeReply(node, Frame.message(AdminReply.class, body));
      case Frame.FAULT_REPLY ->
          clusterClient.onFaultReply(node, Frame.message(FaultReply.class, body));
      case Frame.BACKUP_REPLY ->
          clusterClient.onBackupReply(node, Frame.message(BackupReply.class, body));
      default ->
          throw new IllegalArgumentException("a frame of kind " + kind + " is not for routers");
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
    found = up.hello().id();
    connections++;
    clusterClient.onNodeUp(this);
  }

  @Override
  public void onDown(PeerChannel down) {
    if (frame != null) {
      frame.release();
      frame = null;
    }
    clusterClient.onNodeDown(this);
  }

  void close() {
    if (frame != null) {
      frame.release();
      frame = null;
    }
    peer.close();
  }
}
