package io.pontoon.router.http;

import com.google.gson.JsonObject;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.pontoon.router.console.ConsoleState;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** The console's files and its data. It executes no command, so it adds nothing to the traffic. */
@NullMarked
final class ConsoleRoutes {
  private static final String POLICY =
      "default-src 'self'; img-src data:; base-uri 'none'; form-action 'none';"
          + " frame-ancestors 'none'";

  private ConsoleRoutes() {}

  static List<Route> of(ConsoleState state) {
    return List.of(
        file("/", "index.html", "text/html"),
        file("/console/style.css", "style.css", "text/css"),
        file("/console/app.js", "app.js", "text/javascript"),
        file("/console/activity.js", "activity.js", "text/javascript"),
        file("/console/elements.js", "elements.js", "text/javascript"),
        new Route(
            "GET",
            "/console/state",
            Route.Form.PLAIN,
            List.of(),
            (_, client) -> data(state, client)));
  }

  private static Route file(String path, String name, String type) {
    Route.Operation file = Resources.file("console/" + name, type + "; charset=utf-8");
    Route.Operation guarded =
        (request, client) -> {
          client.requirePermission("info"); // makes the browser ask for the password
          return file.run(request, client)
              .thenApply(response -> {
                response.headers().set(HttpHeaderNames.CONTENT_SECURITY_POLICY, POLICY);
                return response;
              });
        };
    return new Route("GET", path, Route.Form.PAGE, List.of(), guarded);
  }

  private static CompletableFuture<FullHttpResponse> data(ConsoleState state, GateClient client) {
    List.of("info", "nodes", "shards").forEach(client::requirePermission);
    JsonObject body = new JsonObject();
    body.addProperty("user", client.userName());
    return state
        .shownTo(client.permissions())
        .thenApplyAsync(
            snapshot -> {
              body.add("state", snapshot);
              return Responses.json(HttpResponseStatus.OK, body);
            },
            client.loop().scheduler());
  }
}
