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
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * A proxy that fails for good at one step, as if a process at either end were killed there. Each
 * request that changes something has two steps: before it is delivered, and before its reply is.
 */
final class FailingLink implements Closeable {
  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final Predicate<String> counted;
  private int stepsLeft = Integer.MAX_VALUE;
  private Closeable victim = this;
  private final int target;

  /** Edits each piece of the replies. */
  volatile UnaryOperator<String> replies = UnaryOperator.identity();

  /** {@code counted} finds the requests that have steps. */
  FailingLink(int target, String counted) throws IOException {
    this(target, Pattern.compile(counted).asPredicate());
  }

  FailingLink(int target, Predicate<String> counted) throws IOException {
    this.target = target;
    this.counted = counted;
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
        connect(listener.accept());
      }
    } catch (IOException closed) {
      // The link has failed.
    }
  }

  private void connect(Socket client) throws IOException {
    Socket server;
    try {
      server = new Socket(InetAddress.getLoopbackAddress(), target);
    } catch (IOException down) {
      client.close();
      return;
    }
    sockets.addAll(List.of(client, server));
    AtomicBoolean isCounted = new AtomicBoolean();
    Predicate<String> isStep = text -> counted.test(text) && !isCounted.getAndSet(true);
    Thread.ofVirtual().start(() -> copy(client, server, isStep, text -> text));
    Thread.ofVirtual()
        .start(() ->
            copy(server, client, _ -> isCounted.getAndSet(false), text -> replies.apply(text)));
  }

  private void copy(Socket from, Socket to, Predicate<String> isStep, UnaryOperator<String> edit) {
    byte[] buffer = new byte[1 << 16];
    try (from;
        to) {
      for (int count = from.getInputStream().read(buffer);
          count > 0 && !hasFailed();
          count = from.getInputStream().read(buffer)) {
        String text = new String(buffer, 0, count, StandardCharsets.ISO_8859_1);
        if (isStep.test(text)) {
          step();
        }
        to.getOutputStream().write(edit.apply(text).getBytes(StandardCharsets.ISO_8859_1));
      }
    } catch (IOException closed) {
      // One end has closed the connection.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    breakConnections();
  }

  /** Closes the open connections, but takes new ones. */
  void breakConnections() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
