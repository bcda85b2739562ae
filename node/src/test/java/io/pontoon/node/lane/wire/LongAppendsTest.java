package io.pontoon.node.lane.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.net.PeerHandler;
import io.pontoon.common.net.PeerLink;
import io.pontoon.common.net.PeerNetwork;
import io.pontoon.common.net.PeerTarget;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.topology.Bootstrap;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.Neighbors;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.node.lane.PeerOutbox;
import io.pontoon.node.raft.Entry;
import io.pontoon.node.raft.Message;
import io.pontoon.node.raft.Message.Append;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** A long entry on its way to a follower, and what is said meanwhile. */
class LongAppendsTest {
  private static final int MESSAGE_BYTES = 1000;

  private final Link link = new Link();
  private final PeerOutbox outbox = outbox();
  private final List<Message> arrived = new ArrayList<>();
  private ArrivingAppend arriving;
  private int pieces;

  private static final class Link implements PeerLink {
    final List<ByteBuf> frames = new ArrayList<>();
    boolean up = true;

    @Override
    public boolean isUp() {
      return up;
    }

    @Override
    public boolean isWritable() {
      return up;
    }

    @Override
    public boolean send(ByteBuf frame) {
      frames.add(frame);
      return true;
    }

    @Override
    public long waitingBytes() {
      return 0;
    }

    @Override
    public void close() {}
  }

  private PeerOutbox outbox() {
    PeerNetwork network =
        new PeerNetwork() {
          @Override
          public PeerLink connect(
              Scheduler loop, PeerTarget target, Hello self, PeerHandler handler) {
            return link;
          }

          @Override
          public Listener listen(
              InetSocketAddress address, Hello self, Function<Scheduler, PeerHandler> handlers) {
            throw new UnsupportedOperationException();
          }
        };
    Hello self = new Hello(Hello.Role.NODE, 1, "test", 1);
    PeerLinks links = new PeerLinks(network, node -> null, null, self, null, MESSAGE_BYTES);
    List<NodeInfo> nodes = List.of(new NodeInfo(1, "a", 1, ""), new NodeInfo(2, "b", 2, ""));
    ClusterMap map = Bootstrap.map("test", nodes, 1, 2, 8);
    links.follow(map, Neighbors.all(map));
    return new PeerOutbox(
        UnpooledByteBufAllocator.DEFAULT,
        links,
        new Metrics(MetricName.Of.NODE, "1").counter(MetricName.GOSSIP_DROPPED));
  }

  private static Entry entry(long index, int bytes) {
    byte[] payload = new byte[bytes];
    new Random(index).nextBytes(payload);
    return new Entry(3, index, Entry.Kind.COMMANDS, payload);
  }

  private static Append append(long previous, long round, Entry... entries) {
    return new Append(1, 2, 3, previous, 3, List.of(entries), previous, round);
  }

  /** What has been sent arrives, in order. */
  private void deliver() {
    for (ByteBuf frame : link.frames) {
      byte kind = frame.getByte(Frame.HEADER - 1);
      frame.skipBytes(Frame.HEADER);
      if (kind == Frame.RAFT_PIECE) {
        pieces++;
        arriving = ArrivingAppend.take(arriving, frame);
        if (arriving != null && arriving.whole() != null) {
          arrived.add(arriving.whole());
          arriving = null;
        }
      }
      while (kind == Frame.RAFT && frame.isReadable()) {
        arrived.add(RaftWire.read(frame));
      }
      frame.release();
    }
    link.frames.clear();
  }

  private static void assertSame(Append sent, Message message) {
    Append got = (Append) message;
    assertEquals(sent.toString(), got.toString());
    for (int i = 0; i < sent.entries().size(); i++) {
      assertEquals(
          Unpooled.wrappedBuffer(sent.entries().get(i).payload()),
          Unpooled.wrappedBuffer(got.entries().get(i).payload()));
    }
  }

  @Test
  void heartbeatsAndOtherGroupsPassBetweenThePieces() {
    Append large = append(5, 1, entry(6, 20 * MESSAGE_BYTES));
    outbox.add(2, 7, large);
    outbox.flush();
    Append behind = append(6, 1, entry(7, 10));
    Append other = append(9, 1, entry(10, 10));
    outbox.add(2, 7, behind);
    outbox.add(2, 7, append(7, 2));
    outbox.add(2, 8, other);
    outbox.flush();
    deliver();
    assertEquals(2, arrived.size(), "while the large one is still on its way");
    assertEquals(
        new Append(1, 2, 3, 0, 0, List.of(), 0, 2),
        arrived.get(0),
        "a heartbeat that spoke of entries still here would be refused");
    assertSame(other, arrived.get(1));

    for (int turn = 0; turn < 30; turn++) {
      outbox.flush();
    }
    deliver();
    assertTrue(pieces > 20, pieces + " pieces");
    assertEquals(4, arrived.size());
    assertSame(large, arrived.get(2));
    assertSame(behind, arrived.get(3));

    outbox.add(2, 7, append(7, 3));
    outbox.flush();
    deliver();
    assertEquals(append(7, 3), arrived.get(4), "nothing is before it any more");
  }

  @Test
  void whatWaitsForAConnectionThatBreaksIsForgotten() {
    outbox.add(2, 7, append(5, 1, entry(6, 20 * MESSAGE_BYTES)));
    outbox.flush();
    link.up = false;
    outbox.flush();
    link.up = true;
    outbox.add(2, 7, append(6, 2));
    outbox.flush();
    deliver();
    assertEquals(
        List.of(append(6, 2)), arrived, "the follower refuses it, and so all is sent anew");
  }

  @Test
  void piecesMayComeTwiceAndAreIgnoredWithoutTheirBeginning() {
    Append large = append(5, 1, entry(6, 1000));
    ArrivingAppend taken = take(null, large, 500, 500);
    assertNull(taken);
    taken = take(null, large, 0, 500);
    taken = take(taken, large, 0, 500);
    taken = take(taken, large, 600, 400);
    assertNull(taken.whole());
    taken = take(taken, large, 500, 500);
    assertSame(large, taken.whole());
    ByteBuf damaged = Unpooled.buffer();
    RaftWire.writePiece(damaged, 1, large, 500, 500);
    damaged.writeByte(1);
    assertThrows(IllegalArgumentException.class, () -> ArrivingAppend.take(null, damaged));
  }

  private static ArrivingAppend take(ArrivingAppend known, Append message, int at, int bytes) {
    ByteBuf piece = Unpooled.buffer();
    RaftWire.writePiece(piece, 1, message, at, bytes);
    return ArrivingAppend.take(known, piece);
  }
}
