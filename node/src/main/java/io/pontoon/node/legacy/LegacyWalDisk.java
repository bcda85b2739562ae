package io.pontoon.node.legacy;

import io.pontoon.common.env.Disk;
import io.pontoon.common.env.DiskFile;
import io.pontoon.common.env.UnwritableDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/**
 * A read-only view of the first format's log that the current recovery code can read. The records
 * are the same; only the version in the segment header differs, which the view replaces.
 */
@NullMarked
record LegacyWalDisk(Disk disk) implements UnwritableDisk {
  private static final int HEADER = 64;
  private static final int VERSION_AT = 8;
  private static final int CRC_AT = HEADER - 4;
  private static final int LEGACY_VERSION = 2;
  private static final int VERSION = 1;

  @Override
  public DiskFile open(String name) throws IOException {
    return new Segment(disk.open(name));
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
  public long freeBytes() {
    return disk.freeBytes();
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

  private record Segment(DiskFile file) implements UnwritableDisk.File {
    @Override
    public int read(ByteBuffer into, long position) throws IOException {
      int start = into.position();
      int count = file.read(into, position);
      if (position == 0 && count >= HEADER) {
        ByteBuffer header = into.slice(start, HEADER).order(ByteOrder.LITTLE_ENDIAN);
        if (header.getInt(VERSION_AT) == LEGACY_VERSION && header.getInt(CRC_AT) == crc(header)) {
          header.putInt(VERSION_AT, VERSION).putInt(CRC_AT, crc(header));
        }
      }
      return count;
    }

    private static int crc(ByteBuffer header) {
      CRC32C crc = new CRC32C();
      crc.update(header.slice(0, CRC_AT));
      return (int) crc.getValue();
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
    public void close() throws IOException {
      file.close();
    }
  }
}
