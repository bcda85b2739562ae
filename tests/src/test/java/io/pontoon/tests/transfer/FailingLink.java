package io.pontoon.tests.transfer;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * A proxy that fails for good at one step, as if a process at either end were killed there. Each
 * request that changes something has two steps: before it is delivered, and before its reply is.
 */
final class FailingLink implements Closeable {
  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final Pattern counted;
  private int stepsLeft = Integer.MAX_VALUE;
  private Closeable victim = this;
  private final int target;

  /** {@code counted} finds the requests that have steps. */
  FailingLink(int target, String counted) throws IOException {
    this.target = target;
    this.counted = Pattern.compile(counted);
    Thread.ofVirtual().start(this::accept);
  }

  int port() {
    return listener.getLocalPort();
  }

  /** The first step from now on is 0. */
  synchronized void failAt(int step) {
    runAt(step, this);
  }

  /** Closes something else at that step instead, and then goes on. */
  synchronized void runAt(int step, Closeable other) {
    stepsLeft = step;
    victim = other;
  }

  private synchronized void step() throws IOException {
    if (stepsLeft-- == 0) {
      victim.close();
    }
  }

  boolean hasFailed() {
    return listener.isClosed();
  }

  private void accept() {
    try {
      while (!listener.isClosed()) {
        Socket client = listener.accept();
        Socket server = new Socket(InetAddress.getLoopbackAddress(), target);
        sockets.addAll(List.of(client, server));
        AtomicBoolean isCounted = new AtomicBoolean();
        Thread.ofVirtual()
            .start(
                () ->
                    copy(
                        client,
                        server,
                        text -> counted.matcher(text).find() && !isCounted.getAndSet(true)));
        Thread.ofVirtual().start(() -> copy(server, client, _ -> isCounted.getAndSet(false)));
      }
    } catch (IOException closed) {
      // The link has failed.
    }
  }

  private void copy(Socket from, Socket to, Predicate<String> isStep) {
    byte[] buffer = new byte[1 << 16];
    try (from;
        to) {
      for (int count = from.getInputStream().read(buffer);
          count > 0 && !hasFailed();
          count = from.getInputStream().read(buffer)) {
        if (isStep.test(new String(buffer, 0, count, StandardCharsets.ISO_8859_1))) {
          step();
        }
        to.getOutputStream().write(buffer, 0, count);
      }
    } catch (IOException closed) {
      // One end has closed the connection.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
