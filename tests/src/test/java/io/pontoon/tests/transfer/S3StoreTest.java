package io.pontoon.tests.transfer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.ArchiveConfig;
import io.pontoon.ops.backup.S3Dump;
import io.pontoon.ops.objectstore.ObjectStore;
import io.pontoon.ops.objectstore.ObjectStore.Entry;
import io.pontoon.ops.objectstore.ObjectStore.Page;
import io.pontoon.ops.objectstore.StoreException;
import io.pontoon.ops.objectstore.StoreException.Kind;
import io.pontoon.tests.harness.SeaweedServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The S3 object store against SeaweedFS. */
@Tag("integration")
class S3StoreTest {
  private static SeaweedServer server;

  @BeforeAll
  static void start() {
    server = SeaweedServer.start();
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      server.close();
    }
  }

  @Test
  void objectsAreStoredListedAndDeleted() throws IOException {
    byte[] large = new byte[5_000_000];
    new SplittableRandom(1).nextBytes(large);
    try (ObjectStore store = server.open("a b/é/");
        ObjectStore neighbour = server.open("a b/é2")) {
      store.put("v1/x/log/1", large);
      store.put("v1/y/log/1", new byte[0]);
      neighbour.put("v1/z/log/1", new byte[1]);
      assertArrayEquals(large, store.get("v1/x/log/1"));
      assertArrayEquals(new byte[0], store.get("v1/y/log/1"));
      assertEquals(
          List.of(new Entry("v1/x/log/1", large.length), new Entry("v1/y/log/1", 0)),
          store.listAll(""));
      assertEquals(List.of("x", "y"), store.directories("v1/"));
      store.delete("v1/x/log/1");
      store.delete("v1/x/log/1");
      assertEquals(List.of("y"), store.directories("v1/"));
      assertFails(Kind.MISSING, "v1/x/log/1 is missing", () -> store.get("v1/x/log/1"));
    }
  }

  @Test
  @Tag("long")
  void listsFollowPages() throws IOException {
    try (ObjectStore store = server.open("pages")) {
      List<Entry> written = new ArrayList<>();
      for (int i = 0; i < ObjectStore.PAGE_ENTRIES_MAX + 7; i++) {
        written.add(new Entry("v1/%s/%05d".formatted(i < 600 ? "base" : "log", i), 0));
        store.put(written.getLast().name(), new byte[0]);
      }
      assertEquals(written, store.listAll("v1/"));
      Page first = store.list("v1/", "");
      assertEquals(new Page(written.subList(0, 1000), true), first);
      assertEquals(
          new Page(written.subList(1000, written.size()), false),
          store.list("v1/", first.entries().getLast().name()));
    }
  }

  @Test
  void aDumpTravelsInPartsAndOldOnesArePruned(@TempDir Path dir) throws Exception {
    byte[] content = new byte[(16 << 20) + 5];
    new SplittableRandom(2).nextBytes(content);
    List<String> names =
        List.of(
            "pontoon-20260101T000000Z.rdb",
            "pontoon-20260102T000000Z.rdb",
            "pontoon-20260103T000000Z.rdb");
    ArchiveConfig config = ArchiveConfig.read(null, server.environment(), Map.of());
    String url = server.url("dumps/" + names.get(2));
    try (ObjectStore store = server.open("dumps");
        S3Dump written = new S3Dump(url, config, server.environment());
        S3Dump read = new S3Dump(url, config, server.readOnlyEnvironment())) {
      store.put(names.get(0), new byte[1]);
      store.put(names.get(1), new byte[1]);
      assertFalse(read.exists());
      Path staged = Files.write(written.stage(dir), content);
      assertFails(Kind.DENIED, "s3:PutObject", () -> read.upload(staged));
      written.upload(staged);
      written.prune(2);
      assertTrue(read.exists());
      assertArrayEquals(content, Files.readAllBytes(read.download(dir)));
      assertEquals(names.subList(1, 3), store.listAll("").stream().map(Entry::name).toList());
    }
    assertEquals(0, dir.toFile().list().length);
  }

  @Test
  void missingRightsAndBucketsAreNamed() throws IOException {
    try (ObjectStore writer = server.open("rights");
        ObjectStore reader =
            SeaweedServer.open(server.url("rights"), server.readOnlyEnvironment());
        ObjectStore stranger =
            SeaweedServer.open(server.url("rights"), with("AWS_SECRET_ACCESS_KEY", "guess"));
        ObjectStore nowhere = SeaweedServer.open("s3://absent/x", server.environment())) {
      writer.put("a", new byte[3]);
      assertEquals(3, reader.get("a").length);
      assertEquals(List.of(new Entry("a", 3)), reader.listAll(""));
      assertFails(Kind.DENIED, "s3:PutObject", () -> reader.put("b", new byte[1]));
      assertFails(Kind.DENIED, "s3:DeleteObject", () -> reader.delete("a"));
      assertFails(Kind.DENIED, "AWS_SECRET_ACCESS_KEY", () -> stranger.get("a"));
      assertFails(Kind.INVALID, "bucket 'absent' does not exist", () -> nowhere.listAll(""));
      assertFails(Kind.INVALID, "bucket 'absent' does not exist", () -> nowhere.get("a"));
    }
  }

  @Test
  void aCredentialsFileIsReadAgain(@TempDir Path dir) throws IOException {
    Path file = dir.resolve("credentials");
    String profile = "[default]\naws_access_key_id = %1$s\naws_secret_access_key = %1$s-secret\n";
    try (ObjectStore store =
        SeaweedServer.open(
            server.url("rotated"), with("PONTOON_ARCHIVE_CREDENTIALS_FILE", file.toString()))) {
      assertFails(Kind.DENIED, "archive.credentials-file", () -> store.put("a", new byte[1]));
      Files.writeString(file, "writer-secret");
      String message = assertFails(Kind.DENIED, "[default]", () -> store.put("a", new byte[1]));
      assertFalse(message.contains("writer-secret"), message);
      Files.writeString(file, profile.formatted("reader"));
      assertFails(Kind.DENIED, "s3:PutObject", () -> store.put("a", new byte[1]));
      Files.writeString(file, profile.formatted("writer"));
      store.put("a", new byte[1]);
    }
  }

  @Test
  @Tag("long")
  void aStoreThatIsDownIsUnavailableUntilItReturns() throws IOException {
    try (SeaweedServer own = SeaweedServer.start();
        ObjectStore store = own.open("down")) {
      store.put("a", new byte[] {1});
      own.kill();
      assertFails(Kind.UNAVAILABLE, own.endpoint(), () -> store.put("b", new byte[1]));
      assertFails(Kind.UNAVAILABLE, own.endpoint(), () -> store.get("a"));
      assertFails(Kind.UNAVAILABLE, own.endpoint(), () -> store.listAll(""));
      own.restart();
      assertArrayEquals(new byte[] {1}, store.get("a"));
    }
  }

  private static Map<String, String> with(String variable, String value) {
    Map<String, String> environment = new HashMap<>(server.environment());
    environment.put(variable, value);
    return environment;
  }

  private static String assertFails(Kind kind, String words, Executable call) {
    StoreException failure = assertThrows(StoreException.class, call);
    assertEquals(kind, failure.kind(), failure.getMessage());
    assertTrue(failure.getMessage().contains(words), failure.getMessage());
    return failure.getMessage();
  }
}
