package io.pontoon.common.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.tls.Tls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Connections that do not come about as they should. */
class PeerLinkTest {
  private static final int PATIENCE_SECONDS = 300;

  private final NettyLoops loops = new NettyLoops(1, "link-test");
  private final Scheduler loop = loops.all().getFirst();
  private final CountDownLatch up = new CountDownLatch(1);

  private final PeerHandler handler =
      new PeerHandler() {
        @Override
        public void onFrame(PeerChannel from, byte kind, ByteBuf body) {}

        @Override
        public void onUp(PeerChannel peer) {
          up.countDown();
        }
      };

  @AfterEach
  void stop() {
    loops.shutdown(1);
  }

  private void connect(int port) {
    InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    Hello self = new Hello(Hello.Role.ROUTER, 1, "test");
    PeerTarget target = PeerTarget.anybodyAt(address);
    loop.execute(() -> new NettyPeerNetwork(loops).connect(loop, target, self, handler));
  }

  /** A machine that loses power right after it took a connection never says so. */
  @Test
  void whoNeverGreetsIsTriedAnew() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      server.setSoTimeout(PATIENCE_SECONDS * 1_000);
      connect(server.getLocalPort());
      try (Socket silent = server.accept();
          Socket again = server.accept()) {
        assertEquals(silent.getLocalPort(), again.getLocalPort());
      }
    }
  }

  @Test
  void whoGreetsIsUp() throws InterruptedException {
    Hello self = new Hello(Hello.Role.NODE, 1, "test");
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (PeerNetwork.Listener listener =
        new NettyPeerNetwork(loops).listen(any, self, on -> handler)) {
      connect(listener.port());
      assertTrue(up.await(PATIENCE_SECONDS, TimeUnit.SECONDS), "no greeting");
    }
  }

  /** As that of a container does, which has another address after each restart. */
  @Test
  void aNameIsLookedUpAnewAtEachAttempt() throws InterruptedException, UnknownHostException {
    InetAddress here = InetAddress.getLoopbackAddress();
    InetAddress before = InetAddress.getByName("127.0.0.99");
    AtomicInteger asked = new AtomicInteger();
    List<String> askers = new CopyOnWriteArrayList<>();
    HostLookup changing =
        new HostLookup(host -> {
          askers.add(Thread.currentThread().getName());
          return switch (asked.incrementAndGet()) {
            case 1 -> throw new UnknownHostException(host);
            case 2 -> new InetAddress[] {before};
            default -> new InetAddress[] {here};
          };
        });
    NettyPeerNetwork network =
        new NettyPeerNetwork(loops, changing, Tls.NONE, ClusterIdCheck.ofRouter());
    try (PeerNetwork.Listener listener =
        network.listen(
            new InetSocketAddress(here, 0), new Hello(Hello.Role.NODE, 1, "test"), on -> handler)) {
      PeerTarget name =
          PeerTarget.anybodyAt(InetSocketAddress.createUnresolved("node-1", listener.port()));
      Hello self = new Hello(Hello.Role.ROUTER, 1, "test");
      loop.execute(() -> network.connect(loop, name, self, handler));
      assertTrue(up.await(PATIENCE_SECONDS, TimeUnit.SECONDS), "not found at its new address");
    }
    assertTrue(asked.get() >= 3, "looked up " + asked.get() + " times");
    assertTrue(askers.stream().noneMatch(thread -> thread.startsWith("link-test")), "" + askers);
  }

  /** A host that is cut off reaches no name server either, while its peers are running. */
  @Test
  void onlyANameThatDoesNotExistCountsAsRefused() throws InterruptedException {
    List<String> failures =
        List.of(
            "node-1: Temporary failure in name resolution",
            "node-1", // the JVM has cached that failure
            "node-1: Name or service not known");
    AtomicInteger asked = new AtomicInteger();
    HostLookup failing =
        new HostLookup(host -> {
          throw new UnknownHostException(failures.get(Math.min(asked.getAndIncrement(), 2)));
        });
    BlockingQueue<Integer> refusedAt = new LinkedBlockingQueue<>();
    PeerTarget name =
        new PeerTarget() {
          @Override
          public InetSocketAddress next() {
            return InetSocketAddress.createUnresolved("node-1", 1);
          }

          @Override
          public boolean isRight(Hello theirs) {
            return true;
          }

          @Override
          public void onRefused() {
            refusedAt.add(asked.get());
          }
        };
    NettyPeerNetwork network =
        new NettyPeerNetwork(loops, failing, Tls.NONE, ClusterIdCheck.ofRouter());
    Hello self = new Hello(Hello.Role.ROUTER, 1, "test");
    loop.execute(() -> network.connect(loop, name, self, handler));
    assertEquals(3, refusedAt.poll(PATIENCE_SECONDS, TimeUnit.SECONDS));
  }
}
