package io.pontoon.common.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuotaOverrideTest {
  @Test
  void whatItDoesNotNameStaysAsUsual() throws StartupException {
    QuotaOverride own =
        LimitConfig.OVERRIDES.parse("user:alice bytes=1kb  time=2s connections=0", "flag").get(0);
    assertEquals("alice", own.user());
    assertEquals(new Quota(1, 1024, 0, 4, 2_000, 0), own.over(new Quota(1, 2, 3, 4, 5, 0)));
  }

  @ParameterizedTest
  @CsvSource({
    "user:alice, it must be a list of user:NAME",
    "alice commands=1, it must be a list of user:NAME",
    "user:alice rate=1, is none of commands=",
    "user:alice commands=-1, expected a whole number from 0",
    "address:localhost commands=1, is not an IP address",
    "address:10.0.0.0/33 commands=1, is not an IP address"
  })
  void whatIsWrongIsSaid(String text, String complaint) {
    String said =
        assertThrows(StartupException.class, () -> LimitConfig.OVERRIDES.parse(text, "flag"))
            .getMessage();
    assertTrue(said.contains(complaint), said);
  }

  @Test
  void aNodeHandsItsLimitsToItsClientPorts() throws StartupException {
    NodeConfig node = NodeConfig.read(null, Map.of(), Map.of("limit.address.connections", "7"));
    RouterConfig ports = node.ofClientPort();
    assertEquals(new Quota(0, 0, 7, 0, 0, 0), LimitConfig.ADDRESS.in(ports));
  }
}
