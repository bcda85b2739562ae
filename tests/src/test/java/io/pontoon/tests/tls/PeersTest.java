package io.pontoon.tests.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.net.NettyLoops;
import io.pontoon.common.net.NettyPeerNetwork;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.net.PeerHandler;
import io.pontoon.common.net.PeerNetwork;
import io.pontoon.common.net.PeerTarget;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.tls.Identity;
import io.pontoon.common.tls.PeerSecret;
import io.pontoon.common.tls.Tls;
import io.pontoon.common.tls.TlsLayer;
import io.pontoon.node.server.Node;
import io.pontoon.router.Router;
import io.pontoon.tests.harness.Await;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who has no peer's certificate is told nothing, and is not listened to. */
@Tag("integration")
class PeersTest {
  private static final Hello ROUTER = new Hello(Hello.Role.ROUTER, 7, OneNode.CLUSTER);
  private static final InetSocketAddress ANY_PORT = new InetSocketAddress("127.0.0.1", 0);

  private static OneNode cluster;
  private static NettyLoops loops;

  /** Counts down for each end that was greeted. */
  private record Greeted(CountDownLatch ends) implements PeerHandler {
    @Override
    public void onFrame(PeerChannel from, byte kind, ByteBuf body) {}

    @Override
    public void onUp(PeerChannel peer) {
      ends.countDown();
    }
  }

  @BeforeAll
  static void start() throws StartupException {
    cluster = new OneNode(Pki.settings());
    loops = new NettyLoops(1, "peers-test");
  }

  @AfterAll
  static void stop() {
    loops.shutdown(0);
    cluster.close();
  }

  /** Greets as a router that knows the cluster's name; answers all that it hears until then. */
  private static String heardBy(Socket socket) {
    ByteBuf hello = Frame.of(UnpooledByteBufAllocator.DEFAULT, Frame.HELLO, ROUTER);
    ByteArrayOutputStream heard = new ByteArrayOutputStream();
    try (socket) {
      socket.getOutputStream().write(ByteBufUtil.getBytes(hello));
      for (int b = socket.getInputStream().read(); b >= 0; b = socket.getInputStream().read()) {
        heard.write(b);
        if (heard.toString(StandardCharsets.ISO_8859_1).contains(OneNode.CLUSTER)) {
          break;
        }
      }
    } catch (IOException refused) {
      // What was heard before counts.
    } finally {
      hello.release();
    }
    return heard.toString(StandardCharsets.ISO_8859_1);
  }

  private static Socket plain() throws IOException {
    return new Socket("127.0.0.1", cluster.node.peerPort());
  }

  private static String heardWith(Identity shown) throws Exception {
    try (Socket socket = plain()) {
      return heardBy(Pki.client(shown, Pki.PEER).secure(socket, "127.0.0.1"));
    } catch (IOException refused) {
      return "";
    }
  }

  @Test
  void onlyAPeersCertificateLearnsTheClustersName() throws Exception {
    assertTrue(heardWith(Pki.identity(Pki.OURS, "peer")).contains(OneNode.CLUSTER));
    assertEquals("", heardBy(plain()), "without TLS");
    assertEquals("", heardWith(null), "without a certificate");
    assertEquals("", heardWith(Pki.identity(Pki.OTHER, "peer")), "of another authority");
    assertEquals("", heardWith(Pki.identity(Pki.OURS, "client")), "a client's, of the same one");
    assertEquals("", heardWith(Pki.identity(Pki.OURS, "server")), "what clients are shown");
  }

  private static long failed(Tls tls) {
    return Pki.measured(tls, MetricName.TLS_HANDSHAKES, "peers,failed");
  }

  @Test
  void routersAndNodesOfAnotherAuthorityDoNotJoin() throws StartupException {
    Map<String, String> joining = Pki.otherPeer();
    joining.put("cluster.seeds", "127.0.0.1:" + cluster.node.peerPort());
    Tls ofNode = Pki.open(Pki.otherPeer());
    Tls ofRouter = Pki.open(Pki.otherPeer());
    try (Router plain = cluster.startRouter(Tls.NONE, Map.of());
        Router router = cluster.startRouter(ofRouter, Map.of());
        Node node = Node.start(cluster.config(joining, 2), ofNode)) {
      Await.until(
          "each has tried several times",
          Await.PATIENCE,
          () -> failed(ofNode) >= 3 && failed(ofRouter) >= 3);
      assertFalse(plain.ready().isDone());
      assertFalse(router.ready().isDone());
      assertFalse(node.isMember());
      assertEquals(1, cluster.node.map().nodes().size());
      assertEquals(1, cluster.node.members().size());
    }
  }

  private static PeerNetwork.Listener link(TlsLayer from, TlsLayer to, CountDownLatch ends) {
    PeerNetwork.Listener listener =
        new NettyPeerNetwork(loops, new Tls(null, to, PeerSecret.NONE))
            .listen(ANY_PORT, ROUTER, loop -> new Greeted(ends));
    PeerTarget target = PeerTarget.anybodyAt(new InetSocketAddress("127.0.0.1", listener.port()));
    new NettyPeerNetwork(loops, new Tls(null, from, PeerSecret.NONE))
        .connect(loops.all().getFirst(), target, ROUTER, new Greeted(ends));
    return listener;
  }

  /** Who has taken a node's address, and has the certificate of a router's client port. */
  @Test
  void aPeerDoesNotTalkToAServerOfTheSameAuthority() throws StartupException {
    Tls own = Pki.open(Pki.settings());
    CountDownLatch ends = new CountDownLatch(2);
    try (PeerNetwork.Listener _ = link(own.peers(), own.clients(), ends)) {
      Await.until("it has tried several times", Await.PATIENCE, () -> failed(own) >= 3);
      assertEquals(2, ends.getCount());
    }
  }

  @ParameterizedTest
  @CsvSource({"none, optional", "optional, none", "optional, required", "required, optional"})
  void neighbouringStepsOfAChangeOverUnderstandEachOther(String from, String to) throws Exception {
    CountDownLatch ends = new CountDownLatch(2);
    try (PeerNetwork.Listener _ = link(layer(from), layer(to), ends)) {
      assertTrue(ends.await(Await.PATIENCE.toSeconds(), TimeUnit.SECONDS));
    }
  }

  private static TlsLayer layer(String mode) throws StartupException {
    return mode.equals("none") ? null : Pki.open(Pki.settings("tls.peers.mode", mode)).peers();
  }
}
