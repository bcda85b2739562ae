package io.pontoon.ops.objectstore;

import io.pontoon.common.env.ErrorText;
import io.pontoon.ops.disk.AnnouncedReserves;
import io.pontoon.ops.objectstore.StoreException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * An object store in a directory, with one file for each object. A file is written under a hidden
 * name, synced and then renamed, so a crash never leaves half an object.
 */
@NullMarked
public final class DirectoryStore implements ObjectStore {
  private static final String UNFINISHED_PREFIX = ".unfinished-";

  /**
   * The maximum size of one write. The JDK copies each write through a direct buffer of the same
   * size, which the thread keeps.
   */
  private static final int WRITE_BYTES = 1 << 20;

  private final Path root;

  /** The first {@link #put} creates the directory. */
  public DirectoryStore(Path root) {
    this.root = root.toAbsolutePath().normalize();
  }

  @Override
  public void put(String name, byte[] content) throws StoreException {
    Path file = file(name);
    Path directory = Objects.requireNonNull(file.getParent());
    Path unfinished = directory.resolve(UNFINISHED_PREFIX + UUID.randomUUID());
    try {
      createDirectory(directory);
      AnnouncedReserves.OF_HOST.check(directory, content.length);
      try {
        write(unfinished, content);
        Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
      } finally {
        Files.deleteIfExists(unfinished);
      }
      sync(directory);
    } catch (IOException failed) {
      throw failure("write", name, failed);
    }
  }

  private static void write(Path file, byte[] content) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      for (int at = 0; at < content.length; ) {
        at +=
            channel.write(ByteBuffer.wrap(content, at, Math.min(WRITE_BYTES, content.length - at)));
      }
      channel.force(true);
    }
  }

  private static void createDirectory(Path directory) throws IOException {
    Path parent = directory.getParent();
    if (parent != null && !Files.isDirectory(directory)) {
      createDirectory(parent);
      Files.createDirectories(directory);
      sync(parent);
    }
  }

  private static void sync(Path directory) throws IOException {
    try (FileChannel names = FileChannel.open(directory)) {
      names.force(true);
    }
  }

  @Override
  public byte[] get(String name) throws StoreException {
    Path file = file(name);
    try (InputStream in = Files.newInputStream(file)) {
      long size = Files.size(file);
      if (size <= OBJECT_BYTES_MAX) {
        return in.readNBytes((int) size);
      }
    } catch (NoSuchFileException absent) {
      throw StoreException.missing(url(name), absent);
    } catch (IOException failed) {
      throw failure("read", name, failed);
    }
    throw StoreException.tooLarge(url(name));
  }

  @Override
  public Reads getAll(Iterator<Entry> objects) {
    return new ReadAhead(this, objects);
  }

  @Override
  public Page list(String prefix, String after) throws StoreException {
    List<Entry> entries = find(prefix, after, PAGE_ENTRIES_MAX + 1);
    boolean hasMore = entries.size() > PAGE_ENTRIES_MAX;
    return new Page(hasMore ? entries.subList(0, PAGE_ENTRIES_MAX) : entries, hasMore);
  }

  @Override
  public List<Entry> listAll(String prefix, String after) throws StoreException {
    return find(prefix, after, Integer.MAX_VALUE);
  }

  /**
   * Lists the directories that hold objects. It stops at the first object in each directory,
   * instead of listing them all.
   */
  @Override
  public List<String> directories(String prefix) throws StoreException {
    List<String> names = new ArrayList<>();
    List<Entry> first = find(prefix, "", 1);
    while (!first.isEmpty()) {
      String name = first.getFirst().name();
      int slash = name.indexOf('/', prefix.length());
      if (slash >= 0) {
        names.add(name.substring(prefix.length(), slash));
      }
      first =
          find(prefix, slash < 0 ? name : name.substring(0, slash + 1) + Character.MAX_VALUE, 1);
    }
    return names.stream().sorted().toList();
  }

  private List<Entry> find(String prefix, String after, int limit) throws StoreException {
    try {
      return new DirectoryListing(root, prefix, after, limit).read();
    } catch (IOException failed) {
      throw failure("list", prefix, failed);
    }
  }

  /**
   * Deletes an object and syncs its directory, because pruning relies on the order of its
   * deletions.
   */
  @Override
  public void delete(String name) throws StoreException {
    Path file = file(name);
    Path directory = Objects.requireNonNull(file.getParent());
    try {
      if (Files.deleteIfExists(file)) {
        sync(directory);
        if (!directory.equals(root)) {
          Files.delete(directory);
        }
      }
    } catch (DirectoryNotEmptyException | NoSuchFileException inUse) {
      // The directory has other objects, or another process has removed it.
    } catch (IOException failed) {
      throw failure("delete", name, failed);
    }
  }

  @Override
  public String url(String name) {
    return "file://" + root + (name.isEmpty() ? "" : "/" + name);
  }

  /**
   * The file of an object. Rejects a name that leads out of the directory, because names also come
   * from stored objects.
   */
  private Path file(String name) throws StoreException {
    if (name.indexOf('\0') >= 0
        || List.of(name.split("/", -1)).stream()
            .anyMatch(part -> part.isEmpty() || part.startsWith("."))) {
      throw new StoreException(
          Kind.INVALID, "'" + name + "' is not the name of an object in " + url(""), null);
    }
    return root.resolve(name);
  }

  private StoreException failure(String verb, String name, IOException cause) {
    String reason = ErrorText.of(cause);
    String start = "cannot " + verb + " " + url(name) + ": " + reason + "; ";
    String text = reason.toLowerCase(Locale.ROOT);
    if (cause instanceof AccessDeniedException || text.contains("read-only file system")) {
      return new StoreException(
          Kind.DENIED, start + "give this user permission to " + verb + " there", cause);
    }
    if (text.contains("no space left") || text.contains("quota exceeded")) {
      return new StoreException(
          Kind.FULL,
          start + "free space, or run 'pontoon archive prune' with a lower archive.retention",
          cause);
    }
    if (cause instanceof FileAlreadyExistsException
        || cause instanceof NotDirectoryException
        || text.contains("not a directory")) {
      return new StoreException(Kind.INVALID, start + "the URL must name a directory", cause);
    }
    return new StoreException(Kind.UNAVAILABLE, start + "check the disk or its mount", cause);
  }
}
