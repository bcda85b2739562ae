package io.pontoon.node.lane;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.ReplyBatch;
import io.pontoon.node.lane.wire.RaftWire;
import io.pontoon.node.lane.wire.ReplyOutbox;
import io.pontoon.node.raft.Entry;
import io.pontoon.node.raft.Message;
import io.pontoon.node.server.HandTurnedNode;
import io.pontoon.node.server.HandTurnedNode.Connection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Frames on their way to the lanes of a node with two: one owns the even groups, one the odd. */
class LaneFramesTest {
  private static final int EVEN = 0;
  private static final int ODD = 1;

  private final HandTurnedNode node = new HandTurnedNode(2, 4);

  LaneFramesTest() throws IOException {}

  /** An empty batch, the first of a session of its own. */
  private static void batch(ByteBuf body, int group, long requestId) {
    ClientBatch.write(body, group, requestId, 1, requestId, 1, 1 << 20, 0, new byte[0], 0);
  }

  /** The requests that each frame of replies answers. */
  private static List<List<Long>> replies(Connection router) {
    List<List<Long>> frames = new ArrayList<>();
    ReplyBatch reply = new ReplyBatch();
    for (ByteBuf body : router.taken(Frame.REPLY)) {
      List<Long> requests = new ArrayList<>();
      while (reply.next(body)) {
        assertEquals(ReplyBatch.Status.OK, reply.status());
        requests.add(reply.requestId());
        body.skipBytes(reply.length());
      }
      frames.add(requests);
    }
    return frames;
  }

  @Test
  void eachLaneGetsTheBatchesOfItsGroupsAndRepliesInOneFrame() {
    Connection router = node.router(EVEN);
    router.taken(Frame.REPLY);
    for (int frame = 0; frame < 3; frame++) {
      ByteBuf body = Unpooled.buffer();
      for (int group = 1; group <= 4; group++) {
        batch(body, group, frame * 10 + group);
      }
      router.arrives(Frame.CLIENT, body);
    }
    node.pass(5);
    assertEquals(
        List.of(List.of(2L, 12L, 22L, 4L, 14L, 24L), List.of(1L, 11L, 21L, 3L, 13L, 23L)),
        replies(router),
        "one frame of each lane, however many the commands came in");
  }

  @Test
  void aMessageForOneLaneIsNoWorkForTheOther() {
    Connection leader = node.peer(EVEN);
    Entry entry = new Entry(1, 1, Entry.Kind.COMMANDS, new byte[100]);
    Message append = new Message.Append(2, 9, 1, 0, 0, List.of(entry), 0, 1);
    ByteBuf body = Unpooled.buffer();
    RaftWire.write(body, 2, append);
    RaftWire.write(body, 4, append);
    leader.arrives(Frame.RAFT, body.copy());
    assertEquals(0, node.lane(ODD).inboxSize());
    RaftWire.write(body, 3, append);
    RaftWire.write(body, 1, append);
    leader.arrives(Frame.RAFT, body);
    assertEquals(1, node.lane(ODD).inboxSize(), "messages in a row are handed over together");
  }

  @Test
  void aLaneThatClosesReleasesTheFramesInItsInbox() {
    ByteBuf own = Unpooled.buffer().writeInt(EVEN);
    ByteBuf arrived = Unpooled.buffer().writeInt(EVEN);
    Lane lane = node.lane(EVEN);
    lane.tell(new LaneMessage.FromSelf(Frame.REPLY, own));
    lane.tell(new LaneMessage.FrameArrived(node.router(ODD), null, Frame.REPLY, arrived));
    lane.close();
    assertEquals(0, own.refCnt());
    assertEquals(0, arrived.refCnt());
  }

  /** The memory of its replicas is freed, but its event loop still reads the connections. */
  @Test
  void aClosedLaneReadsNoKindOfFrame() {
    Lane lane = node.lane(EVEN);
    ReplyOutbox.Router router = lane.replies().router(node.router(EVEN));
    lane.close();

    for (int kind = Byte.MIN_VALUE; kind <= Byte.MAX_VALUE; kind++) {
      ByteBuf body = Unpooled.buffer().writeInt(2).writeZero(16);
      lane.frames().take((byte) kind, body, router);
      assertEquals(0, body.readerIndex(), "kind " + kind);
    }
  }

  /** Lanes close one after the other, and one that still runs may hand a frame over. */
  @Test
  void aClosedLaneReleasesTheFramesThatItIsGiven() {
    node.lane(ODD).close();
    ByteBuf body = ByteBufAllocator.DEFAULT.heapBuffer().writeLong(1);
    node.lane(ODD).tell(new LaneMessage.FromSelf(Frame.RAFT, body));
    node.settle();

    assertEquals(0, body.refCnt());
  }
}
