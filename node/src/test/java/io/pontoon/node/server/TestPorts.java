package io.pontoon.node.server;

import io.pontoon.common.config.NodeAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Ports for servers that tests start, stop and start again. They lie below those that the system
 * gives out by itself, and none is given twice, so nobody takes one while its server is down.
 */
public final class TestPorts {
  private static final int FIRST = 19_100;
  private static final int COUNT = 900;

  /** Begins anywhere, for the sake of other builds on this machine. */
  private static final AtomicInteger NEXT =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(COUNT));

  private TestPorts() {}

  public static int next() throws IOException {
    for (int tries = 0; tries < COUNT; tries++) {
      int port = FIRST + NEXT.getAndIncrement() % COUNT;
      try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return socket.getLocalPort();
      } catch (IOException taken) {
        // the next one
      }
    }
    throw new IOException("no free port from " + FIRST + " on");
  }

  /** The addresses of nodes 1 to {@code count}. */
  static List<NodeAddress> ofNodes(int count) throws IOException {
    List<NodeAddress> addresses = new ArrayList<>();
    for (int id = 1; id <= count; id++) {
      addresses.add(new NodeAddress(id, "127.0.0.1", next(), ""));
    }
    return addresses;
  }
}
