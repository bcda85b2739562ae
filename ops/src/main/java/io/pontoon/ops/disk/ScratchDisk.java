package io.pontoon.ops.disk;

import io.pontoon.common.env.Disk;
import io.pontoon.common.env.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A tool's directory, whose files fail to grow before they take the reserve of a node. */
@NullMarked
public final class ScratchDisk implements Disk {
  private final Disk disk;
  private final Path root;
  private final DiskReserve reserve;

  /** {@code root} is a directory on the volume of {@code disk}. */
  public ScratchDisk(Disk disk, Path root, DiskReserve reserve) {
    this.disk = disk;
    this.root = root;
    this.reserve = reserve;
  }

  /** See {@link Disk#lock}. */
  public static Disk lock(Path directory) throws IOException {
    return new ScratchDisk(Disk.lock(directory), directory, AnnouncedReserves.OF_HOST);
  }

  @Override
  public DiskFile open(String name) throws IOException {
    return new CheckedFile(disk.open(name));
  }

  @Override
  public Disk directory(String name) throws IOException {
    return new ScratchDisk(disk.directory(name), root, reserve);
  }

  @Override
  public long freeBytes() {
    return Math.max(0, disk.freeBytes() - reserve.bytesAt(root));
  }

  @Override
  public boolean exists(String name) throws IOException {
    return disk.exists(name);
  }

  @Override
  public List<String> list() throws IOException {
    return disk.list();
  }

  @Override
  public void delete(String name) throws IOException {
    disk.delete(name);
  }

  @Override
  public void rename(String from, String to) throws IOException {
    disk.rename(from, to);
  }

  @Override
  public void syncDirectory() throws IOException {
    disk.syncDirectory();
  }

  @Override
  public long totalBytes() {
    return disk.totalBytes();
  }

  @Override
  public String describe() {
    return disk.describe();
  }

  @Override
  public void close() throws IOException {
    disk.close();
  }

  private final class CheckedFile implements DiskFile {
    private final DiskFile file;

    CheckedFile(DiskFile file) {
      this.file = file;
    }

    @Override
    public void write(ByteBuffer from, long position) throws IOException {
      reserve.check(root, from.remaining());
      file.write(from, position);
    }

    @Override
    public void allocate(long size) throws IOException {
      reserve.check(root, size - file.size());
      file.allocate(size);
    }

    @Override
    public String name() {
      return file.name();
    }

    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
      return file.read(into, position);
    }

    @Override
    public void truncate(long size) throws IOException {
      file.truncate(size);
    }

    @Override
    public void sync() throws IOException {
      file.sync();
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
