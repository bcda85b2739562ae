package io.pontoon.common.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class OnDemandLinkTest {
  private static final long SECOND = 1_000_000_000;
  private static final long IDLE = 10 * SECOND;
  private static final Hello SELF = new Hello(Hello.Role.NODE, 1, "test");

  private record Timer(long at, Runnable work) {}

  private final List<Timer> timers = new ArrayList<>();
  private final List<Connection> connections = new ArrayList<>();
  private long now;

  private final Scheduler loop =
      new Scheduler() {
        @Override
        public void execute(Runnable work) {
          schedule(work, 0);
        }

        @Override
        public void schedule(Runnable work, long delayNanos) {
          timers.add(new Timer(now + delayNanos, work));
        }
      };

  private final PeerNetwork network =
      new PeerNetwork() {
        @Override
        public PeerLink connect(Scheduler on, PeerTarget to, Hello self, PeerHandler handler) {
          connections.add(new Connection(handler));
          return connections.getLast();
        }

        @Override
        public Listener listen(
            InetSocketAddress address, Hello self, Function<Scheduler, PeerHandler> handlers) {
          throw new AssertionError();
        }
      };

  private final OnDemandLink link =
      new OnDemandLink(
          network,
          loop,
          PeerTarget.anybodyAt(InetSocketAddress.createUnresolved("b", 2)),
          SELF,
          (_, _, _) -> {},
          IDLE);

  /** Records the kinds of the frames that it is sent. */
  private static final class Connection implements PeerLink {
    final List<Byte> kinds = new ArrayList<>();
    final PeerHandler handler;
    boolean up;
    boolean closed;

    Connection(PeerHandler handler) {
      this.handler = handler;
    }

    void comeUp() {
      up = true;
      handler.onUp(
          new PeerChannel() {
            @Override
            public Hello hello() {
              return SELF;
            }

            @Override
            public boolean isWritable() {
              return true;
            }

            @Override
            public boolean isOpen() {
              return true;
            }

            @Override
            public void send(ByteBuf frame) {
              Connection.this.send(frame);
            }

            @Override
            public ByteBufAllocator alloc() {
              return UnpooledByteBufAllocator.DEFAULT;
            }

            @Override
            public void close() {}
          });
    }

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
      if (up) {
        kinds.add(frame.getByte(Frame.HEADER - 1));
      }
      frame.release();
      return up;
    }

    @Override
    public long waitingBytes() {
      return 0;
    }

    @Override
    public void close() {
      closed = true;
    }
  }

  private void passSeconds(int seconds) {
    for (int i = 0; i < seconds; i++) {
      now += SECOND;
      List<Timer> due = timers.stream().filter(timer -> timer.at <= now).toList();
      timers.removeAll(due);
      due.forEach(timer -> timer.work.run());
    }
  }

  private static ByteBuf frame(byte kind, int bytes) {
    return Frame.finish(
        Frame.begin(UnpooledByteBufAllocator.DEFAULT, kind, bytes).writeZero(bytes));
  }

  @Test
  void framesWaitInOrderWhileItOpens() {
    assertEquals(List.of(), connections);
    assertTrue(link.send(frame(Frame.RAFT, 1)));
    assertTrue(link.send(frame(Frame.PAUSE, 1)));
    connections.getFirst().comeUp();
    link.send(frame(Frame.STATUS, 1));
    assertEquals(List.of(Frame.RAFT, Frame.PAUSE, Frame.STATUS), connections.getFirst().kinds);
  }

  @Test
  void whatWaitsIsBoundedInBytesAndInTime() {
    assertTrue(link.send(frame(Frame.RAFT, 1 << 20)));
    assertFalse(link.send(frame(Frame.RAFT, 1)));
    passSeconds(1);
    assertEquals(0, link.waitingBytes());
    assertFalse(link.send(frame(Frame.RAFT, 1)));
    connections.getFirst().comeUp();
    assertEquals(List.of(), connections.getFirst().kinds);
  }

  @Test
  void itSaysThatItIsIdleBeforeItClosesAndOpensAgainLater() {
    link.use();
    connections.getFirst().comeUp();
    for (int i = 0; i < 5; i++) {
      passSeconds(9);
      link.use();
    }
    assertFalse(connections.getFirst().closed);
    passSeconds(20);
    assertTrue(connections.getFirst().closed);
    assertEquals(List.of(Frame.IDLE), connections.getFirst().kinds);
    assertEquals(List.of(), timers);
    link.use();
    assertEquals(2, connections.size());
  }

  @Test
  void aStandingLinkStaysUntilItIsNoLongerKept() {
    link.keep(true);
    assertFalse(link.send(frame(Frame.RAFT, 1)), "a standing link that is down queues nothing");
    passSeconds(100);
    assertFalse(connections.getFirst().closed);
    link.keep(false);
    passSeconds(20);
    assertTrue(connections.getFirst().closed);
  }

  @Test
  void aClosedLinkDoesNotOpen() {
    link.close();
    link.keep(true);
    assertFalse(link.send(frame(Frame.RAFT, 1)));
    assertEquals(List.of(), connections);
  }
}
