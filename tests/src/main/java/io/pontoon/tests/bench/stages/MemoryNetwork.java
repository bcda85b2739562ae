package io.pontoon.tests.bench.stages;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.net.PeerHandler;
import io.pontoon.common.net.PeerLink;
import io.pontoon.common.net.PeerNetwork;
import io.pontoon.common.net.PeerTarget;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A network without faults, which passes frames between stages without copying them. */
@NullMarked
final class MemoryNetwork {
  /** The delay of a frame. It also stands for the sync that a follower's answer waits for. */
  private static final long DELAY_NANOS = 150_000;

  private static final long RETRY_NANOS = 20_000_000;

  private record Server(Scheduler loop, Hello self, Function<Scheduler, PeerHandler> handlers) {}

  private final Map<Integer, Server> servers = new HashMap<>();
  private final ByteBufAllocator buffers;

  MemoryNetwork(ByteBufAllocator buffers) {
    this.buffers = buffers;
  }

  /** The network of a process that accepts its connections on this loop. */
  PeerNetwork of(Scheduler accepting) {
    return new PeerNetwork() {
      @Override
      public PeerLink connect(Scheduler loop, PeerTarget target, Hello self, PeerHandler handler) {
        End end = new End(loop, self, handler);
        loop.execute(() -> end.connect(target));
        return end;
      }

      @Override
      public Listener listen(
          InetSocketAddress address, Hello self, Function<Scheduler, PeerHandler> handlers) {
        servers.put(address.getPort(), new Server(accepting, self, handlers));
        return new Listener() {
          @Override
          public int port() {
            return address.getPort();
          }

          @Override
          public void close() {
            servers.remove(port());
          }
        };
      }
    };
  }

  /** One end of a connection. The end that has connected is also the link. */
  private final class End implements PeerLink {
    private final Scheduler loop;
    private final Hello self;
    private final PeerHandler handler;
    private final PeerChannel channel = new Channel();
    private @Nullable End other;
    private boolean isClosed;

    End(Scheduler loop, Hello self, PeerHandler handler) {
      this.loop = loop;
      this.self = self;
      this.handler = handler;
    }

    void connect(PeerTarget target) {
      if (isClosed) {
        return;
      }
      InetSocketAddress address = target.next();
      Server server = address == null ? null : servers.get(address.getPort());
      if (server == null || !target.isRight(server.self)) {
        loop.schedule(() -> connect(target), RETRY_NANOS);
        return;
      }
      End accepted = new End(server.loop, server.self, server.handlers.apply(server.loop));
      accepted.other = this;
      other = accepted;
      server.loop.execute(() -> accepted.handler.onUp(accepted.channel));
      handler.onUp(channel);
    }

    @Override
    public boolean isUp() {
      return other != null && !isClosed;
    }

    @Override
    public boolean isWritable() {
      return isUp();
    }

    @Override
    public boolean send(ByteBuf frame) {
      End to = other;
      if (to == null || isClosed) {
        frame.release();
        return false;
      }
      to.loop.schedule(() -> to.receive(frame), DELAY_NANOS);
      return true;
    }

    private void receive(ByteBuf frame) {
      if (!isClosed) {
        handler.onFrame(channel, frame.skipBytes(Frame.HEADER - 1).readByte(), frame);
      }
      frame.release();
    }

    @Override
    public long waitingBytes() {
      return 0;
    }

    @Override
    public void close() {
      End peer = other;
      boolean wasUp = isUp();
      isClosed = true;
      if (wasUp && peer != null) {
        loop.execute(() -> handler.onDown(channel));
        peer.loop.schedule(peer::close, DELAY_NANOS);
      }
    }

    private final class Channel implements PeerChannel {
      @Override
      public Hello hello() {
        return Objects.requireNonNull(other).self;
      }

      @Override
      public boolean isWritable() {
        return isUp();
      }

      @Override
      public boolean isOpen() {
        return isUp();
      }

      @Override
      public void send(ByteBuf frame) {
        End.this.send(frame);
      }

      @Override
      public ByteBufAllocator alloc() {
        return buffers;
      }

      @Override
      public void close() {
        End.this.close();
      }
    }
  }
}
