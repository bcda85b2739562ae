package io.pontoon.ops.source;

import io.pontoon.common.env.ErrorText;
import io.pontoon.common.rdb.RdbInput;
import io.pontoon.ops.disk.AnnouncedReserves;
import io.pontoon.ops.disk.DiskReserve;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.NullMarked;

/**
 * A temporary file that one thread appends to and any thread reads. On Unix it has no name, so even
 * a killed process leaves nothing behind.
 */
@NullMarked
public final class SpoolFile implements AutoCloseable {
  /** Small appends share one look at the free space. */
  private static final int CHECKED_BYTES = 256 << 10;

  private final Path directory;
  private final DiskReserve reserve;
  private final FileChannel channel;
  private volatile long length;

  /** The length up to which the file is known to fit beside the reserve. */
  private long checkedLength;

  public SpoolFile(Path directory) {
    this(directory, AnnouncedReserves.OF_HOST);
  }

  SpoolFile(Path directory, DiskReserve reserve) {
    this.reserve = reserve;
    this.directory = directory;
    try {
      channel =
          FileChannel.open(
              Files.createTempFile(directory, "pontoon-import", null),
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  public long length() {
    return length;
  }

  public void append(byte[] bytes, int offset, int count) {
    ByteBuffer buffer = ByteBuffer.wrap(bytes, offset, count);
    long end = length + count; // only one thread appends
    try {
      if (end > checkedLength) {
        reserve.check(directory, (long) count + CHECKED_BYTES);
        checkedLength = end + CHECKED_BYTES;
      }
      while (buffer.hasRemaining()) {
        channel.write(buffer, end - buffer.remaining());
      }
    } catch (IOException e) {
      throw failure(e);
    }
    length = end;
  }

  /** Returns how many bytes were read; -1 at the end. */
  int read(long position, byte[] to, int at, int most) {
    int count = (int) Math.min(most, length - position);
    try {
      return count <= 0 ? -1 : channel.read(ByteBuffer.wrap(to, at, count), position);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Reads from the beginning. */
  public RdbInput.Source reader() {
    long[] position = {0};
    return (to, at, most) -> {
      int count = read(position[0], to, at, most);
      position[0] += Math.max(0, count);
      return count;
    };
  }

  private SourceException failure(IOException cause) {
    return new SourceException(
        "cannot use a temporary file in "
            + directory
            + ": "
            + ErrorText.of(cause)
            + "; name a directory with enough free space with --temp-dir",
        cause);
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      // The content is no longer needed, so the failure does not matter.
    }
  }
}
