package io.pontoon.router.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Test;

/** What one client can do to the others of its router: pause, kill and watch them. */
class ClientAdministrationTest {
  private final RouterWorld world = new RouterWorld();
  private final FrontClient admin = world.client();
  private final FrontClient other = world.client();

  @Test
  void aPauseOfWritesLetsReadsPassAndKeepsTheOrder() {
    assertEquals("+OK|", admin.send("CLIENT PAUSE 60000 WRITE\r\n").replies());
    assertEquals("$-1|", other.send("GET k\r\nSET k v\r\nGET k\r\n").replies());
    assertEquals("$-1|+OK|", admin.send("GET k\r\nCLIENT UNPAUSE\r\n").replies());
    assertEquals("+OK|$1|v|", other.replies());
  }

  @Test
  void aSecondPauseMakesTheFirstNoShorter() {
    admin.send("CLIENT PAUSE 2000 WRITE\r\nCLIENT PAUSE 1\r\n");
    other.send("PING\r\n");
    world.passMillis(1_999);
    assertEquals("", other.replies());
    world.passMillis(1);
    assertEquals("+PONG|", other.replies());
  }

  @Test
  void whatAKilledClientHadSentDuringAPauseIsNotCarriedOut() {
    admin.send("CLIENT PAUSE 1000 WRITE\r\n").replies();
    other.send("SET k v\r\n");
    assertEquals(":1|", admin.send("CLIENT KILL TYPE normal\r\n").replies());
    world.pass(2);
    assertFalse(other.isOpen());
    assertEquals(0, world.carriedOut());
  }

  @Test
  void aClientThatKillsItselfHasThatReplyAndNoMore() {
    assertEquals(
        "+OK|:2|",
        admin.send("SET k v\r\nCLIENT KILL USER default SKIPME no\r\nPING\r\n").replies());
    world.pass(60);
    assertFalse(admin.isOpen());
  }

  @Test
  void aMonitorSeesCommandsQuotedButNeitherPasswordsNorAdministration() {
    assertEquals("+OK|", admin.send("MONITOR\r\n").replies());
    other.send("set k \"a\\\"\\n\\xff\"\r\nCONFIG GET hz\r\nAUTH secret\r\n");
    String head = "+0.000000 [0 embedded] ";
    assertEquals(
        head + "\"set\" \"k\" \"a\\\"\\n\\xff\"|" + head + "\"AUTH\" \"(redacted)\"|",
        admin.replies());
    other.send("RAFT RAFT_REPLICATE AUTH secret\r\n");
    assertEquals(head + "\"RAFT\" \"RAFT_REPLICATE\" \"AUTH\" \"(redacted)\"|", admin.replies());
    assertEquals("+RESET|", admin.send("RESET\r\n").replies());
    other.send("PING\r\n");
    assertEquals("", admin.replies());
  }

  @Test
  void aNodeThatReportsNoTimesLeavesTheExecutionUnknown() {
    world.answering(false);
    other.send("CLIENT SETNAME app\r\nINCR k\r\n");
    world.passMillis(15);
    world.answering(true);
    other.send("GET k\r\n");
    assertEquals("*0|*0|", admin.send("SLOWLOG GET\r\nLATENCY HISTOGRAM incr\r\n").replies());
  }

  @Test
  void aCommandThatTheRouterAnswersItselfTakesTime() {
    world.creep(3_000_000);
    other.send("PING\r\n");
    world.creep(0);
    assertEquals(
        "*2|$4|ping|*4|$5|calls|:1|$14|histogram_usec|*2|:8388|:1|",
        admin.send("LATENCY HISTOGRAM ping\r\n").replies());
  }
}
