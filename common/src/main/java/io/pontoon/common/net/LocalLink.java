package io.pontoon.common.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A link of a {@link LocalNetwork}. Both of its ends live on one loop. */
final class LocalLink implements PeerLink {
  private static final Logger log = LoggerFactory.getLogger(LocalLink.class);
  private static final long RETRY_NANOS = 20_000_000;

  private final LocalNetwork network;
  private final Scheduler loop;
  private final Hello self;
  private final PeerHandler handler;

  /** Null while the link is down. */
  private Connection connection;

  private boolean closed;

  LocalLink(LocalNetwork network, Scheduler loop, Hello self, PeerHandler handler) {
    this.network = network;
    this.loop = loop;
    this.self = self;
    this.handler = handler;
    loop.execute(this::connect);
  }

  private void connect() {
    if (closed) {
      return;
    }
    LocalNetwork.Listening there = network.listening();
    if (there == null) {
      loop.schedule(this::connect, RETRY_NANOS);
      return;
    }
    connection = new Connection(there);
    connection.farHandler.onUp(connection.near);
    handler.onUp(connection.far);
  }

  /** One connection, from when it is made until it breaks. */
  private final class Connection {
    private final PeerHandler farHandler;

    /** This side, as the listener sees it. */
    private final End near;

    /** The listener, as this side sees it. */
    private final End far;

    private volatile boolean open = true;

    Connection(LocalNetwork.Listening there) {
      farHandler = there.handlers().apply(loop);
      near = new End(this, self, handler);
      far = new End(this, there.self(), farHandler);
    }

    void end() {
      if (open) {
        open = false;
        connection = null;
        farHandler.onDown(near);
        handler.onDown(far);
        if (!closed) {
          loop.schedule(LocalLink.this::connect, RETRY_NANOS);
        }
      }
    }
  }

  /** What is sent here comes to {@code receiver}, on the loop. */
  private final class End implements PeerChannel {
    private final Connection between;
    private final Hello hello;
    private final PeerHandler receiver;

    End(Connection between, Hello hello, PeerHandler receiver) {
      this.between = between;
      this.hello = hello;
      this.receiver = receiver;
    }

    @Override
    public Hello hello() {
      return hello;
    }

    @Override
    public boolean isWritable() {
      return between.open;
    }

    @Override
    public boolean isOpen() {
      return between.open;
    }

    @Override
    public boolean isInProcess() {
      return true;
    }

    /** Not at once: whoever sends is in the middle of something. */
    @Override
    public void send(ByteBuf frame) {
      loop.execute(() -> take(frame));
    }

    /** As at the end of a socket, what cannot be understood ends the connection. */
    private void take(ByteBuf frame) {
      try {
        if (between.open) {
          byte kind = frame.skipBytes(Frame.HEADER - 1).readByte();
          receiver.onFrame(this == between.far ? between.near : between.far, kind, frame);
        }
      } catch (RuntimeException | AssertionError broken) {
        log.error("{}: in-process link closed", this, broken);
        between.end();
      } finally {
        frame.release();
      }
    }

    @Override
    public ByteBufAllocator alloc() {
      return network.allocator();
    }

    @Override
    public void close() {
      loop.execute(between::end);
    }

    @Override
    public String toString() {
      return hello.role() + " " + hello.id() + " in this process";
    }
  }

  @Override
  public boolean isUp() {
    return connection != null;
  }

  /** The other end takes at once what it is sent. */
  @Override
  public boolean isWritable() {
    return connection != null;
  }

  @Override
  public boolean send(ByteBuf frame) {
    if (connection == null) {
      frame.release();
      return false;
    }
    connection.far.take(frame);
    return true;
  }

  @Override
  public long waitingBytes() {
    return 0;
  }

  @Override
  public void close() {
    closed = true;
    if (connection != null) {
      connection.end();
    }
  }
}
