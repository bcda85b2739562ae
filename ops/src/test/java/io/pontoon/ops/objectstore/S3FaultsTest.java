package io.pontoon.ops.objectstore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.pontoon.common.config.ArchiveConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.ops.objectstore.ObjectStore.Entry;
import io.pontoon.ops.objectstore.ObjectStore.Page;
import io.pontoon.ops.objectstore.StoreException.Kind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** Replies that a real store cannot be made to give, from a scripted server on loopback. */
class S3FaultsTest {
  /** A reply whose body may be shorter than the length that it states. */
  private record Answer(int status, String body, int length) {
    Answer(int status, String body) {
      this(status, body, body.length());
    }
  }

  private record Request(String authorization, String md5, String encryption, String body) {}

  private final Queue<Answer> answers = new ConcurrentLinkedQueue<>();
  private final List<Request> requests = new CopyOnWriteArrayList<>();
  private HttpServer server;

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

  /** Sends the next scripted answer; the last one is repeated. */
  private void answer(HttpExchange exchange) throws IOException {
    requests.add(
        new Request(
            exchange.getRequestHeaders().getFirst("Authorization"),
            exchange.getRequestHeaders().getFirst("Content-MD5"),
            exchange.getRequestHeaders().getFirst("x-amz-server-side-encryption")
                + " "
                + exchange
                    .getRequestHeaders()
                    .getFirst("x-amz-server-side-encryption-aws-kms-key-id"),
            new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
    Answer answer = answers.size() > 1 ? answers.remove() : answers.element();
    exchange.sendResponseHeaders(answer.status(), answer.length() == 0 ? -1 : answer.length());
    exchange.getResponseBody().write(answer.body().getBytes(UTF_8));
    exchange.getResponseBody().flush();
    exchange.getResponseBody().close();
  }

  private ObjectStore open(Map<String, String> credentials) throws StartupException {
    Map<String, String> environment = new HashMap<>(credentials);
    environment.put("AWS_ENDPOINT_URL", "http://127.0.0.1:" + server.getAddress().getPort());
    return ObjectStores.open(
        "s3://bucket/p", ArchiveConfig.read(null, environment, Map.of()), environment);
  }

  private ObjectStore open() throws StartupException {
    return open(Map.of("AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", "secret"));
  }

  private static Answer error(int status, String code) {
    return new Answer(status, "<Error><Code>" + code + "</Code></Error>");
  }

  @ParameterizedTest
  @CsvSource({
    "507, XMinioStorageFull, FULL, free space, 1",
    "403, QuotaExceeded, FULL, quota, 1",
    "403, AccessDenied, DENIED, s3:PutObject, 1",
    "400, ExpiredToken, DENIED, expired, 3",
    "301, PermanentRedirect, INVALID, archive.region, 1",
    "404, NoSuchBucket, INVALID, create it, 1",
    "500, InternalError, UNAVAILABLE, health, 3"
  })
  void refusalsAreToldApart(int status, String code, Kind kind, String remedy, int attempts)
      throws StartupException {
    answers.add(error(status, code));
    try (ObjectStore store = open()) {
      StoreException failure =
          assertThrows(StoreException.class, () -> store.put("a", new byte[1]));
      assertEquals(kind, failure.kind(), failure.getMessage());
      assertTrue(failure.getMessage().contains(remedy), failure.getMessage());
      assertEquals(attempts, requests.size());
    }
  }

  @Test
  void aRefusalIsQuotedAndTheRightThatItNamesIsAdvised() throws StartupException {
    String words = "User x is not authorized to perform: kms:GenerateDataKey on key y";
    answers.add(
        new Answer(
            403, "<Error><Code>AccessDenied</Code><Message>" + words + "</Message></Error>"));
    try (ObjectStore store = open()) {
      String message =
          assertThrows(StoreException.class, () -> store.put("a", new byte[1])).getMessage();
      assertTrue(message.contains(words), message);
      assertTrue(message.endsWith("the permission kms:GenerateDataKey"), message);
    }
  }

  @ParameterizedTest
  @CsvSource({"auto, '', null null", "AES256, '', AES256 null", "auto, k, aws:kms k"})
  void anUploadAsksForServerSideEncryption(String sse, String key, String headers)
      throws Exception {
    answers.add(new Answer(200, ""));
    try (ObjectStore store =
        open(
            Map.of(
                "AWS_ACCESS_KEY_ID",
                "id",
                "AWS_SECRET_ACCESS_KEY",
                "secret",
                "PONTOON_ARCHIVE_SSE",
                sse,
                "PONTOON_ARCHIVE_SSE_KMS_KEY",
                key))) {
      store.put("a", new byte[1]);
    }
    assertEquals(headers, requests.getLast().encryption());
  }

  @Test
  void aReaderOutlastsAnOutage() throws Exception {
    answers.addAll(Collections.nCopies(3, error(503, "ServiceUnavailable")));
    answers.add(new Answer(200, "abc"));
    List<String> progress = new ArrayList<>();
    try (ObjectStore store = open()) {
      store.retryOutages(progress::add);
      assertArrayEquals("abc".getBytes(UTF_8), store.get("a"));
    }
    assertTrue(progress.getFirst().contains("HTTP 503"), progress::toString);
  }

  @Test
  void aTokenForACompatibleStoreIsExchangedThere() throws StartupException {
    String endpoint = "http://127.0.0.1:" + server.getAddress().getPort();
    ArchiveConfig config = ArchiveConfig.read(null, Map.of(), Map.of("archive.endpoint", endpoint));
    assertEquals(URI.create(endpoint), new S3Clients(config, Map.of()).stsEndpoint());
    assertEquals(
        URI.create(endpoint + "/sts"),
        new S3Clients(config, Map.of("AWS_ENDPOINT_URL_STS", endpoint + "/sts")).stsEndpoint());
  }

  @Test
  void aFailedPutIsRepeatedWithTheSameBytes() throws Exception {
    answers.addAll(List.of(error(500, "InternalError"), new Answer(200, "")));
    try (ObjectStore store = open()) {
      store.put("a", "abc".getBytes(UTF_8));
    }
    assertEquals(
        List.of("kAFQmDzST7DWlj99KOF/cg== abc", "kAFQmDzST7DWlj99KOF/cg== abc"),
        requests.stream().map(request -> request.md5() + " " + request.body()).toList());
  }

  @Test
  void aDownloadThatBreaksOffIsRepeatedAndAHugeOneRefused() throws Exception {
    answers.addAll(
        List.of(
            new Answer(200, "ab", 4),
            new Answer(200, "abcd"),
            new Answer(200, "a", ObjectStore.OBJECT_BYTES_MAX + 1)));
    try (ObjectStore store = open()) {
      assertArrayEquals("abcd".getBytes(UTF_8), store.get("a"));
      StoreException huge = assertThrows(StoreException.class, () -> store.get("a"));
      assertEquals(Kind.INVALID, huge.kind(), huge.getMessage());
    }
  }

  @Test
  void anEmptyPageDoesNotEndAList() throws Exception {
    String page = "<ListBucketResult><IsTruncated>%s</IsTruncated>%s</ListBucketResult>";
    answers.add(
        new Answer(200, page.formatted(true, "<NextContinuationToken>t</NextContinuationToken>")));
    answers.add(
        new Answer(
            200, page.formatted(false, "<Contents><Key>p/a</Key><Size>3</Size></Contents>")));
    try (ObjectStore store = open()) {
      assertEquals(new Page(List.of(new Entry("a", 3)), false), store.list("", ""));
    }
  }

  @Test
  void aWebIdentityTokenIsExchangedForCredentials(@TempDir Path dir) throws Exception {
    Path token = Files.writeString(dir.resolve("token"), "signed-token");
    answers.add(
        new Answer(
            200,
            """
            <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
            <AccessKeyId>lent</AccessKeyId><SecretAccessKey>s</SecretAccessKey>
            <SessionToken>t</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration>
            </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
            """));
    answers.add(new Answer(200, ""));
    try (ObjectStore store =
        open(Map.of("AWS_WEB_IDENTITY_TOKEN_FILE", token.toString(), "AWS_ROLE_ARN", "role"))) {
      store.put("a", new byte[1]);
    }
    assertTrue(requests.getFirst().body().contains("WebIdentityToken=signed-token"));
    assertTrue(requests.getLast().authorization().contains("Credential=lent/"));
    assertFalse(LoggerFactory.getLogger("software.amazon.awssdk").isErrorEnabled(), "logs tokens");
  }
}
