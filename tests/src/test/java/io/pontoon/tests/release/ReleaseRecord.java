package io.pontoon.tests.release;

import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/** The files that are stored for one release. */
record ReleaseRecord(Path directory) {
  Path surface() {
    return directory.resolve("surface.txt");
  }

  Path contents() {
    return directory.resolve("contents.txt");
  }

  Path checksums() {
    return directory.resolve("checksums.txt");
  }

  void pack(Path dataDirectory) throws IOException {
    URI uri = URI.create("jar:" + archive().toUri());
    try (FileSystem zip = FileSystems.newFileSystem(uri, Map.of("create", "true"))) {
      copy(dataDirectory, zip.getPath("/"));
    }
  }

  void unpack(Path dataDirectory) throws IOException {
    try (FileSystem zip = FileSystems.newFileSystem(archive())) {
      copy(zip.getPath("/"), dataDirectory);
    }
  }

  private Path archive() {
    return directory.resolve("data.zip");
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path target = to.resolve(from.relativize(file).toString());
        Files.createDirectories(target.getParent());
        Files.copy(file, target);
      }
    }
  }

  @Override
  public String toString() {
    return directory.getFileName().toString();
  }
}
