package io.pontoon.tests.release;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The files that are stored for one release. */
record ReleaseRecord(Path directory) {
  static List<ReleaseRecord> all() throws IOException, URISyntaxException {
    Path root = Path.of(ReleaseRecord.class.getResource("/releases").toURI());
    try (Stream<Path> directories = Files.list(root)) {
      return directories.sorted().map(ReleaseRecord::new).toList();
    }
  }

  /** The names of the commands that clients could send, as the command table has them. */
  List<String> rows() {
    try (Stream<String> names = Files.lines(surface())) {
      return names
          .filter(name -> name.startsWith("command "))
          .map(name -> name.split(" ", -1)[1])
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Path surface() {
    return directory.resolve("surface.txt");
  }

  Path contents() {
    return directory.resolve("contents.txt");
  }

  Path checksums() {
    return directory.resolve("checksums.txt");
  }

  Path data() {
    return directory.resolve("data.zip");
  }

  /** The continuous backup of the same data. Releases before 0.5.0 have none. */
  Path archive() {
    return directory.resolve("archive.zip");
  }

  Path conversations() {
    return directory.resolve("conversations.resp.gz");
  }

  /**
   * The data directory that the first release wrote. That release has this file instead of {@link
   * #data}, because its format must be converted with {@code pontoon migrate}.
   */
  Path firstFormat() {
    return directory.resolve("first-format.zip");
  }

  static void pack(Path directory, Path file) throws IOException {
    URI uri = URI.create("jar:" + file.toUri());
    try (FileSystem zip = FileSystems.newFileSystem(uri, Map.of("create", "true"))) {
      copy(directory, zip.getPath("/"));
    }
  }

  static void unpack(Path file, Path directory) throws IOException {
    try (FileSystem zip = FileSystems.newFileSystem(file)) {
      copy(zip.getPath("/"), directory);
    }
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
