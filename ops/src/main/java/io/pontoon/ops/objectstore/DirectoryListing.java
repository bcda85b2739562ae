package io.pontoon.ops.objectstore;

import io.pontoon.ops.objectstore.ObjectStore.Entry;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** One listing of a {@link DirectoryStore}. It keeps no more names in memory than it returns. */
@NullMarked
final class DirectoryListing {
  private final Path root;
  private final String prefix;
  private final String after;
  private final int limit;
  private final NavigableMap<String, Entry> found = new TreeMap<>();

  /** Whether the scan ignores names that sort after the greatest one already found. */
  private boolean isClosed;

  DirectoryListing(Path root, String prefix, String after, int limit) {
    this.root = root;
    this.prefix = prefix;
    this.after = after;
    this.limit = limit;
  }

  /**
   * Reads the listing. A scan of a directory can miss a new file and yet see a newer one. The
   * missed file would then look like a lost log object. So a second scan adds the missed names, up
   * to the greatest name that the first scan found.
   */
  List<Entry> read() throws IOException {
    String directory = prefix.substring(0, prefix.lastIndexOf('/') + 1);
    scan(directory);
    isClosed = true;
    if (!found.isEmpty()) {
      scan(directory);
    }
    return List.copyOf(found.values());
  }

  private void scan(String directory) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(root.resolve(directory))) {
      for (Path file : files) {
        String last = String.valueOf(file.getFileName());
        if (!last.startsWith(".") && mayBeWanted(directory + last)) {
          add(directory + last);
        }
      }
    } catch (NoSuchFileException absent) {
      // As in S3, a prefix without objects is empty.
    }
  }

  /**
   * Whether a file with this name, or any file in a directory with this name, can belong to the
   * listing.
   */
  private boolean mayBeWanted(String name) {
    return name.startsWith(prefix)
        && (name.compareTo(after) > 0 || (name + '/' + Character.MAX_VALUE).compareTo(after) > 0)
        && (!isClosed || name.compareTo(found.lastKey()) < 0)
        && !found.containsKey(name);
  }

  private void add(String name) throws IOException {
    try {
      BasicFileAttributes file =
          Files.readAttributes(root.resolve(name), BasicFileAttributes.class);
      if (file.isDirectory()) {
        scan(name + "/");
      } else if (name.compareTo(after) > 0) {
        found.put(name, new Entry(name, file.size()));
        isClosed |= found.size() >= limit;
        if (found.size() > limit) {
          found.pollLastEntry();
        }
      }
    } catch (NoSuchFileException deleted) {
      // Pruning may have deleted the file meanwhile.
    }
  }
}
