package io.pontoon.node.lane.pool;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.net.PeerHandler;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.protocol.FaultReply;
import io.pontoon.common.protocol.FaultRequest;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.protocol.LongReply;
import io.pontoon.common.protocol.NodeProgress;
import io.pontoon.common.protocol.NodeStatus;
import io.pontoon.common.topology.ClientPorts;
import io.pontoon.node.lane.Lane;
import io.pontoon.node.lane.LaneMessage;
import io.pontoon.node.lane.NodeHeartbeat;
import io.pontoon.node.lane.capacity.DiskSpace;
import io.pontoon.node.lane.capacity.GroupSizes;
import io.pontoon.node.lane.wire.CommitNotices;
import io.pontoon.node.lane.wire.LeaderBroadcast;
import io.pontoon.node.lane.wire.NodeMessageHandler;
import io.pontoon.node.lane.wire.RaftWire;
import io.pontoon.node.lane.wire.ReplyOutbox;
import io.pontoon.node.lane.wire.SnapshotChunk;
import java.util.Arrays;
import java.util.function.BiConsumer;

/**
 * One connection from a router or another node, read on the event loop of {@code own}. A frame may
 * hold parts for groups of several lanes: each lane is handed the parts for its own groups, neither
 * copied nor decoded before.
 */
final class LaneConnection implements PeerHandler {
  private final Lane own;
  private final Lane[] lanes;
  private final NodeHeartbeat heartbeat;
  private final LeaderBroadcast leaderBroadcast;
  private final NodeMessageHandler nodeMessageHandler;

  private final BiConsumer<PeerChannel, NodeStatus.Request> statuses;
  private final ClientBatch batch = new ClientBatch();

  /** Each lane's replies to this router; null for another node, which may not send commands. */
  private ReplyOutbox.Router[] replies;

  /** Whether the other end closes this connection because it is unused, which is no failure. */
  private boolean idle;

  /**
   * @param lanes all of the node's
   * @param statuses replies to requests for the node's status
   */
  LaneConnection(Lane own, Lane[] lanes, BiConsumer<PeerChannel, NodeStatus.Request> statuses) {
    this.own = own;
    this.lanes = lanes;
    this.heartbeat = own.parts().heartbeat();
    this.leaderBroadcast = own.parts().leaderBroadcast();
    this.nodeMessageHandler = own.parts().nodeMessageHandler();

    this.statuses = statuses;
  }

  @Override
  public void onUp(PeerChannel peer) {
    if (peer.hello().role() == Hello.Role.ROUTER) {
      replies = new ReplyOutbox.Router[lanes.length];
      Arrays.setAll(replies, lane -> lanes[lane].replies().router(peer));
      nodeMessageHandler.onUp(peer);
      leaderBroadcast.joined(peer);
    } else {
      nodeMessageHandler.onUp(peer);
    }
  }

  @Override
  public void onDown(PeerChannel peer) {
    if (replies != null) {
      leaderBroadcast.left(peer);
    } else if (!idle) {
      heartbeat.onBroken(Math.clamp(peer.hello().id(), 0, Integer.MAX_VALUE));
    }
    nodeMessageHandler.onDown(peer);
  }

  @Override
  public void onFrame(PeerChannel from, byte kind, ByteBuf body) {
    switch (kind) {
      case Frame.CLIENT, Frame.REPLY_FETCH, Frame.BACKUP_REQUEST -> toLanes(from, kind, body);
      case Frame.RAFT,
          Frame.COMMITS,
          Frame.RAFT_PIECE,
          Frame.SNAPSHOT_CHUNK,
          Frame.SNAPSHOT_REPLY,
          Frame.SLOT_PIECE,
          Frame.SLOT_REPLY,
          Frame.RULE_PIECE,
          Frame.RULE_REPLY,
          Frame.TRANSACTION -> {
        if (nodeMessageHandler.isListenedTo(from)) {
          toLanes(from, kind, body);
        }
      }
      case Frame.HEARTBEAT -> {
        if (nodeMessageHandler.isListenedTo(from)) {
          heartbeat.onFrame(Math.toIntExact(from.hello().id()), body);
        }
      }
      case Frame.PAUSE -> {
        if (nodeMessageHandler.isListenedTo(from)) {
          heartbeat.onPause(Math.toIntExact(from.hello().id()), body);
        }
      }
      case Frame.DISK_SPACE -> {
        if (nodeMessageHandler.isListenedTo(from)) {
          int state = Frame.message(DiskSpace.Told.class, body).state();
          own.logSpace().told(Math.toIntExact(from.hello().id()), (byte) state);
        }
      }
      case Frame.GROUP_SIZES -> {
        if (nodeMessageHandler.isListenedTo(from)) {
          own.parts().memory().sizes().receive(Frame.message(GroupSizes.Announcement.class, body));
        }
      }
      case Frame.ARCHIVE_REQUEST -> {
        for (int lane = 0; lane < lanes.length; lane++) {
          toLane(lane, from, kind, body.slice());
        }
      }
      case Frame.INLINE_LIMIT -> onInlineLimit(Frame.message(LongReply.InlineLimit.class, body));
      case Frame.PROGRESS -> onProgress(from, body);
      case Frame.FAULT -> { // with fault.command on, these do not get here
        long id = Frame.message(FaultRequest.class, body).id();
        from.send(Frame.of(from.alloc(), Frame.FAULT_REPLY, FaultReply.notAllowed(id)));
      }
      case Frame.IDLE -> idle = true;
      case Frame.JOIN -> {
        idle = true; // A node closes this connection when it has joined.
        nodeMessageHandler.onFrame(from, kind, body);
      }
      case Frame.STATUS_REQUEST ->
          statuses.accept(from, Frame.message(NodeStatus.Request.class, body));
      default -> nodeMessageHandler.onFrame(from, kind, body);
    }
  }

  private void onInlineLimit(LongReply.InlineLimit limit) {
    if (replies == null) {
      throw new IllegalArgumentException("only routers limit replies");
    }
    Arrays.stream(replies).forEach(outbox -> outbox.limitInline(limit.bytes()));
  }

  private void onProgress(PeerChannel from, ByteBuf body) {
    if (nodeMessageHandler.isListenedTo(from)) {
      NodeProgress progress = Frame.message(NodeProgress.class, body);
      own.parts()
          .progress()
          .told(Math.toIntExact(from.hello().id()), progress, own.monotonicNanos());
    }
  }

  /** Parts in a row for one lane are handed over together. */
  private void toLanes(PeerChannel from, byte kind, ByteBuf body) {
    while (body.isReadable()) {
      int start = body.readerIndex();
      int lane = laneOfNext(kind, body);
      do {
        skipNext(kind, body);
      } while (body.isReadable() && laneOfNext(kind, body) == lane);
      toLane(lane, from, kind, body.slice(start, body.readerIndex() - start));
    }
  }

  private void toLane(int lane, PeerChannel from, byte kind, ByteBuf part) {
    ReplyOutbox.Router outbox = replies == null ? null : replies[lane];
    if (lanes[lane] == own) {
      own.frames().take(kind, part, outbox);
    } else {
      passOn(lanes[lane], new LaneMessage.FrameArrived(from, outbox, kind, part.retain()));
    }
  }

  private int laneOfNext(byte kind, ByteBuf body) {
    return ClientPorts.lane(groupOfNext(kind, body), lanes.length);
  }

  /**
   * A part begins with the group that it is for, unless it is a message that is read as a whole.
   */
  private static int groupOfNext(byte kind, ByteBuf body) {
    if (kind == Frame.SNAPSHOT_REPLY) {
      return Frame.message(SnapshotChunk.Reply.class, body.duplicate()).id().group();
    }
    if (body.readableBytes() < 4) {
      throw new IllegalArgumentException("damaged frame: " + body.readableBytes() + " bytes left");
    }
    return body.getInt(body.readerIndex());
  }

  private void skipNext(byte kind, ByteBuf body) {
    switch (kind) {
      case Frame.CLIENT -> {
        batch.next(body);
        body.skipBytes(batch.length());
      }
      case Frame.RAFT -> RaftWire.skip(body);
      case Frame.COMMITS -> body.skipBytes(Math.min(CommitNotices.BYTES, body.readableBytes()));
      default -> body.skipBytes(body.readableBytes());
    }
  }

  /**
   * A full inbox drops the frame: the router sends it again after its timeout, and Raft repeats its
   * messages anyway.
   */
  private void passOn(Lane lane, LaneMessage.FrameArrived frame) {
    if (!lane.offer(frame)) {
      frame.body().release();
      own.dropped();
    }
  }
}
