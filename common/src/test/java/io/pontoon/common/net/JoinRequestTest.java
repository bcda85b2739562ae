package io.pontoon.common.net;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.protocol.JoinRequest;
import io.pontoon.common.protocol.Moved;
import io.pontoon.common.topology.ClientPorts;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class JoinRequestTest {
  @Test
  void isRefusedWithoutAHostOrWithPortsThatAreNone() {
    assertRefused("", 7001, 0);
    assertRefused("h", 0, 0);
    assertRefused("h", 65_536, 0);
    assertRefused("h", 1, -1);
    assertRefused("h", 1, 65_536);
    assertRefused("h".repeat(256), 1, 0);
  }

  private static void assertRefused(String host, int port, int clientPort) {
    assertThrows(
        IllegalArgumentException.class,
        () -> new JoinRequest(host, port, new ClientPorts(clientPort, 1), "", 0));
  }

  @Test
  void noReplyOfRespIsTakenForTurnedAway() {
    for (String resp : new String[] {"+a\r", ":1\r", "-E\r", "_\r\n", "$-1\r\n", "#t\r\n"}) {
      byte[] bytes = resp.getBytes(StandardCharsets.US_ASCII);
      assertFalse(Moved.is(bytes, 0, bytes.length));
    }
    for (int slot : new int[] {0, 16_383, 16_384, Moved.FOLLOWS}) {
      assertTrue(Moved.is(Moved.reply(slot), 0, 3));
    }
  }
}
