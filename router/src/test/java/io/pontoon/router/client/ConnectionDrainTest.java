package io.pontoon.router.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.RouterConfig;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a router ends connections by itself. In replies {@code |} stands for a line's end. */
class ConnectionDrainTest {
  private static final int TEN_MINUTES = 600;

  private final RouterWorld world =
      new RouterWorld(RouterConfig.defaults().with(RouterConfig.DEADLINE, 300_000));
  private final FrontClient client = world.client();

  @Test
  void beforeItStopsASilentClientIsDisconnectedAtOnce() {
    assertEquals("+PONG|", client.send("PING\r\n").replies());
    world.pass(1);
    world.drain(10);
    assertFalse(client.isOpen());
    assertEquals(0, world.clients());
  }

  @Test
  void whoWaitsForAReplyGetsItFirst() {
    world.answering(false);
    client.send("INCR n\r\n");
    world.drain(10);
    world.pass(9);
    assertTrue(client.isOpen());
    world.answering(true);
    assertEquals(":1|", client.replies());
    assertFalse(client.isOpen());
  }

  @Test
  void whatIsUnderWayComesToItsEnd() {
    List<FrontClient> clients = Stream.generate(world::client).limit(3).toList();
    clients.get(0).send("*2\r\n$4\r\nECHO\r\n");
    clients.get(1).send("MULTI\r\n");
    clients.get(2).reading(false).send("ECHO " + "x".repeat(100) + "\r\n");
    world.pass(1);
    world.drain(10);
    world.pass(2);
    for (FrontClient one : clients) {
      assertTrue(one.isOpen());
    }
    clients.get(0).send("$2\r\nhi\r\n");
    clients.get(1).send("DISCARD\r\n");
    clients.get(2).reading(true);
    world.pass(1);
    for (FrontClient one : clients) {
      assertFalse(one.isOpen());
      assertTrue(one.replies().length() > 5, "it has its reply");
    }
  }

  @Test
  void whoSpeaksIsDisconnectedBehindTheReply() {
    client.send("PING\r\n").replies();
    world.drain(10);
    world.passMillis(300);
    assertTrue(client.isOpen(), "it may be about to send");
    assertEquals("$1|a|", client.send("ECHO a\r\n").replies());
    assertFalse(client.isOpen());
  }

  @Test
  void aClientThatOnlyPingsIsDisconnectedBehindItsSecondPing() {
    world.drain(10);
    assertEquals("+PONG|", client.send("PING\r\n").replies());
    assertTrue(client.isOpen());
    assertEquals("+PONG|", client.send("PING\r\n").replies());
    assertFalse(client.isOpen());
  }

  @ParameterizedTest
  @ValueSource(strings = {"ECHO a", "PING"})
  void theCommandBehindAPoolsPingIsStillServed(String earlier) {
    client.send(earlier + "\r\n").replies();
    world.drain(10);
    assertEquals("+PONG|", client.send("PING\r\n").replies());
    assertTrue(client.isOpen());
    assertEquals("$1|b|", client.send("ECHO b\r\n").replies());
    assertFalse(client.isOpen());
  }

  @Test
  void clientsThatWantToKnowAreToldAndLeaveByThemselves() {
    client.send("HELLO 3\r\nCLIENT MAINT_NOTIFICATIONS ON moving-endpoint-type none\r\n");
    assertTrue(client.replies().endsWith("+OK|"));
    world.pass(1);
    world.drain(10);
    String told = client.replies();
    assertTrue(told.matches(">4\\|\\$6\\|MOVING\\|:[0-9]+\\|:10\\|_\\|"), told);
    world.pass(6);
    assertTrue(client.isOpen());
    world.pass(2);
    assertFalse(client.isOpen());
  }

  @Test
  void aClientThatAsksForAnEndpointIsRefusedAndGetsNoNotice() {
    client.send("HELLO 3\r\n");
    for (String type : new String[] {"internal-ip", "external-fqdn", "nonsense"}) {
      client.replies();
      client.send("CLIENT MAINT_NOTIFICATIONS ON moving-endpoint-type " + type + "\r\n");
      assertTrue(client.replies().startsWith("-ERR this server names no new endpoint"));
    }
    world.pass(1);
    world.drain(10);
    assertEquals("", client.replies());
  }

  @Test
  void noticesArePushesAndTheseNeedResp3() {
    client.send("CLIENT MAINT_NOTIFICATIONS ON\r\nCLIENT MAINT_NOTIFICATIONS OFF\r\n");
    assertEquals(
        "-ERR maintenance notifications need RESP3: send HELLO 3 first|+OK|", client.replies());
  }

  @Test
  void silenceIsLimitedByTimeout() {
    client.send("CONFIG SET timeout 60\r\nCONFIG GET timeout\r\n");
    assertEquals("+OK|*2|$7|timeout|$2|60|", client.replies());
    world.answering(false);
    FrontClient waiting = world.client().send("INCR n\r\n");
    world.pass(50);
    assertTrue(client.send("PING\r\n").isOpen());
    world.pass(50);
    assertTrue(client.isOpen());
    world.pass(12);
    assertFalse(client.isOpen());
    assertTrue(waiting.isOpen(), "it is not the one who is silent");
    world.answering(true);
    assertEquals(":1|", waiting.replies());
  }

  @Test
  void aWrongTimeoutIsRefusedAsInRedis() {
    client.send("CONFIG SET timeout -1\r\nCONFIG SET timeout soon\r\n");
    String begin = "-ERR CONFIG SET failed (possibly related to argument 'timeout') - argument ";
    assertEquals(
        begin
            + "must be between 0 and 2147483647 inclusive|"
            + begin
            + "couldn't be parsed into an integer|",
        client.replies());
  }

  @Test
  void clientsThatCameTogetherLeaveOneByOneWhenTheyAreOld() {
    RouterWorld ageing =
        new RouterWorld(
            RouterConfig.defaults().with(RouterConfig.CONNECTION_AGE_MAX, TEN_MINUTES * 1_000));
    List<FrontClient> clients = Stream.generate(ageing::client).limit(40).toList();
    ageing.pass(TEN_MINUTES / 4 * 3 - 10);
    assertEquals(40, ageing.clients());
    ageing.pass(TEN_MINUTES / 8);
    assertTrue(ageing.clients() > 10 && ageing.clients() < 30, "left: " + ageing.clients());
    ageing.pass(TEN_MINUTES / 8 + 20);
    assertEquals(0, ageing.clients());
    clients.forEach(one -> assertFalse(one.isOpen()));
  }
}
