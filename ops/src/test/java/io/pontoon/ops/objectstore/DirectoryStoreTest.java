package io.pontoon.ops.objectstore;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pontoon.ops.objectstore.ObjectStore.Entry;
import io.pontoon.ops.objectstore.ObjectStore.Page;
import io.pontoon.ops.objectstore.StoreException.Kind;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class DirectoryStoreTest {
  @TempDir Path dir;

  @Test
  void objectsAreStoredListedAndDeleted() throws IOException {
    ObjectStore store = new DirectoryStore(dir.resolve("new"));
    assertEquals(List.of(), store.listAll(""));
    store.put("v1/a/1", new byte[9]);
    store.put("v1/a/1", new byte[] {1, 2});
    store.put("v1/a-b/1", new byte[0]);
    Files.write(dir.resolve("new/v1/a/.unfinished-1"), new byte[1]);
    assertArrayEquals(new byte[] {1, 2}, store.get("v1/a/1"));
    assertEquals(List.of(new Entry("v1/a-b/1", 0), new Entry("v1/a/1", 2)), store.listAll("v1/a"));
    assertEquals(List.of("a", "a-b"), store.directories("v1/"));
    store.delete("v1/a-b/1");
    store.delete("v1/a-b/1");
    assertFalse(Files.exists(dir.resolve("new/v1/a-b")));
    assertFails(Kind.MISSING, () -> store.get("v1/a-b/1"));
  }

  @Test
  void listsHavePages() throws IOException {
    List<Entry> written = new ArrayList<>();
    for (int i = 0; i < 1001; i++) {
      written.add(new Entry("%04d".formatted(i), 0));
      Files.createFile(dir.resolve(written.getLast().name()));
    }
    ObjectStore store = new DirectoryStore(dir);
    assertEquals(new Page(written.subList(0, 1000), true), store.list("", ""));
    assertEquals(new Page(written.subList(1, 1001), false), store.list("", "0000"));
  }

  @Test
  void aListingHasNoHoleWhileObjectsAreAdded() throws Exception {
    ObjectStore store = new DirectoryStore(dir);
    FutureTask<Void> writer =
        new FutureTask<>(() -> {
          for (int i = 0; i < 4_000; i++) {
            Files.createFile(dir.resolve("%04d".formatted(i)));
          }
          return null;
        });
    Thread.ofPlatform().start(writer);
    try {
      while (!writer.isDone()) {
        List<Entry> listed = store.listAll("");
        assertEquals(
            listed.isEmpty() ? 0 : Integer.parseInt(listed.getLast().name()) + 1, listed.size());
      }
    } finally {
      writer.get();
    }
  }

  @Test
  void impossibleRequestsAreInvalid() throws IOException {
    ObjectStore store = new DirectoryStore(dir.resolve("archive"));
    Files.createFile(dir.resolve("outside"));
    assertFails(Kind.INVALID, () -> store.get("../outside"));
    assertFails(Kind.INVALID, () -> store.delete(dir + "/outside"));
    assertFails(
        Kind.INVALID, () -> new DirectoryStore(dir.resolve("outside")).put("a", new byte[1]));
    assertFails(Kind.INVALID, () -> new DirectoryStore(dir.resolve("outside")).listAll(""));
    try (RandomAccessFile sparse = new RandomAccessFile(dir.resolve("huge").toFile(), "rw")) {
      sparse.setLength(ObjectStore.OBJECT_BYTES_MAX + 1);
    }
    assertFails(Kind.INVALID, () -> new DirectoryStore(dir).get("huge"));
  }

  private static void assertFails(Kind kind, Executable call) {
    StoreException failure = assertThrows(StoreException.class, call);
    assertEquals(kind, failure.kind(), failure.getMessage());
  }
}
