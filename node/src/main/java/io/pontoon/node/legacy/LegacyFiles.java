package io.pontoon.node.legacy;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.env.Disk;
import io.pontoon.common.env.DiskFile;
import io.pontoon.node.server.directory.NodeFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads and converts the small files of a data directory: a length, a CRC32C and the content. */
@NullMarked
final class LegacyFiles {
  static final String IDENTITY = "identity";
  static final String MAP = "cluster-map";
  static final String STORES = "stores";
  static final String WAL = "wal";
  static final String SNAPSHOTS = "snapshots";

  private record Stores(List<Store> all) {}

  private record Store(int node, long id) {}

  private LegacyFiles() {}

  /**
   * Parses the old identity file, which has four lines: cluster, node, store id, and "member" or
   * "new".
   */
  static NodeFiles.Identity identity(byte[] content) {
    String[] lines = new String(content, StandardCharsets.UTF_8).split("\n", -1);
    if (lines.length != 4) {
      throw new IllegalArgumentException("its identity file has " + lines.length + " lines");
    }
    return new NodeFiles.Identity(
        lines[0],
        Integer.parseInt(lines[1]),
        Long.parseUnsignedLong(lines[2], 16),
        lines[3].equals("member"));
  }

  /**
   * Converts the old stores file, which has one line for each other node: its id and its store id.
   */
  static byte[] convertStores(byte[] content) {
    List<Store> all =
        new String(content, StandardCharsets.UTF_8)
            .lines()
            .map(line -> line.split(" ", -1))
            .map(pair -> new Store(Integer.parseInt(pair[0]), Long.parseUnsignedLong(pair[1], 16)))
            .toList();
    return MessageCodec.encode(new Stores(all));
  }

  /** The content of a file; null if there is none. */
  static byte @Nullable [] read(Path file) throws IOException {
    if (!Files.exists(file)) {
      return null;
    }
    byte[] whole = Files.readAllBytes(file);
    byte[] content = Arrays.copyOfRange(whole, Math.min(8, whole.length), whole.length);
    if (!Arrays.equals(whole, framed(content).array())) {
      throw new IOException(file + " is damaged: its length or checksum is wrong");
    }
    return content;
  }

  /** Writes and syncs a file; the caller syncs its directory. */
  static void write(Disk disk, String name, byte[] content) throws IOException {
    try (DiskFile file = disk.open(name)) {
      file.truncate(0);
      file.write(framed(content), 0);
      file.sync();
    }
  }

  private static ByteBuffer framed(byte[] content) {
    CRC32C crc = new CRC32C();
    crc.update(content);
    return ByteBuffer.allocate(8 + content.length)
        .putInt(content.length)
        .putInt((int) crc.getValue())
        .put(content)
        .flip();
  }
}
