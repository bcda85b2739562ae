package io.pontoon.common.env;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Files and directories that only their owner can read, whatever the process's umask is. */
@NullMarked
public final class PrivateFiles {
  private static final Set<PosixFilePermission> FILE = PosixFilePermissions.fromString("rw-------");
  private static final Set<PosixFilePermission> DIRECTORY =
      PosixFilePermissions.fromString("rwx------");

  private PrivateFiles() {}

  /**
   * Creates the directory with access for its owner only, or restricts an existing empty one
   * likewise. A directory that has content, or that everyone can write, may serve other purposes
   * and keeps its mode.
   */
  public static void createDirectory(Path directory) throws IOException {
    Files.createDirectories(directory);
    if (isPosix(directory)
        && !Files.getPosixFilePermissions(directory).contains(PosixFilePermission.OTHERS_WRITE)
        && isEmpty(directory)) {
      restrict(directory);
    }
  }

  private static boolean isEmpty(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.allMatch(entry -> entry.endsWith("lost+found"));
    }
  }

  /** Opens a file for reading and writing, and creates it if necessary. */
  static FileChannel open(Path file) throws IOException {
    FileAttribute<?>[] mode =
        isPosix(file)
            ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(FILE)}
            : new FileAttribute<?>[0];
    return FileChannel.open(
        file,
        Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
        mode);
  }

  /** Removes all access for other users. Does nothing where the mode cannot be changed. */
  static void restrict(Path path) throws IOException {
    try {
      if (isPosix(path)) {
        Files.setPosixFilePermissions(path, Files.isDirectory(path) ? DIRECTORY : FILE);
      }
    } catch (FileSystemException notPermitted) {
      // A mounted volume may belong to another user, or have fixed modes.
    }
  }

  private static boolean isPosix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }
}
