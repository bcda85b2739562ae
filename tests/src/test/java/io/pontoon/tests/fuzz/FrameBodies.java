package io.pontoon.tests.fuzz;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.membership.GossipFrame;
import io.pontoon.common.message.Notice;
import io.pontoon.common.message.NoticeBatch;
import io.pontoon.common.net.PeerPauses;
import io.pontoon.common.protocol.AdminReply;
import io.pontoon.common.protocol.AdminRequest;
import io.pontoon.common.protocol.BackupReply;
import io.pontoon.common.protocol.BackupRequest;
import io.pontoon.common.protocol.BatchTimes;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.protocol.FaultReply;
import io.pontoon.common.protocol.FaultRequest;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Greeting;
import io.pontoon.common.protocol.JoinRequest;
import io.pontoon.common.protocol.LeaderInfo;
import io.pontoon.common.protocol.LongReply;
import io.pontoon.common.protocol.MapRequest;
import io.pontoon.common.protocol.NodeProgress;
import io.pontoon.common.protocol.NodeStatus;
import io.pontoon.common.protocol.NodesDown;
import io.pontoon.common.protocol.Probe;
import io.pontoon.common.protocol.ReplyBatch;
import io.pontoon.common.protocol.archive.ArchiveReply;
import io.pontoon.common.protocol.archive.ArchiveRequest;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.MapPatch;
import io.pontoon.node.command.ScriptEffects;
import io.pontoon.node.lane.capacity.GroupSizes;
import io.pontoon.node.lane.replicas.ConfigReached;
import io.pontoon.node.lane.wire.RaftWire;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.migration.RuleReply;
import io.pontoon.node.migration.RuleStep;
import io.pontoon.node.migration.SlotChange;
import io.pontoon.node.migration.SlotReply;
import io.pontoon.node.placement.LoadReport;
import io.pontoon.node.transaction.Inquiry;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * For each kind of frame, the decoders that its receiver calls. Each throws {@link
 * IllegalArgumentException} for a damaged body, upon which the link is closed. Those that are
 * private to their packages are found by name.
 */
final class FrameBodies {
  private static final String LANE = "io.pontoon.node.lane.";
  private static final String IDENTITY = "io.pontoon.node.server.IdentityMessages$";

  private FrameBodies() {}

  static Map<Byte, Consumer<ByteBuf>> decoders() {
    Map<Byte, Consumer<ByteBuf>> all = new TreeMap<>();
    all.put(Frame.HELLO, message(Greeting.class));
    all.put(Frame.PROOF, body -> {});
    all.put(Frame.CLIENT, FrameBodies::commands);
    all.put(Frame.REPLY, FrameBodies::replies);
    all.put(Frame.RAFT, FrameBodies::raft);
    all.put(Frame.LEADER_INFO, message(LeaderInfo.Groups.class));
    all.put(Frame.MAP_REQUEST, MapRequest::read);
    all.put(Frame.COMMITS, method(named(LANE + "wire.CommitNotices"), "read"));
    all.put(Frame.PROBE, message(Probe.class));
    all.put(Frame.IDLE, body -> {});
    all.put(Frame.NODES_DOWN, message(NodesDown.class));
    all.put(Frame.MAP, message(ClusterMap.class));
    all.put(Frame.SNAPSHOT_CHUNK, method(named(LANE + "wire.SnapshotChunk"), "read"));
    all.put(Frame.SNAPSHOT_REPLY, message(named(LANE + "wire.SnapshotChunk$Reply")));
    all.put(Frame.ANNOUNCE, message(named(IDENTITY + "Announce")));
    all.put(Frame.NOTED, message(named(IDENTITY + "Noted")));
    all.put(Frame.REJOIN, message(named(IDENTITY + "Rejoin")));
    all.put(Frame.CONFIG_REACHED, message(ConfigReached.class));
    all.put(Frame.STATUS_REQUEST, message(NodeStatus.Request.class));
    all.put(Frame.STATUS, message(NodeStatus.Part.class));
    all.put(Frame.HEARTBEAT, message(named(LANE + "NodeHeartbeat$Message")));
    all.put(Frame.GOSSIP, method(GossipFrame.class, "read"));
    all.put(Frame.CHANGE, message(AdminRequest.class));
    all.put(Frame.CHANGE_REPLY, message(AdminReply.class));
    all.put(Frame.SLOT_PIECE, behind(8, FrameBodies::slotChange));
    all.put(Frame.SLOT_REPLY, behind(8, message(SlotReply.class)));
    all.put(Frame.SLOT_ARRIVED, message(named(LANE + "SlotMessages$Arrived")));
    all.put(Frame.JOIN, message(JoinRequest.class));
    all.put(Frame.JOIN_REFUSED, message(named(IDENTITY + "JoinRefused")));
    all.put(Frame.MAP_PATCH, message(MapPatch.class));
    all.put(Frame.NODE_MOVED, message(MapChange.Relocated.class));
    all.put(Frame.DISK_SPACE, message(named(LANE + "capacity.DiskSpace$Told")));
    all.put(Frame.RAFT_PIECE, method(RaftWire.class, "readPiece"));
    all.put(Frame.STOPPING, body -> {});
    all.put(Frame.REFILL, message(named("io.pontoon.node.server.directory.Refill$Request")));
    all.put(Frame.REFILL_REPLY, message(named("io.pontoon.node.server.directory.Refill$Reply")));
    all.put(Frame.TRANSACTION, behind(8, message(Inquiry.class)));
    all.put(Frame.RULE_PIECE, behind(8, message(RuleStep.Piece.class)));
    all.put(Frame.RULE_REPLY, behind(8, message(RuleReply.class)));
    all.put(Frame.RULE_REPORT, message(MapChange.RulesReported.class));
    all.put(Frame.BACKUP_REQUEST, behind(4, message(BackupRequest.class)));
    all.put(Frame.BACKUP_REPLY, message(BackupReply.class));
    all.put(Frame.ARCHIVE_REQUEST, message(ArchiveRequest.class));
    all.put(Frame.ARCHIVE_REPLY, message(ArchiveReply.class));
    all.put(Frame.FAULT, message(FaultRequest.class));
    all.put(Frame.FAULT_REPLY, message(FaultReply.class));
    all.put(Frame.REPLY_FETCH, LongReply.Fetch::read);
    all.put(Frame.REPLY_PIECE, LongReply.Piece::read);
    all.put(Frame.PAUSE, message(PeerPauses.Pause.class));
    all.put(Frame.INLINE_LIMIT, message(LongReply.InlineLimit.class));
    all.put(Frame.LOAD_REQUEST, body -> {});
    all.put(Frame.LOAD_REPORT, message(LoadReport.class));
    all.put(Frame.PROGRESS, message(NodeProgress.class));
    all.put(Frame.GROUP_SIZES, message(GroupSizes.Announcement.class));
    return all;
  }

  private static void commands(ByteBuf body) {
    ClientBatch batch = new ClientBatch();
    Args args = new Args();
    while (batch.next(body)) {
      if (batch.seq() == 0) {
        batch.terms();
      }
      byte[] commands = ByteBufUtil.getBytes(body.readSlice(batch.length()));
      for (int i = 0, at = 0; i < batch.count(); i++) {
        at = CommandCodec.readArgs(commands, at, commands.length, args);
      }
    }
  }

  private static void replies(ByteBuf body) {
    ReplyBatch batch = new ReplyBatch();
    while (batch.next(body)) {
      byte[] replies = ByteBufUtil.getBytes(body.readSlice(batch.length()));
      ByteReader reader = new ByteReader(replies, 0, replies.length);
      if (batch.requestId() == ReplyBatch.NOTICES) {
        NoticeBatch.read(reader).notices().forEach(Notice::decode);
      } else {
        BatchTimes times = new BatchTimes(replies, 0, replies.length, batch.count());
        for (int i = 0; i < batch.count(); i++) {
          times.next();
        }
      }
    }
  }

  private static void raft(ByteBuf body) {
    while (body.isReadable()) {
      RaftWire.group(body);
      if (RaftWire.isEffects(body)) {
        ScriptEffects.check(RaftWire.readEffects(body).bytes());
      } else if (RaftWire.isUsedKeys(body)) {
        RaftWire.readUsedKeys(body);
      } else {
        RaftWire.read(body);
      }
    }
  }

  private static void slotChange(ByteBuf body) {
    SlotChange.decode(ByteBufUtil.getBytes(body), 0, body.readableBytes());
  }

  /** For a body that begins with so many bytes that say whom it is for. */
  private static Consumer<ByteBuf> behind(int bytes, Consumer<ByteBuf> rest) {
    return body -> rest.accept(body.skipBytes(Math.min(bytes, body.readableBytes())));
  }

  private static Consumer<ByteBuf> message(Class<?> type) {
    return body -> Frame.message(type.asSubclass(Record.class), body);
  }

  private static Class<?> named(String name) {
    try {
      return Class.forName(name);
    } catch (ClassNotFoundException renamed) {
      throw new AssertionError(renamed);
    }
  }

  private static Consumer<ByteBuf> method(Class<?> type, String name) {
    try {
      Method method = type.getDeclaredMethod(name, ByteBuf.class);
      method.setAccessible(true);
      return body -> invoke(method, body);
    } catch (NoSuchMethodException renamed) {
      throw new AssertionError(renamed);
    }
  }

  private static void invoke(Method method, ByteBuf body) {
    try {
      method.invoke(null, body);
    } catch (InvocationTargetException | IllegalAccessException thrown) {
      throw thrown.getCause() instanceof RuntimeException own
          ? own
          : new IllegalStateException(thrown);
    }
  }
}
