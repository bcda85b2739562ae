package io.pontoon.common.env;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** See {@link Disk#unnamed}. */
@NullMarked
record UnnamedFiles(Path parent) implements Disk {
  @Override
  public DiskFile open(String name) throws IOException {
    // On Unix the last option removes the name at once.
    FileChannel channel =
        FileChannel.open(
            Files.createTempFile(parent, "pontoon-", null),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
    return new FileDisk.OpenFile(name, parent, channel);
  }

  @Override
  public boolean exists(String name) {
    return false;
  }

  @Override
  public List<String> list() {
    return List.of();
  }

  @Override
  public void delete(String name) {
    // The system frees a file when it is neither open nor mapped.
  }

  @Override
  public void rename(String from, String to) throws IOException {
    throw new IOException("a temporary file cannot be renamed");
  }

  @Override
  public void syncDirectory() {
    // There are no names to make durable.
  }

  @Override
  public Disk directory(String name) {
    return this;
  }

  @Override
  public long freeBytes() {
    return parent.toFile().getUsableSpace();
  }

  @Override
  public long totalBytes() {
    return parent.toFile().getTotalSpace();
  }

  @Override
  public String describe() {
    return parent.toString();
  }

  @Override
  public void close() {
    // It holds no lock.
  }
}
