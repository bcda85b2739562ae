package io.pontoon.common.env;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * One directory of files. Names are plain (no separators); nothing here is durable until the call
 * that says so.
 *
 * <p>Safe for use by several threads at once; a single {@link DiskFile} is not. Every failure is an
 * {@link IOException}; after one from a write or a sync the caller must not trust what the file
 * holds. A thread that is interrupted inside a call loses the file it works on.
 */
public interface Disk extends Closeable {
  /**
   * Opens for reading and writing, creating an empty file where there is none. The name is durable
   * only after {@link #syncDirectory}.
   */
  DiskFile open(String name) throws IOException;

  boolean exists(String name) throws IOException;

  /** Names of the files here, in lexical order; subdirectories are not among them. */
  List<String> list() throws IOException;

  /** Deletes the file; it is no error when there is none. */
  void delete(String name) throws IOException;

  /**
   * Like {@link #delete}, but frees a large file in steps. A file system that discards freed blocks
   * otherwise stalls all reads and syncs of the disk, for most of a second per gigabyte. A file
   * that another program has open, such as a backup tool, keeps its content.
   *
   * @param isOpen is asked once the name is gone; a file that is still open keeps its content
   */
  default void deleteGradually(String name, BooleanSupplier isOpen) throws IOException {
    delete(name);
  }

  /**
   * Atomic; replaces what had the new name. Which name a crash leaves is open until {@link
   * #syncDirectory}.
   */
  void rename(String from, String to) throws IOException;

  /** Makes creations, deletions and renames of this directory durable. */
  void syncDirectory() throws IOException;

  /**
   * A directory below this one, created if absent and durable on return. It needs no closing and
   * holds no lock of its own.
   */
  Disk directory(String name) throws IOException;

  /** False if {@link #directory} would certainly create one. */
  default boolean mayHaveDirectory(String name) {
    return true;
  }

  /**
   * Bytes that can still be written to the file system that this directory is on, by all together;
   * {@link Long#MAX_VALUE} when there is no bound.
   */
  long freeBytes();

  /** Size of that file system; {@link Long#MAX_VALUE} when there is no bound. */
  long totalBytes();

  /** What an operator knows this directory as (its path), for messages. */
  String describe();

  /** Releases the lock; files that are still open stay usable and are closed by their owners. */
  @Override
  void close() throws IOException;

  /**
   * Opens a directory of the machine, creating it if absent, and holds it exclusively until closed.
   *
   * @throws DirectoryLockedException when this or another process holds it already
   */
  static Disk lock(Path directory) throws IOException {
    return FileDisk.lock(directory);
  }

  /**
   * Opens a directory of the machine in which nothing will be changed, and keeps a node out of it
   * until closed: everything that would change something throws.
   *
   * @throws DirectoryLockedException when a node holds it
   * @throws java.nio.file.NoSuchFileException when there is no such directory
   */
  static Disk readOnly(Path directory) throws IOException {
    return ReadOnlyDisk.open(directory);
  }

  /**
   * Temporary files on the file system of a directory. Each {@link #open} creates a new one that
   * has no name there, so no other user can open it, and even a killed process leaves nothing.
   */
  static Disk unnamed(Path directory) {
    return new UnnamedFiles(directory);
  }

  /**
   * There is no room for what was to be written; part of it may have been. Unlike after any other
   * failure, the same can be tried again once there is room.
   */
  final class NoSpaceException extends IOException {
    /** Redis's clients know these words; {@code file}: the one that was to grow. */
    public NoSpaceException(String file) {
      super(file + ": No space left on device");
    }
  }

  /** The data directory is in use; the message is one line that names it. */
  final class DirectoryLockedException extends IOException {
    public DirectoryLockedException(String directory) {
      super("data directory " + directory + " is locked by another running node");
    }
  }
}
