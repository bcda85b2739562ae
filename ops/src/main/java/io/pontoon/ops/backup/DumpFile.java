package io.pontoon.ops.backup;

import io.pontoon.common.rdb.RdbTarget;
import io.pontoon.common.rdb.RdbWriter;
import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.disk.AnnouncedReserves;
import io.pontoon.ops.disk.DiskReserve;
import java.io.BufferedOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;

/**
 * A dump of a cluster's keys that is to be written. Until all of it is synced and was read again it
 * has another name, so that half a dump is never taken for a whole one.
 *
 * @param time of which its keys are, ms since 1970
 */
public record DumpFile(Path file, String cluster, long time, int groups, RdbTarget server) {
  private static final int BUFFER = 1 << 20;

  /** Where the keys come from. */
  @FunctionalInterface
  public interface Keys {
    /** Returns how many were written. */
    long write(RdbWriter to) throws IOException;

    /** The same keys; it also prints the damaged ones that are left out. */
    default Keys reportingTo(PrintWriter out) {
      return to -> {
        long count = write(to);
        to.damage().forEach(line -> out.println("note: " + line));
        return count;
      };
    }
  }

  public DumpFile(Path file, String cluster, long time, int groups) {
    this(file, cluster, time, groups, RdbTarget.DEFAULT);
  }

  static Path unfinished(Path file) {
    return file.resolveSibling(file.getFileName() + ".part");
  }

  /**
   * Returns how many keys it holds.
   *
   * @throws IOException when it cannot be written, or does not read as written; nothing is left
   *     then
   */
  public long save(Keys keys) throws IOException {
    return save(keys, AnnouncedReserves.OF_HOST);
  }

  /** As {@link #save(Keys)}, for a process that may have nodes of its own. */
  long save(Keys keys, DiskReserve reserve) throws IOException {
    Path unfinished = unfinished(file);
    Thread onInterrupt = new Thread(() -> unfinished.toFile().delete());
    Runtime.getRuntime().addShutdownHook(onInterrupt);
    try {
      write(unfinished, keys, reserve);
      long count = BackupSummary.read(unfinished).keys();
      Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
      try (FileChannel names = FileChannel.open(file.toAbsolutePath().getParent())) {
        names.force(true);
      }
      return count;
    } finally {
      Files.deleteIfExists(unfinished);
      Runtime.getRuntime().removeShutdownHook(onInterrupt);
    }
  }

  /**
   * As {@link #save(Keys)}, for the keys of an encrypted archive: only the owner may read the file.
   */
  public long savePrivately(Keys keys) throws IOException {
    Files.deleteIfExists(unfinished(file));
    Files.createFile(
        unfinished(file),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    return save(keys);
  }

  private void write(Path unfinished, Keys keys, DiskReserve reserve) throws IOException {
    try (FileChannel channel =
            FileChannel.open(
                unfinished,
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE);
        OutputStream out = new BufferedOutputStream(checked(channel, reserve), BUFFER)) {
      RdbWriter to =
          new RdbWriter((bytes, offset, count) -> write(out, bytes, offset, count), server);
      to.about(BackupSummary.CLUSTER, cluster);
      to.about(BackupSummary.TIME, Long.toString(time));
      to.about(BackupSummary.GROUPS, Integer.toString(groups));
      long count = keys.write(to);
      to.about(BackupSummary.KEYS, Long.toString(count));
      to.end();
      out.flush();
      channel.force(true);
    } catch (ServerException gone) {
      throw gone; // not a failure of this file
    } catch (UncheckedIOException failed) {
      throw failed.getCause();
    }
  }

  private OutputStream checked(FileChannel channel, DiskReserve reserve) {
    Path directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
    return new FilterOutputStream(Channels.newOutputStream(channel)) {
      @Override
      public void write(byte[] bytes, int offset, int count) throws IOException {
        reserve.check(directory, count);
        out.write(bytes, offset, count);
      }
    };
  }

  private static void write(OutputStream to, byte[] bytes, int offset, int count) {
    try {
      to.write(bytes, offset, count);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
