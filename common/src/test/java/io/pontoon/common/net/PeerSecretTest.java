package io.pontoon.common.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.protocol.Greeting;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.tls.PeerSecret;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The handshake between the two ends of a link, with and without a common secret. */
class PeerSecretTest {
  private static final String OLD = "the-old-secret-0123456789";
  private static final String NEW = "the-new-secret-0123456789";
  private static final Hello NODE = new Hello(Hello.Role.NODE, 1, "test", 7);
  private static final Hello ROUTER = new Hello(Hello.Role.ROUTER, 2, "test");
  private static final List<String> BOTH = List.of("connecting", "accepting");

  @TempDir Path dir;

  private Path file(String... lines) throws IOException {
    return Files.write(Files.createTempFile(dir, "peer", ".secret"), List.of(lines));
  }

  private PeerSecret required(String... lines) throws IOException, StartupException {
    return PeerSecret.open(file(lines), true);
  }

  private PeerSecret optional(String... lines) throws IOException, StartupException {
    return PeerSecret.open(file(lines), false);
  }

  private static EmbeddedChannel end(
      String name, PeerSecret secret, ClusterIdCheck id, List<String> up) throws Exception {
    PeerHandler handler =
        new PeerHandler() {
          @Override
          public void onFrame(PeerChannel from, byte kind, ByteBuf body) {
            up.add("a frame of the handshake reached the handler");
          }

          @Override
          public void onUp(PeerChannel peer) {
            up.add(name);
          }
        };
    boolean accepts = name.equals("accepting");
    PeerTarget target = PeerTarget.anybodyAt(InetSocketAddress.createUnresolved("node", 1));
    EmbeddedChannel channel = new EmbeddedChannel(false, false);
    PeerPipeline.addHandlers(
        channel, accepts ? null : target, accepts ? NODE : ROUTER, secret, id, handler);
    channel.register();
    return channel;
  }

  /** Returns the ends at which the link came up. */
  private static List<String> link(PeerSecret connecting, PeerSecret accepting) throws Exception {
    return link(connecting, ClusterIdCheck.ofRouter(), accepting, ClusterIdCheck.ofNode());
  }

  private static List<String> link(
      PeerSecret connecting, ClusterIdCheck router, PeerSecret accepting, ClusterIdCheck node)
      throws Exception {
    List<String> up = new ArrayList<>();
    List<EmbeddedChannel> ends =
        List.of(end("accepting", accepting, node, up), end("connecting", connecting, router, up));
    for (int turn = 0; turn < 4; turn++) {
      EmbeddedChannel to = ends.get((turn + 1) % 2);
      while (ends.get(turn % 2).readOutbound() instanceof ByteBuf frame) {
        if (to.isOpen()) {
          to.writeInbound(frame);
        } else {
          frame.release();
        }
      }
    }
    ends.forEach(EmbeddedChannel::finishAndReleaseAll);
    return up.stream().sorted().toList().reversed();
  }

  @Test
  void aCommonSecretOpensTheLink() throws Exception {
    assertEquals(BOTH, link(required(OLD), required(OLD)));
    assertEquals(BOTH, link(required(NEW, OLD), required(OLD)));
    assertEquals(BOTH, link(required(NEW), required(OLD, NEW)));
  }

  @Test
  void anotherSecretOrNoneOpensNeitherEnd() throws Exception {
    for (PeerSecret other : List.of(required(NEW), optional(NEW), PeerSecret.NONE)) {
      assertEquals(List.of(), link(other, required(OLD)));
      assertEquals(List.of(), link(required(OLD), other));
    }
  }

  @Test
  void aSecretIsIntroducedThroughTheOptionalMode() throws Exception {
    for (PeerSecret other : List.of(PeerSecret.NONE, optional(NEW), optional(OLD), required(OLD))) {
      assertEquals(BOTH, link(other, optional(OLD)));
      assertEquals(BOTH, link(optional(OLD), other));
    }
  }

  @Test
  void theOptionalModeCountsAWrongSecretAtBothEnds() throws Exception {
    PeerSecret connecting = optional(NEW);
    PeerSecret accepting = optional(OLD);
    link(connecting, accepting);
    link(PeerSecret.NONE, accepting);
    link(optional(OLD), accepting);
    assertEquals(1, connecting.counted(PeerSecret.Outcome.WRONG));
    for (PeerSecret.Outcome outcome : PeerSecret.Outcome.values()) {
      assertEquals(1, accepting.counted(outcome), outcome::name);
    }
  }

  @Test
  void aRouterStaysWithTheFirstClusterThatItMeets() throws Exception {
    for (PeerSecret secret : List.of(PeerSecret.NONE, required(OLD))) {
      ClusterIdCheck router = ClusterIdCheck.ofRouter();
      assertEquals(BOTH, link(secret, router, secret, nodeOf(1)));
      assertEquals(List.of(), link(secret, router, secret, nodeOf(2)));
      assertEquals(BOTH, link(secret, router, secret, nodeOf(0)));
      assertEquals(BOTH, link(secret, router, secret, nodeOf(1)));
    }
  }

  @Test
  void aClusterWithoutAnIdExecutesNothingForARouterOfAnother() {
    ClusterIdCheck node = ClusterIdCheck.ofNode();
    assertFalse(node.isEarlyFor(7), "an empty node has nothing to serve, and may relay the map");
    node.holdsReplicasWhen(() -> true);
    assertTrue(node.isEarlyFor(7));
    assertFalse(node.isEarlyFor(0));
    node.learn(7);
    assertFalse(node.isEarlyFor(7));
  }

  private static ClusterIdCheck nodeOf(long clusterId) {
    ClusterIdCheck node = ClusterIdCheck.ofNode();
    node.learn(clusterId);
    return node;
  }

  @Test
  void aChangedFileAppliesToNewLinksUnlessItIsInvalid() throws Exception {
    Path file = file(OLD);
    PeerSecret rotating = PeerSecret.open(file, true);
    Files.writeString(file, "\ufeff# rotated\r\n" + NEW + " \r\n\r\n");
    rotating.reload();
    assertEquals(List.of(), link(required(OLD), rotating));
    Files.writeString(file, "");
    rotating.reload();
    assertEquals(BOTH, link(required(NEW), rotating));
  }

  @Test
  void aShortSecretIsRefusedWithoutBeingShown() {
    String message = assertThrows(StartupException.class, () -> required("hunter2")).getMessage();
    assertTrue(message.contains("cluster.secret-file") && !message.contains("hunter2"), message);
  }

  @Test
  void aProofIsValidOnOneLinkAndInOneDirection() throws Exception {
    PeerSecret secret = required(OLD);
    SecretHandshake accepting = new SecretHandshake(secret, NODE, true);
    SecretHandshake connecting = new SecretHandshake(secret, ROUTER, false);
    Greeting first = accepting.greeting(null, 0);
    Greeting second = connecting.greeting(first, 0);
    assertNull(accepting.refusal(second, second.proofs()));
    assertNotNull(new SecretHandshake(secret, NODE, true).refusal(second, second.proofs()));
    assertNotNull(connecting.refusal(first, second.proofs()));
  }

  @Test
  void anEarlierReleaseReadsAGreetingAsItsHello() throws Exception {
    Record greeting = new SecretHandshake(optional(OLD), NODE, true).greeting(null, 5);
    ByteBuffer sent = ByteBuffer.wrap(MessageCodec.encode(greeting));
    assertEquals(NODE, MessageCodec.decode(Hello.class, sent));
    Greeting read = MessageCodec.decode(Greeting.class, ByteBuffer.wrap(MessageCodec.encode(NODE)));
    assertEquals(NODE, read.hello());
    assertFalse(read.hasChallenge() || read.requiresSecret());
  }
}
