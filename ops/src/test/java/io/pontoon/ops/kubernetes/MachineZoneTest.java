package io.pontoon.ops.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads a machine's zone from a mock of the Kubernetes API on loopback. */
final class MachineZoneTest {
  @TempDir private Path account;

  @ParameterizedTest
  @CsvSource({
    "'', 0, topology.kubernetes.io/zone, eu-1a, 1",
    "'', 2, topology.kubernetes.io/zone, eu-1a, 3",
    "'', 99, topology.kubernetes.io/zone, '', 5",
    "'', 0, another-label, '', 1",
    "of-the-pod, 0, topology.kubernetes.io/zone, of-the-pod, 0"
  })
  void anEmptyZoneIsTheMachinesIfTheApiTells(
      String given, int refusals, String label, String expected, int requests) throws IOException {
    Files.writeString(account.resolve("token"), "token");
    Files.writeString(account.resolve("ca.crt"), "");
    AtomicInteger asked = new AtomicInteger();
    HttpServer api =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    api.createContext(
        "/api/v1/nodes/m1", call -> answer(call, asked.incrementAndGet() > refusals, label));
    api.start();
    try {
      URI address = URI.create("http://127.0.0.1:" + api.getAddress().getPort());
      Map<String, String> environment =
          new MachineZone(new ApiServer(account, address), pause -> {})
              .add(Map.of(MachineZone.MACHINE, "m1", "ZONE", given), "ZONE");
      assertEquals(expected, environment.get("ZONE"));
      assertEquals(requests, asked.get());
    } finally {
      api.stop(0);
    }
  }

  private static void answer(HttpExchange call, boolean permitted, String label)
      throws IOException {
    try (call) {
      byte[] body =
          ("{\"metadata\": {\"labels\": {\"" + label + "\": \"eu-1a\"}}}").getBytes(UTF_8);
      call.sendResponseHeaders(permitted ? 200 : 403, body.length);
      call.getResponseBody().write(body);
    }
  }
}
