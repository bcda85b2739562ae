package io.pontoon.common.net;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pontoon.common.protocol.JoinRequest;
import io.pontoon.common.topology.ClientPorts;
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
}
