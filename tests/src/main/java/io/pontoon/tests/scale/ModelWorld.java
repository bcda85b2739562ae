package io.pontoon.tests.scale;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.net.PeerHandler;
import io.pontoon.common.net.PeerLink;
import io.pontoon.common.net.PeerNetwork;
import io.pontoon.common.net.PeerTarget;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The model's time and network: one queue of events, and connections with a fixed latency that lose
 * nothing. A node listens on the port that equals its ID.
 */
@NullMarked
final class ModelWorld implements Clock {
  static final ByteBufAllocator HEAP = new UnpooledByteBufAllocator(false, true);

  private static final long LATENCY_NANOS = 250_000;
  private static final long FIRST_WALL_MILLIS = 1_790_000_000_000L;

  private record Event(long at, long order, Runnable work) {}

  private final PriorityQueue<Event> timers =
      new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::order));

  /** The frames in flight. All have the same latency, so they need no sorting. */
  private final ArrayDeque<Event> inFlight = new ArrayDeque<>();

  private final Map<Integer, Host> listening = new HashMap<>();
  private Traffic traffic = new Traffic();
  private long now;
  private long order;

  @Override
  public long monotonicNanos() {
    return now;
  }

  @Override
  public long wallMillis() {
    return FIRST_WALL_MILLIS + now / 1_000_000;
  }

  void countInto(Traffic counter) {
    traffic = counter;
  }

  void after(long nanos, Runnable work) {
    timers.add(new Event(now + nanos, order++, work));
  }

  private void transmit(Runnable arrival) {
    inFlight.add(new Event(now + LATENCY_NANOS, order++, arrival));
  }

  void run(long nanos) {
    long end = now + nanos;
    while (true) {
      Event timer = timers.peek();
      Event frame = inFlight.peek();
      Queue<Event> next =
          frame == null || (timer != null && timer.at < frame.at) ? timers : inFlight;
      if (next.isEmpty() || next.element().at > end) {
        now = end;
        return;
      }
      Event event = next.remove();
      now = event.at;
      event.work.run();
    }
  }

  /** A process: its only thread, and its sockets. */
  final class Host implements Scheduler, PeerNetwork {
    private final int node;
    private final Set<End> ends = new LinkedHashSet<>();
    private @Nullable Consumer<End> acceptor;
    private boolean dead;

    /** {@code node} is a node ID, or {@link Traffic#ROUTER}. */
    Host(int node) {
      this.node = node;
    }

    boolean isDead() {
      return dead;
    }

    int sockets() {
      return ends.size();
    }

    void kill() {
      dead = true;
      List.copyOf(ends).forEach(End::close);
    }

    @Override
    public void execute(Runnable work) {
      schedule(work, 0);
    }

    @Override
    public void schedule(Runnable work, long delayNanos) {
      after(
          delayNanos,
          () -> {
            if (!dead) {
              work.run();
            }
          });
    }

    /** Runs the work at each period, from {@code firstNanos} on, until it returns false. */
    void repeat(long firstNanos, long periodNanos, BooleanSupplier work) {
      schedule(
          () -> {
            if (work.getAsBoolean()) {
              repeat(periodNanos, periodNanos, work);
            }
          },
          firstNanos);
    }

    /** Opens a link. A link does not reconnect, because no node of the model comes back. */
    @Override
    public PeerLink connect(Scheduler loop, PeerTarget target, Hello self, PeerHandler handler) {
      End near = new End(this, self, handler);
      int port = target.next().getPort();
      transmit(() -> {
        Host there = listening.get(port);
        if (there != null && there.acceptor != null && !there.dead && !dead && !near.closed) {
          there.acceptor.accept(near);
        }
      });
      return new Link(near);
    }

    @Override
    public Listener listen(
        InetSocketAddress address, Hello self, Function<Scheduler, PeerHandler> handlers) {
      listening.put(address.getPort(), this);
      acceptor =
          near -> {
            End far = new End(this, self, handlers.apply(this));
            far.other = near;
            near.other = far;
            transmit(near::up);
            transmit(far::up);
          };
      return new Listener() {
        @Override
        public int port() {
          return address.getPort();
        }

        @Override
        public void close() {
          acceptor = null;
        }
      };
    }
  }

  /** One end of a connection. */
  private final class End implements PeerChannel {
    private final Host host;
    private final Hello self;
    private final PeerHandler handler;
    private End other = this;
    private boolean up;
    private boolean closed;

    End(Host host, Hello self, PeerHandler handler) {
      this.host = host;
      this.self = self;
      this.handler = handler;
    }

    void up() {
      if (host.dead) {
        close();
      } else if (!closed) {
        up = true;
        host.ends.add(this);
        traffic.count(
            host.node,
            other.host.node,
            Frame.HELLO,
            Frame.HEADER + MessageCodec.encode(self).length);
        handler.onUp(this);
      }
    }

    @Override
    public Hello hello() {
      return other.self;
    }

    @Override
    public boolean isWritable() {
      return up;
    }

    @Override
    public boolean isOpen() {
      return up;
    }

    @Override
    public void send(ByteBuf frame) {
      if (up) {
        byte kind = frame.getByte(Frame.HEADER - 1);
        traffic.count(host.node, other.host.node, kind, frame.readableBytes());
        transmit(() -> other.take(kind, frame));
      }
    }

    private void take(byte kind, ByteBuf frame) {
      if (up) {
        handler.onFrame(this, kind, frame.skipBytes(Frame.HEADER));
      }
    }

    @Override
    public ByteBufAllocator alloc() {
      return HEAP;
    }

    @Override
    public void close() {
      if (closed) {
        return;
      }
      closed = true;
      transmit(other::close);
      if (up) {
        up = false;
        host.ends.remove(this);
        host.execute(() -> handler.onDown(this));
      }
    }
  }

  private record Link(End end) implements PeerLink {
    @Override
    public boolean isUp() {
      return end.up;
    }

    @Override
    public boolean isWritable() {
      return end.up;
    }

    @Override
    public boolean send(ByteBuf frame) {
      end.send(frame);
      return end.up;
    }

    @Override
    public long waitingBytes() {
      return 0;
    }

    @Override
    public void close() {
      end.close();
    }
  }
}
