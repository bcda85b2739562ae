package io.pontoon.common.env;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/** A disk that rejects every change. */
@NullMarked
public interface UnwritableDisk extends Disk {
  @Override
  default void delete(String name) throws IOException {
    throw readOnly();
  }

  @Override
  default void rename(String from, String to) throws IOException {
    throw readOnly();
  }

  @Override
  default void syncDirectory() throws IOException {
    throw readOnly();
  }

  @Override
  default Disk directory(String name) throws IOException {
    throw readOnly();
  }

  private static IOException readOnly() {
    return new IOException("opened for reading only");
  }

  /** A file that rejects every change. */
  interface File extends DiskFile {
    @Override
    default void write(ByteBuffer from, long position) throws IOException {
      throw readOnly();
    }

    @Override
    default void allocate(long size) throws IOException {
      throw readOnly();
    }

    @Override
    default void truncate(long size) throws IOException {
      throw readOnly();
    }

    @Override
    default void sync() throws IOException {
      throw readOnly();
    }
  }
}
