package io.pontoon.ops.mirror.serve;

import io.pontoon.common.env.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** Appends to a file through a buffer. A call that fails for lack of space may be repeated. */
@NullMarked
final class OutputFile implements Closeable {
  private static final int BUFFER_BYTES = 256 << 10;

  private final Path path;
  private final DiskFile file;
  private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
  private long flushed;

  OutputFile(Path path, DiskFile file) {
    this.path = path;
    this.file = file;
  }

  /** Appends some of the remaining bytes, and advances their position. */
  void appendSome(ByteBuffer bytes) throws IOException {
    if (!buffer.hasRemaining()) {
      flush();
    }
    int count = Math.min(bytes.remaining(), buffer.remaining());
    buffer.put(buffer.position(), bytes, bytes.position(), count);
    buffer.position(buffer.position() + count);
    bytes.position(bytes.position() + count);
  }

  /** Makes all bytes readable. They are not synced, since no file is used after a restart. */
  void flush() throws IOException {
    file.write(buffer.duplicate().flip(), flushed);
    flushed += buffer.position();
    buffer.clear();
  }

  Path path() {
    return path;
  }

  long size() {
    return flushed + buffer.position();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
