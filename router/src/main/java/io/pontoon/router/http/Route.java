package io.pontoon.router.http;

import io.netty.handler.codec.http.FullHttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * One operation of the HTTP port.
 *
 * @param path as in the OpenAPI description; a final {@code {key}} matches the rest of the path
 * @param parameters the query parameters that it accepts
 */
@NullMarked
record Route(String method, String path, Form form, List<String> parameters, Operation operation) {
  private static final String KEY = "{key}";

  /** The shape of its responses. */
  enum Form {
    /** {@code success} with {@code data} or {@code error}. */
    PLAIN,
    /** {@code header}, counts and a numeric {@code code}. */
    COUNTED,
    /** A page that other sites may link to. Its errors are plain. */
    PAGE
  }

  /** Runs on the client's router loop, after the login. */
  @FunctionalInterface
  interface Operation {
    CompletableFuture<FullHttpResponse> run(ApiRequest request, GateClient client);
  }

  /** Whether its operation writes one key, and evaluates a {@link Precondition} atomically. */
  boolean writesOneKey() {
    return !method.equals("GET")
        && (hasKeyInPath() || path.endsWith("/key") || path.endsWith("/v1/set"));
  }

  boolean hasKeyInPath() {
    return path.endsWith(KEY);
  }

  /** The path before its key. */
  String prefix() {
    return path.substring(0, path.length() - KEY.length());
  }

  boolean matches(String requested) {
    return hasKeyInPath()
        ? requested.regionMatches(0, path, 0, path.length() - KEY.length())
        : requested.equals(path);
  }
}
