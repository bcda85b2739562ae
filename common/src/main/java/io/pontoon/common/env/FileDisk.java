package io.pontoon.common.env;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;

/** A directory of the machine's file system. */
final class FileDisk implements Disk {
  static final String LOCK_FILE = "LOCK";

  /** The bytes that each step of {@link #deleteGradually} frees. */
  private static final long FREED_BYTES = 2 << 20;

  private final Path directory;
  private final FileChannel lock; // null for a directory below a locked one
  private final DirectorySpace space;

  private FileDisk(Path directory, FileChannel lock, DirectorySpace space) {
    this.directory = directory;
    this.lock = lock;
    this.space = space;
  }

  static FileDisk lock(Path directory) throws IOException {
    PrivateFiles.createDirectory(directory);
    FileChannel channel = PrivateFiles.open(directory.resolve(LOCK_FILE));
    if (!tryLock(channel)) {
      channel.close();
      throw new DirectoryLockedException(directory.toString());
    }
    return new FileDisk(directory, channel, DirectorySpace.of(directory));
  }

  /**
   * The lock lives as long as the channel, and ends with the process however it ends: a crash
   * leaves nothing to clean up.
   */
  private static boolean tryLock(FileChannel channel) throws IOException {
    try {
      FileLock held = channel.tryLock();
      return held != null;
    } catch (OverlappingFileLockException heldByThisProcess) {
      return false;
    }
  }

  @Override
  public DiskFile open(String name) throws IOException {
    Path path = resolve(name);
    FileChannel channel = PrivateFiles.open(path);
    PrivateFiles.restrict(path); // an earlier release may have created it
    return new OpenFile(name, path, channel);
  }

  @Override
  public boolean exists(String name) {
    return Files.isRegularFile(resolve(name));
  }

  @Override
  public List<String> list() throws IOException {
    return list(directory);
  }

  static List<String> list(Path directory) throws IOException {
    List<String> names = new ArrayList<>();
    try (var paths = Files.newDirectoryStream(directory, Files::isRegularFile)) {
      for (Path path : paths) {
        String name = path.getFileName().toString();
        if (!name.equals(LOCK_FILE)) {
          names.add(name);
        }
      }
    }
    Collections.sort(names);
    return names;
  }

  @Override
  public void delete(String name) throws IOException {
    Files.deleteIfExists(resolve(name));
  }

  @Override
  public void deleteGradually(String name, BooleanSupplier isOpen) throws IOException {
    deleteInSteps(name, isOpen);
  }

  /** Returns the number of steps in which the file was shortened. */
  int deleteInSteps(String name, BooleanSupplier isOpen) throws IOException {
    Path path = resolve(name);
    if (!isLargeWithOneName(path)) {
      delete(name);
      return 0;
    }
    return FileSpace.freeInSteps(
        path,
        Files.size(path),
        FREED_BYTES,
        () -> {
          delete(name);
          syncDirectory(); // A crash must not leave a shortened file under the name.
          return !isOpen.getAsBoolean();
        });
  }

  /** Truncating a file with a hard link, or through a symbolic one, would destroy a user's copy. */
  private static boolean isLargeWithOneName(Path path) throws IOException {
    return path.getFileSystem().supportedFileAttributeViews().contains("unix")
        && Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)
        && Files.isWritable(path)
        && Files.size(path) > FREED_BYTES
        && Files.getAttribute(path, "unix:nlink").equals(1);
  }

  @Override
  public void rename(String from, String to) throws IOException {
    Files.move(
        resolve(from),
        resolve(to),
        StandardCopyOption.ATOMIC_MOVE,
        StandardCopyOption.REPLACE_EXISTING);
  }

  @Override
  public void syncDirectory() throws IOException {
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  @Override
  public Disk directory(String name) throws IOException {
    Path below = resolve(name);
    if (!Files.isDirectory(below)) {
      Files.createDirectory(below);
      syncDirectory();
    }
    PrivateFiles.restrict(below);
    return new FileDisk(below, null, DirectorySpace.of(below));
  }

  @Override
  public boolean mayHaveDirectory(String name) {
    return Files.isDirectory(resolve(name));
  }

  @Override
  public long freeBytes() {
    return space.freeBytes();
  }

  @Override
  public long totalBytes() {
    return space.totalBytes();
  }

  @Override
  public String describe() {
    return directory.toString();
  }

  @Override
  public void close() throws IOException {
    if (lock != null) {
      lock.close();
    }
  }

  private Path resolve(String name) {
    return resolve(directory, name);
  }

  static Path resolve(Path directory, String name) {
    if (name.isEmpty()
        || name.startsWith(".")
        || name.indexOf('/') >= 0
        || name.indexOf('\\') >= 0) {
      throw new IllegalArgumentException("not a plain file name: " + name);
    }
    return directory.resolve(name);
  }

  static int read(FileChannel channel, ByteBuffer into, long position) throws IOException {
    int total = 0;
    while (into.hasRemaining()) {
      int n = channel.read(into, position + total);
      if (n < 0) {
        break;
      }
      total += n;
    }
    return total;
  }

  record OpenFile(String name, Path path, FileChannel channel) implements DiskFile {
    /**
     * Linux caches a file in folios as large as the writes that created them, and each later write
     * and sync visits every block of its folio.
     */
    private static final int ZEROS = 32 << 10;

    private static final int ZEROS_PER_SYNC = 1 << 20;

    @Override
    public long size() throws IOException {
      return channel.size();
    }

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
      return FileDisk.read(channel, into, position);
    }

    @Override
    public void write(ByteBuffer from, long position) throws IOException {
      long at = position;
      try {
        while (from.hasRemaining()) {
          at += channel.write(from, at);
        }
      } catch (IOException failed) {
        throw isForWantOfSpace(failed, from.remaining())
            ? new NoSpaceException(path.toString())
            : failed;
      }
    }

    /** The system says it in words only, and those are in the user's language. */
    private boolean isForWantOfSpace(IOException failed, int bytes) {
      String words = String.valueOf(failed.getMessage());
      return words.contains("No space left on device")
          || words.contains("Disk quota exceeded")
          || path.toFile().getUsableSpace() < bytes;
    }

    @Override
    public void allocate(long size) throws IOException {
      long at = channel.size();
      if (at >= size) {
        return;
      }
      ByteBuffer zeros = ByteBuffer.allocateDirect((int) Math.min(ZEROS, size - at));
      for (long synced = at; at < size; ) {
        zeros.clear().limit((int) Math.min(zeros.capacity(), size - at));
        int length = zeros.remaining();
        write(zeros, at);
        at += length;
        if (at == size || at - synced >= ZEROS_PER_SYNC) {
          channel.force(true); // piece by piece: others wait for the same disk meanwhile
          synced = at;
        }
      }
    }

    @Override
    public void reserve(long size) throws IOException {
      if (channel.size() < size && !FileSpace.reserve(path, size)) {
        allocate(size);
      }
    }

    @Override
    public FileMapping map(long size, boolean isWritable) throws IOException {
      return SystemMapping.of(path, channel, size, isWritable);
    }

    @Override
    public void truncate(long size) throws IOException {
      channel.truncate(size);
    }

    @Override
    public void sync() throws IOException {
      try {
        channel.force(false);
      } catch (IOException failed) {
        // Some file systems allocate blocks only now.
        throw isForWantOfSpace(failed, 0) ? new NoSpaceException(path.toString()) : failed;
      }
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
