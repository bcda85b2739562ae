package io.pontoon.router.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.netty.handler.codec.http.FullHttpResponse;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class ApiRoutesTest {
  @Test
  void theDescriptionHasExactlyTheRoutesAndTheirParameters() throws IOException {
    Map<String, List<String>> served = new TreeMap<>(Map.of("GET /health", List.of()));
    ApiRoutes.ALL.forEach(
        route -> served.put(route.method() + " " + route.path(), route.parameters()));
    Map<String, List<String>> described = new TreeMap<>();
    try (InputStream in = ApiRoutes.class.getResourceAsStream("openapi.json")) {
      JsonElement description = JsonParser.parseString(new String(in.readAllBytes(), UTF_8));
      for (var path : description.getAsJsonObject().getAsJsonObject("paths").entrySet()) {
        for (var method : path.getValue().getAsJsonObject().entrySet()) {
          described.put(
              method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey(),
              queryParameters(method.getValue().getAsJsonObject()));
        }
      }
    }
    assertEquals(served, described);
  }

  private static List<String> queryParameters(JsonObject operation) {
    return (operation.get("parameters") instanceof JsonArray all ? all : new JsonArray())
        .asList().stream()
            .map(each -> each.getAsJsonObject().get("$ref").getAsString().replaceAll(".*/", ""))
            .filter(name -> !name.equals("key"))
            .toList();
  }

  @Test
  void onlyAnIndeterminateWriteHasAnUnknownOutcome() {
    Map.of(
            "INDETERMINATE token no reply", 504,
            "CLUSTERDOWN no leader", 503,
            "EXECABORT Transaction discarded because of: BUSY locked", 503,
            "OOM full", 507,
            "RATELIMITED later", 429,
            "ERR max number of clients reached", 429)
        .forEach((reply, status) -> {
          FullHttpResponse response =
              Responses.error(ApiException.ofReply(reply), Route.Form.PLAIN);
          assertEquals(status, response.status().code(), reply);
          assertEquals(
              status == 504,
              response.content().toString(UTF_8).contains("\"outcome\":\"unknown\""),
              reply);
        });
  }
}
