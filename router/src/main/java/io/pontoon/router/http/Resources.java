package io.pontoon.router.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** Files of the jar, read once and served from memory. */
@NullMarked
final class Resources {
  private Resources() {}

  static Route.Operation file(String name, String type) {
    try (InputStream in = Resources.class.getResourceAsStream(name)) {
      byte[] bytes = Objects.requireNonNull(in, name).readAllBytes();
      return (_, _) ->
          CompletableFuture.completedFuture(Responses.of(HttpResponseStatus.OK, type, bytes));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
