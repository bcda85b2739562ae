package io.pontoon.tests.bench;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.pontoon.ops.objectstore.DirectoryStore;
import io.pontoon.tests.bench.harness.Run;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Serves a directory on loopback as a read-only S3 bucket, and delays each reply. */
@NullMarked
final class SlowS3 implements AutoCloseable {
  static final String URL = "s3://bucket";
  private static final String ROOT = "/bucket/";
  private static final int PAGE_ENTRIES = 1_000;

  private final Path directory;
  private final long delayMillis;
  private final NavigableMap<String, Long> sizes = new TreeMap<>();
  private final HttpServer server;

  SlowS3(Path directory, long delayMillis) throws IOException {
    this.directory = directory;
    this.delayMillis = delayMillis;
    new DirectoryStore(directory).listAll("").forEach(each -> sizes.put(each.name(), each.size()));
    // Otherwise Nagle's algorithm adds 40 ms between the head and the body of a reply.
    System.setProperty("sun.net.httpserver.nodelay", "true");
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 256);
    server.setExecutor(Thread::startVirtualThread);
    server.createContext("/", this::answer);
    server.start();
  }

  /** The variables with which a command reaches this store. */
  Map<String, String> environment() {
    return Map.of(
        "PONTOON_ARCHIVE_ENDPOINT", "http://127.0.0.1:" + server.getAddress().getPort(),
        "AWS_ACCESS_KEY_ID", "bench",
        "AWS_SECRET_ACCESS_KEY", "bench");
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      Run.pause(delayMillis);
      URI request = exchange.getRequestURI();
      String name =
          request.getPath().substring(Math.min(ROOT.length(), request.getPath().length()));
      if (!name.isEmpty() && !sizes.containsKey(name)) {
        exchange.sendResponseHeaders(404, -1);
        return;
      }
      byte[] body =
          name.isEmpty()
              ? list(request.getQuery()).getBytes(StandardCharsets.UTF_8)
              : Files.readAllBytes(directory.resolve(name));
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private String list(String parameters) {
    Map<String, String> query =
        Stream.of(parameters.split("&"))
            .map(parameter -> (parameter + "=").split("=", -1))
            .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
    UnaryOperator<String> value = name -> query.getOrDefault(name, "");
    String prefix = value.apply("prefix");
    String after =
        Collections.max(
            List.of(prefix, value.apply("start-after"), value.apply("continuation-token")));
    StringBuilder xml = new StringBuilder("<ListBucketResult>");
    String name = after.equals(prefix) ? sizes.ceilingKey(after) : sizes.higherKey(after);
    for (int count = 0; name != null && name.startsWith(prefix); name = sizes.higherKey(after)) {
      if (count++ == PAGE_ENTRIES) {
        return xml
            + "<IsTruncated>true</IsTruncated><NextContinuationToken>%s</NextContinuationToken></ListBucketResult>"
                .formatted(after);
      }
      int end = query.containsKey("delimiter") ? name.indexOf('/', prefix.length()) + 1 : 0;
      after = end > 0 ? name.substring(0, end) + "~" : name;
      xml.append(
          end > 0
              ? "<CommonPrefixes><Prefix>" + name.substring(0, end) + "</Prefix></CommonPrefixes>"
              : "<Contents><Key>" + name + "</Key><Size>" + sizes.get(name) + "</Size></Contents>");
    }
    return xml + "<IsTruncated>false</IsTruncated></ListBucketResult>";
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
