package io.pontoon.tests.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.tls.TlsClient;
import io.pontoon.ops.local.TestAuthority;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.TestCluster;
import io.pontoon.tests.harness.TlsConnection;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ten thousand connections come, go and break off in the handshake while a client works. It sees no
 * error and none of them stays; what it costs in time and memory is logged.
 */
@Tag("integration")
@Tag("long")
class HandshakeStormTest {
  private static final Logger LOG = LoggerFactory.getLogger(HandshakeStormTest.class);
  private static final int CONNECTIONS = 10_000;
  private static final int STALLED_MAX = 3_000;

  private final Deque<Socket> stalled = new ArrayDeque<>();
  private final List<Socket> silent = new ArrayList<>();

  @Test
  void othersGoOn() throws Exception {
    try (TestCluster cluster =
        TestCluster.start(3, 4, "--tls", "--set", "tls.clients.mode=optional")) {
      TlsClient tls = TlsConnection.trusting(TestAuthority.in(cluster.dir().resolve("tls")));
      long router = Long.parseLong(Files.readString(cluster.dir().resolve("router1/pid")).strip());
      try (TlsConnection worker = TlsConnection.open(cluster.port(), tls)) {
        for (String phase : List.of("warming up", "calm", "storm", "second storm", "calm again")) {
          AtomicBoolean goesOn = new AtomicBoolean(true);
          CompletableFuture<String> work =
              CompletableFuture.supplyAsync(() -> work(worker, goesOn));
          if (phase.endsWith("storm")) {
            storm(cluster.port(), tls);
          } else {
            Await.elapse(Duration.ofSeconds(8));
          }
          goesOn.set(false);
          LOG.info(
              "{}: {}; router: {} MB", phase, work.join(), Processes.residentBytes(router) >> 20);
        }
        // Where TLS is optional, a connection that sends nothing is an idle plain client.
        for (Socket socket : silent) {
          socket.close();
        }
        Await.until("only the worker is left", Await.PATIENCE, () -> isAlone(worker));
      } finally {
        for (Socket socket : stalled) {
          socket.close();
        }
      }
    }
  }

  private static boolean isAlone(TlsConnection worker) {
    worker.send("INFO clients\r\nPING\r\n");
    boolean alone = false;
    for (String line = worker.line(); !line.equals("+PONG"); line = worker.line()) {
      alone |= line.equals("connected_clients:1");
    }
    return alone;
  }

  private static String work(TlsConnection worker, AtomicBoolean goesOn) {
    List<Long> micros = new ArrayList<>();
    do {
      long begun = System.nanoTime();
      assertEquals("+OK", worker.call("SET key value"));
      micros.add((System.nanoTime() - begun) / 1_000);
    } while (goesOn.get());
    micros.sort(null);
    int count = micros.size();
    return String.format(
        "%d SETs, p50 %d µs, p99 %d µs, slowest %d µs",
        count, micros.get(count / 2), micros.get(count * 99 / 100), micros.getLast());
  }

  /** A fifth each: served; silent; half a hello; a hello and silence; a hello and a reset. */
  private void storm(int port, TlsClient tls) throws Exception {
    byte[] hello = clientHello();
    long begun = System.nanoTime();
    for (int i = 0; i < CONNECTIONS; i++) {
      if (i % 5 == 0) {
        try (TlsConnection brief = TlsConnection.open(port, tls)) {
          assertEquals("+PONG", brief.call("PING"));
        }
        continue;
      }
      Socket socket = new Socket("127.0.0.1", port);
      socket.getOutputStream().write(hello, 0, Math.min(i % 5 - 1, 2) * hello.length / 2);
      if (i % 5 == 4) {
        socket.setSoLinger(true, 0);
        socket.close();
      } else {
        stall(socket);
      }
      if (i % 5 == 1) {
        silent.add(socket);
      }
    }
    LOG.info("{} connections in {} ms", CONNECTIONS, (System.nanoTime() - begun) / 1_000_000);
  }

  private void stall(Socket socket) throws IOException {
    stalled.add(socket);
    if (stalled.size() > STALLED_MAX) {
      stalled.remove().close();
    }
  }

  private static byte[] clientHello() throws Exception {
    SSLEngine engine = SSLContext.getDefault().createSSLEngine();
    engine.setUseClientMode(true);
    ByteBuffer out = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    engine.wrap(ByteBuffer.allocate(0), out);
    return Arrays.copyOf(out.array(), out.position());
  }
}
