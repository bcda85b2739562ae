package io.pontoon.ops.objectstore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.pontoon.common.config.ArchiveConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.ops.objectstore.ObjectStore.Entry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A listing is complete or fails, whichever pages a compatible store gets wrong. */
final class S3ListingTest {
  private static final int PAGE = 2;
  private static final List<String> NAMES =
      List.of("v1/a/log/1", "v1/a/log/2", "v1/a/log/3", "v1/b/1", "v1/b/2", "v1/c/1", "v1/d/1");

  /** How a store differs from Amazon's. */
  enum Quirk {
    NO_TOKEN,
    EMPTY_TOKEN,
    NO_TOKEN_AND_NO_FLAG,
    STALE_TOKEN,
    EMPTY_PAGE,
    /**
     * The store supports neither continuation tokens nor start-after, so no listing can be
     * complete.
     */
    STUCK,
    /** The store accepts only prefixes with a slash, has no start-after, and lists in no order. */
    DIRECTORY_BUCKET
  }

  private HttpServer server;
  private volatile Quirk quirk;
  private volatile int struckPage;
  private final AtomicInteger pages = new AtomicInteger();

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/", this::answer);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void answer(HttpExchange exchange) throws IOException {
    Map<String, String> query = new HashMap<>();
    new QueryStringDecoder(exchange.getRequestURI())
        .parameters()
        .forEach((name, values) -> query.put(name, values.getFirst()));
    boolean isRefused =
        quirk == Quirk.DIRECTORY_BUCKET
            && (!query.get("prefix").endsWith("/") || query.containsKey("start-after"));
    byte[] body =
        (isRefused ? "<Error><Code>InvalidRequest</Code></Error>" : page(query)).getBytes(UTF_8);
    exchange.getResponseHeaders().add("Connection", "close");
    exchange.sendResponseHeaders(isRefused ? 400 : 200, body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  private String page(Map<String, String> query) {
    String prefix = query.get("prefix");
    String after = quirk == Quirk.STUCK ? "" : query.getOrDefault("start-after", "");
    boolean groups = query.containsKey("delimiter");
    List<String> all =
        NAMES.stream()
            .filter(name -> name.startsWith(prefix) && name.compareTo(after) > 0)
            .map(name -> groups ? name.substring(0, name.indexOf('/', prefix.length()) + 1) : name)
            .distinct()
            .toList();
    int first = Integer.parseInt(query.getOrDefault("continuation-token", "0"));
    boolean isStruck = pages.getAndIncrement() == struckPage || struckPage < 0;
    int end = Math.min(all.size(), isStruck && quirk == Quirk.EMPTY_PAGE ? first : first + PAGE);
    StringBuilder xml = new StringBuilder("<ListBucketResult>");
    for (String name :
        (quirk == Quirk.DIRECTORY_BUCKET ? all.reversed() : all).subList(first, end)) {
      xml.append(
          groups
              ? "<CommonPrefixes><Prefix>" + name + "</Prefix></CommonPrefixes>"
              : "<Contents><Key>" + name + "</Key><Size>1</Size></Contents>");
    }
    String flag = "<IsTruncated>" + (end < all.size()) + "</IsTruncated>";
    String token = end < all.size() ? "<NextContinuationToken>%s</NextContinuationToken>" : "";
    return xml
        + switch (isStruck ? quirk : Quirk.EMPTY_PAGE) {
          case NO_TOKEN, STUCK -> flag;
          case EMPTY_TOKEN -> flag + token.replace("%s", "");
          case NO_TOKEN_AND_NO_FLAG -> "";
          case STALE_TOKEN -> flag + token.replace("%s", Integer.toString(first));
          case EMPTY_PAGE, DIRECTORY_BUCKET -> flag + token.replace("%s", Integer.toString(end));
        }
        + "</ListBucketResult>";
  }

  private ObjectStore open(Quirk of) throws StartupException {
    quirk = of;
    struckPage = -1;
    return ObjectStores.open(
        "s3://bucket",
        ArchiveConfig.defaults(),
        Map.of(
            "AWS_ENDPOINT_URL", "http://127.0.0.1:" + server.getAddress().getPort(),
            "AWS_ACCESS_KEY_ID", "id",
            "AWS_SECRET_ACCESS_KEY", "secret"));
  }

  private static List<String> names(List<Entry> entries) {
    return entries.stream().map(Entry::name).toList();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "STUCK")
  void aListingIsWhole(Quirk of) throws Exception {
    try (ObjectStore store = open(of)) {
      for (int page = of == Quirk.EMPTY_PAGE ? 0 : -1; page < NAMES.size() / PAGE; page++) {
        struckPage = page;
        pages.set(0);
        assertEquals(NAMES, names(store.listAll("v1/")));
        pages.set(0);
        assertEquals(List.of("a", "b", "c", "d"), store.directories("v1/"));
      }
      assertEquals(NAMES.subList(1, 3), names(store.list("v1/a/l", "v1/a/log/1").entries()));
    }
  }

  @Test
  void aListingThatCannotGoOnFails() throws Exception {
    try (ObjectStore store = open(Quirk.STUCK)) {
      assertThrows(StoreException.class, () -> store.listAll("v1/"));
      assertThrows(StoreException.class, () -> store.directories("v1/"));
      assertThrows(StoreException.class, () -> store.list("v1/", "v1/b/1"));
    }
  }
}
