package io.pontoon.tests.sim;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.pontoon.router.client.ClientGateway;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** The sockets of one process's clients. */
public final class ClientSockets {
  private final SimProcess process;
  private final List<Socket> sockets = new ArrayList<>();

  /** Whether any socket {@linkplain Socket#isDue is due}; most work concerns none. */
  private boolean anyDue;

  ClientSockets(SimProcess process) {
    this.process = process;
  }

  /** A client connects. */
  Socket connect(SimClient client, ClientGateway clientGateway, List<SimThread> loops) {
    Socket socket =
        new Socket(client, clientGateway, loops.get(process.chance.below(loops.size())));
    sockets.add(socket);
    return socket;
  }

  /** After each piece of work on a thread of the process. */
  void worked(SimThread thread) {
    if (!anyDue) {
      return;
    }
    for (int i = 0; i < sockets.size(); i++) {
      sockets.get(i).pump(thread);
    }
    anyDue = false;
    for (Socket socket : sockets) {
      anyDue |= socket.isDue;
    }
  }

  /** The process is no more. */
  void lost() {
    for (Socket socket : List.copyOf(sockets)) {
      socket.lost();
    }
    sockets.clear();
  }

  /** Receives what a router wrote to a connection that its client has closed. */
  public interface Unread {
    /**
     * {@code waitedBeforeEnd} is the time from the router's last read until it saw the end of the
     * input, if it wrote the bytes after that; otherwise 0.
     */
    void written(byte[] bytes, long waitedBeforeEnd);
  }

  /** One client's connection, both its ends. */
  public final class Socket {
    private final SimClient client;
    private final ClientGateway clientGateway;
    private final ProcessRun processRun;
    private final SimThread loop;
    private final ArrayDeque<byte[]> unread = new ArrayDeque<>();
    private EmbeddedChannel channel;
    private boolean over;

    /** Whether it may have input to read or output to send, or may have been closed. */
    private boolean isDue;

    private long lastArrival;
    private long lastReturn;
    private long lastRead;
    private long waitedBeforeEnd;

    /** Null unless the client has {@linkplain #abandon abandoned} the connection. */
    private Unread abandoned;

    private Socket(SimClient client, ClientGateway clientGateway, SimThread loop) {
      this.client = client;
      this.clientGateway = clientGateway;
      this.processRun = process.processRun();
      this.loop = loop;
      loop.execute(this::accept);
    }

    public SimProcess at() {
      return process;
    }

    public ProcessRun processRun() {
      return processRun;
    }

    private void accept() {
      channel =
          new EmbeddedChannel(
              new ChannelInitializer<Channel>() {
                @Override
                protected void initChannel(Channel made) {
                  made.config().setAllocator(processRun.buffers());
                  clientGateway.accept(made, loop);
                }
              }) {
            @Override
            protected void handleOutboundMessage(Object message) {
              super.handleOutboundMessage(message);
              becomeDue();
            }

            @Override
            protected void doClose() throws Exception {
              super.doClose();
              becomeDue();
            }
          };
    }

    private void becomeDue() {
      isDue = true;
      anyDue = true;
    }

    /** The client sends bytes. */
    void send(byte[] bytes) {
      lastArrival = Math.max(lastArrival + 1, process.world.now() + process.world.clientDelay());
      process.world.at(
          lastArrival,
          () -> {
            if (!over) {
              loop.execute(() -> read(bytes));
            }
          });
    }

    private void read(byte[] bytes) {
      lastRead = process.world.now();
      unread.add(bytes);
      readOn();
      if (!unread.isEmpty()) {
        becomeDue();
      }
    }

    private void readOn() {
      while (!over && channel.isOpen() && channel.config().isAutoRead() && !unread.isEmpty()) {
        channel.writeInbound(Unpooled.wrappedBuffer(unread.poll()));
      }
    }

    /** The client goes away without a word. */
    void close() {
      if (!over) {
        over = true;
        sockets.remove(this);
        process.world.after(
            process.world.clientDelay(),
            () ->
                loop.execute(() -> {
                  channel.close();
                  channel.releaseInbound();
                  channel.releaseOutbound();
                }));
      }
    }

    /**
     * The client closes the connection, but what it has sent still arrives. After a FIN the router
     * sees the end of the input, and a reset only once it writes; otherwise it sees a reset.
     */
    public void abandon(boolean fin, Unread listener) {
      abandoned = listener;
      long arrival = Math.max(lastArrival + 1, process.world.now() + process.world.clientDelay());
      process.world.at(arrival, () -> whenIdle(fin ? this::endInput : this::reset));
    }

    /**
     * Between two ticks of the loop, when every reply has been flushed. So a reply is either
     * written, or made by a router that knows of the disconnect.
     */
    private void whenIdle(Runnable event) {
      if (over || processRun.isOver()) {
        return;
      }
      if (loop.isIdle()) {
        loop.execute(event);
      } else {
        long later = process.world.now() + process.world.clientDelay();
        process.world.at(Math.max(later, processRun.pausedUntil()), () -> whenIdle(event));
      }
    }

    private void endInput() {
      waitedBeforeEnd = process.world.now() - lastRead;
      channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    }

    private void reset() {
      channel.close();
      channel.releaseInbound();
    }

    private void arrive(byte[] bytes, long waited) {
      if (abandoned == null) {
        client.received(this, bytes);
      } else {
        abandoned.written(bytes, waited);
        whenIdle(this::reset);
      }
    }

    /** After work on the router's loop: what it has written leaves for the client. */
    private void pump(SimThread worked) {
      if (!isDue || worked != loop || channel == null || over) {
        return;
      }
      if (!unread.isEmpty()) {
        readOn();
      }
      for (ByteBuf out = channel.readOutbound(); out != null; out = channel.readOutbound()) {
        byte[] bytes = new byte[out.readableBytes()];
        out.readBytes(bytes);
        out.release();
        if (bytes.length > 0) {
          long waited = waitedBeforeEnd;
          deliver(() -> arrive(bytes, waited));
        }
      }
      isDue = !unread.isEmpty();
      if (!channel.isOpen()) {
        over = true;
        sockets.remove(this);
        deliver(() -> client.disconnected(this));
      }
    }

    private void deliver(Runnable what) {
      lastReturn = Math.max(lastReturn + 1, process.world.now() + process.world.clientDelay());
      process.world.at(lastReturn, what);
    }

    private void lost() {
      over = true;
      deliver(() -> client.disconnected(this));
    }
  }
}
