package io.pontoon.router.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

class ClientsTest {
  @Test
  void addressesAreWrittenAsInRedis() {
    assertEquals("127.0.0.1:39378", Connections.name(new InetSocketAddress("127.0.0.1", 39_378)));
    assertEquals("[::1]:39378", Connections.name(new InetSocketAddress("::1", 39_378)));
  }
}
