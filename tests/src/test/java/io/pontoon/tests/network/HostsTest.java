package io.pontoon.tests.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Places;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The faults are real; otherwise the tests that use them would pass for no reason. */
@Tag("integration")
@Tag("long")
class HostsTest {
  private static final int PORT = 7001;
  private static final Link INSTANT = Link.of(Duration.ZERO);

  private final Path directory = Places.newDirectory("hosts");
  private Hosts hosts;

  @BeforeEach
  void create() throws IOException {
    String obstacle = Hosts.whyNot();
    assumeTrue(obstacle == null, () -> "needs root, gcc and iproute2: " + obstacle);
    hosts = new Hosts(directory, 3, false);
  }

  @AfterEach
  void close() throws IOException {
    if (hosts != null) {
      hosts.close();
    }
    Places.delete(directory);
  }

  @Test
  void linksDropDelayAndPacePackets() throws IOException {
    try (DatagramSocket one = hosts.on(1, () -> new DatagramSocket(PORT));
        DatagramSocket two = hosts.on(2, () -> new DatagramSocket(PORT));
        DatagramSocket three = hosts.on(3, () -> new DatagramSocket(PORT))) {
      hosts.link(1, 2, INSTANT.droppingAbove(1_400));
      send(one, 2, 1_400);
      send(one, 2, 1_300);
      assertEquals(1_300, receive(two));

      hosts.direction(1, 3, Link.CUT);
      send(one, 3, 1);
      send(one, 2, 2);
      assertEquals(2, receive(two));
      send(two, 3, 3);
      assertEquals(3, receive(three));
      send(three, 1, 4);
      assertEquals(4, receive(one));

      hosts.link(1, 2, Link.of(Duration.ofMillis(100)).limitedTo(1));
      long start = System.nanoTime();
      send(one, 2, 1_250);
      assertEquals(1_250, receive(two));
      assertTrue(System.nanoTime() - start >= 60_000_000, "50 ms of delay and 10 ms to send");
    }
  }

  @Test
  void syncsHangUntilTheyAreReleased() throws IOException {
    Path written = hosts.home("writer").resolve("written");
    Path synced = written.resolveSibling("synced");
    hosts.syncsHang(1);
    String script = "touch \"$0\" && sync \"$0\" && touch synced";
    hosts.start("writer", 1, List.of("sh", "-c", script, written.toString()), Map.of());
    Await.until("the write", Await.PATIENCE, () -> Files.exists(written));
    Await.elapse(Duration.ofMillis(500));
    assertFalse(Files.exists(synced));

    hosts.syncsTake(1, Duration.ZERO);
    Await.until("the sync", Await.PATIENCE, () -> Files.exists(synced));
  }

  private void send(DatagramSocket from, int to, int bytes) throws IOException {
    InetSocketAddress address = new InetSocketAddress(hosts.address(to), PORT);
    from.send(new DatagramPacket(new byte[bytes], bytes, address));
  }

  private static int receive(DatagramSocket at) throws IOException {
    DatagramPacket packet = new DatagramPacket(new byte[2_000], 2_000);
    at.setSoTimeout((int) Await.PATIENCE.toMillis());
    at.receive(packet);
    return packet.getLength();
  }
}
