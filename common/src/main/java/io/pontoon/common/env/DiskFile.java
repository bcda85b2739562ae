package io.pontoon.common.env;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * One open file, addressed by position. Owned by one thread at a time, though another may {@link
 * #sync} it. Direct buffers spare a copy.
 */
public interface DiskFile extends Closeable {
  String name();

  long size() throws IOException;

  /** Reads until the buffer is full or the file ends; returns the bytes read (0 at the end). */
  int read(ByteBuffer into, long position) throws IOException;

  /**
   * Writes all that remains of the buffer, growing the file where needed. Not durable before {@link
   * #sync}.
   */
  void write(ByteBuffer from, long position) throws IOException;

  /**
   * Grows the file to this size with zeros that are really written and synced, size included: a
   * later {@link #sync} of bytes inside it then need not update metadata, which makes it about
   * twice as fast. Does nothing to a file that is large enough.
   */
  void allocate(long size) throws IOException;

  /**
   * Grows the file to this size, with room on the disk for all of it, but writes nothing where the
   * system can do without: for what will be overwritten in few and large pieces. Durable after
   * {@link #sync}. Does nothing to a file that is large enough.
   */
  default void reserve(long size) throws IOException {
    allocate(size);
  }

  /**
   * Maps the first {@code size} bytes of the file, which may make it sparse. The mapping outlives
   * the file's closing. A writable one needs {@link #reserve} first, and need not be durable.
   */
  default FileMapping map(long size, boolean isWritable) throws IOException {
    throw new IOException(name() + " cannot be mapped");
  }

  /** Cuts the file; durable after {@link #sync}. */
  void truncate(long size) throws IOException;

  /**
   * {@code fdatasync}: on return all bytes written before, and the size needed to read them,
   * survive a power cut.
   */
  void sync() throws IOException;

  @Override
  void close() throws IOException;
}
