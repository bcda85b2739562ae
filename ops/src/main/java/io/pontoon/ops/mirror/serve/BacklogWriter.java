package io.pontoon.ops.mirror.serve;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.pontoon.ops.mirror.BatchSink;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes each batch as one transaction to a backlog file, and hands it to the followers when it is
 * complete. Owned by the replay thread.
 */
@NullMarked
final class BacklogWriter implements BatchSink, Closeable {
  private static final Logger log = LoggerFactory.getLogger(BacklogWriter.class);
  private static final byte[] MULTI = "*1\r\n$5\r\nMULTI\r\n".getBytes(US_ASCII);
  private static final byte[] EXEC = "*1\r\n$4\r\nEXEC\r\n".getBytes(US_ASCII);
  private static final long RETRY_NANOS = 250_000_000;

  /** The backlog shrinks by whole files, so each holds only a small part of it. */
  private static final int FILES_MIN = 16;

  private static final long FILE_BYTES_MAX = 64 << 20;
  private static final int FILE_BATCHES_MAX = 4_096;

  private interface Write {
    void run() throws IOException;
  }

  private final DataDirectory directory;
  private final Followers followers;
  private final ReplayThread replay;
  private final MirrorStatus status;
  private final long bytesMax;
  private @Nullable OutputFile file;
  private int batchesInFile;

  /** The position of the open batch in its file; -1 if no batch is open. */
  private long batchStart = -1;

  BacklogWriter(
      DataDirectory directory,
      Followers followers,
      ReplayThread replay,
      MirrorStatus status,
      long bytesMax) {
    this.replay = replay;
    this.directory = directory;
    this.followers = followers;
    this.status = status;
    this.bytesMax = bytesMax;
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    if (batchStart < 0) {
      begin();
    }
    append(ByteBuffer.wrap(bytes, offset, length));
  }

  private void begin() throws IOException {
    if (file == null
        || file.size() >= Math.min(FILE_BYTES_MAX, limit() / FILES_MIN)
        || batchesInFile == FILE_BATCHES_MAX) {
      close();
      whenThereIsRoom(() -> file = directory.newBacklogFile());
      batchesInFile = 0;
    }
    batchStart = Objects.requireNonNull(file).size();
    append(ByteBuffer.wrap(MULTI));
  }

  private void append(ByteBuffer bytes) throws IOException {
    OutputFile to = Objects.requireNonNull(file);
    while (bytes.hasRemaining()) {
      whenThereIsRoom(() -> to.appendSome(bytes));
    }
  }

  @Override
  public void commit() throws IOException {
    if (batchStart < 0) {
      return;
    }
    OutputFile to = Objects.requireNonNull(file);
    append(ByteBuffer.wrap(EXEC));
    whenThereIsRoom(to::flush);
    long position = batchStart;
    long length = to.size() - position;
    long limit = limit();
    batchStart = -1;
    batchesInFile++;
    replay.publishStatus(); // It tells which followers may get this batch.
    followers
        .onLoop(() -> followers.commit(to.path(), position, length, limit))
        .forEach(directory::delete);
  }

  /** The backlog takes at most half of the space that it could have; dumps need the rest. */
  private long limit() {
    return Math.min(bytesMax, status.backlogBytes / 2 + directory.freeBytes() / 2);
  }

  @Override
  public void reset(String reason) throws IOException {
    log.warn("all followers must load a new dump: {}", reason);
    followers.onLoop(followers::reset).forEach(directory::delete);
    if (file != null) {
      directory.delete(file.path());
    }
    close();
    batchStart = -1;
  }

  /** Repeats a write while the disk is full, after deleting what no follower is reading. */
  private void whenThereIsRoom(Write write) throws IOException {
    while (true) {
      try {
        write.run();
        break;
      } catch (IOException failed) {
        if (!String.valueOf(failed.getMessage()).contains("No space left")) {
          throw failed;
        }
        makeRoom(failed);
      }
    }
    if (status.diskProblem != null) {
      status.diskProblem = null;
      log.info("the disk has room again");
    }
  }

  private void makeRoom(IOException full) throws IOException {
    Path open = file == null ? null : file.path();
    List<Path> unneeded = followers.onLoop(() -> followers.dropUnneeded(open));
    unneeded.forEach(directory::delete);
    if (!unneeded.isEmpty()) {
      return;
    } else if (status.diskProblem == null) {
      status.diskProblem = full.getMessage() + "; free some space, or enlarge the disk";
      log.error("{}. Until then, followers keep their last cut", status.diskProblem);
    }
    LockSupport.parkNanos(RETRY_NANOS);
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException("the mirror is stopping");
    }
  }

  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
      file = null;
    }
  }
}
