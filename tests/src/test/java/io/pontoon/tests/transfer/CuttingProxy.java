package io.pontoon.tests.transfer;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** A TCP proxy in front of a local port that can cut its connections, or silently stall them. */
public final class CuttingProxy implements AutoCloseable {
  private final ServerSocket listener;
  private final int to;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final Set<Socket> stalled = ConcurrentHashMap.newKeySet();
  private final AtomicLong cutAfter = new AtomicLong(Long.MAX_VALUE);
  private volatile boolean refuses;
  private volatile Consumer<String> observer;

  public CuttingProxy(int to) {
    this.to = to;
    try {
      listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Thread.ofPlatform().daemon().start(this::accept);
  }

  public int port() {
    return listener.getLocalPort();
  }

  private void accept() {
    while (!listener.isClosed()) {
      Socket client = null;
      try {
        client = listener.accept();
        if (refuses) {
          client.close();
          continue;
        }
        Socket server = new Socket(InetAddress.getLoopbackAddress(), to);
        pump(client, server);
        pump(server, client);
      } catch (IOException e) {
        close(client);
      }
    }
  }

  private void pump(Socket from, Socket into) {
    sockets.add(from);
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          byte[] buffer = new byte[8192];
          try (from;
              into) {
            into.setTcpNoDelay(true);
            InputStream in = from.getInputStream();
            for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
              if (observer != null) {
                observer.accept(new String(buffer, 0, count, StandardCharsets.ISO_8859_1));
              }
              if (cutAfter.addAndGet(-count) < 0) {
                cutAfter.set(Long.MAX_VALUE);
                into.getOutputStream().write(buffer, 0, count / 2);
                cut();
              } else if (!stalled.contains(from)) {
                into.getOutputStream().write(buffer, 0, count);
              }
            }
          } catch (IOException e) {
            // The connection was cut.
          } finally {
            sockets.remove(from);
          }
        });
  }

  /** The observer gets the bytes of each read, in either direction, before they are sent on. */
  void beforeForwarding(Consumer<String> observer) {
    this.observer = observer;
  }

  void cut() {
    sockets.forEach(CuttingProxy::close);
  }

  /** Cuts the connections once, after {@code bytes} more bytes, in the middle of a read. */
  void cutAfter(long bytes) {
    cutAfter.set(bytes);
  }

  /** Stops forwarding on the current connections, but leaves them open. */
  void stall() {
    stalled.addAll(sockets);
  }

  /** Cuts, and refuses new connections while {@code meanwhile} runs. */
  void downDuring(Runnable meanwhile) {
    down(true);
    meanwhile.run();
    down(false);
  }

  /** Cuts, and refuses new connections until it is called with false. */
  public void down(boolean isDown) {
    refuses = isDown;
    if (isDown) {
      cut();
    }
  }

  private static void close(java.io.Closeable socket) {
    try {
      if (socket != null) {
        socket.close();
      }
    } catch (IOException e) {
      // It is closed either way.
    }
  }

  @Override
  public void close() {
    close(listener);
    cut();
  }
}
