package io.pontoon.ops.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataFilesTest {
  @TempDir Path data;

  private Path aof(String manifest, String... parts) throws IOException {
    Path directory = Files.createDirectory(data.resolve("appendonlydir"));
    Files.writeString(directory.resolve("a.aof.manifest"), manifest);
    for (String part : parts) {
      Files.writeString(directory.resolve(part), "content");
    }
    return directory;
  }

  private List<String> names(Path path) {
    try (DataFiles files = DataFiles.at(path, data)) {
      return files.files().stream().map(file -> file.getFileName().toString()).toList();
    }
  }

  private void assertRefused(Path path, String text) {
    String message =
        String.valueOf(assertThrows(SourceException.class, () -> names(path)).getMessage());
    assertTrue(message.contains(text), message);
  }

  @Test
  void theBaseComesFirstAndHistoryIsLeftOut() throws IOException {
    Path directory =
        aof(
            """
            file old seq 1 type h
            file "with space" seq 2 type i startoffset 0
            file base seq 2 type b
            file last seq 3 type i
            """,
            "with space",
            "base",
            "last");
    for (Path named : List.of(directory, data, directory.resolve("a.aof.manifest"))) {
      assertEquals(List.of("base", "with space", "last"), names(named));
    }
  }

  @Test
  void onePartIsNotTakenForTheWhole() throws IOException {
    Path directory =
        aof(
            "file a.aof.1.base.rdb seq 1 type b\nfile a.aof.1.incr.aof seq 1 type i\n",
            "a.aof.1.base.rdb",
            "a.aof.1.incr.aof");
    assertRefused(directory.resolve("a.aof.1.base.rdb"), "only a part of an AOF");
  }

  @Test
  void aMissingPartIsNamed() throws IOException {
    assertRefused(data, "without an AOF manifest");
    assertRefused(aof("file base seq 1 type b\nfile gone seq 1 type i\n", "base"), "lists gone");
  }
}
