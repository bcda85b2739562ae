package io.pontoon.ops.process;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import ch.qos.logback.core.rolling.RolloverFailure;
import io.pontoon.common.env.PrivateFiles;
import io.pontoon.ops.disk.DiskReserve;
import io.pontoon.router.audit.AuditLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * The two files of the audit log. Each is rotated separately, so that login records never displace
 * change records. Logback's appenders are not used, because they discard lines when a write fails.
 */
@NullMarked
final class AuditFiles implements AuditLog.Output {
  /**
   * What each file may take of a node's reserve, so that the commands with which an operator
   * empties a full disk are recorded at once. Later records wait in memory.
   */
  static final int RESERVE_BYTES_MAX = 256 << 10;

  private final Path dir;
  private final long bytesMax;
  private final DiskReserve reserve;

  /** What each file has taken since the disk last had space beyond the reserve. */
  private final Map<Path, Integer> takenBytes = new HashMap<>();

  /** Creates the directory and the files, so that a wrong path stops the start. */
  AuditFiles(Path dir, long bytesMax, DiskReserve reserve) throws IOException {
    this.reserve = reserve;
    this.dir = dir;
    this.bytesMax = bytesMax;
    append(true, "");
    append(false, "");
  }

  /**
   * Appends a line. The file is reopened for each line, so other tools may move or remove the file
   * or its directory.
   */
  @Override
  public void append(boolean isChange, String line) throws IOException {
    // Leave an existing directory's permissions alone: a log collector may need to read it.
    if (!Files.isDirectory(dir)) {
      PrivateFiles.createDirectory(dir);
    }
    Path file = dir.resolve(isChange ? "changes.log" : "access.log");
    int taken =
        reserve.isTouchedBy(dir, line.length())
            ? takenBytes.getOrDefault(file, 0) + line.length()
            : 0;
    if (taken > RESERVE_BYTES_MAX) {
      reserve.check(dir, line.length());
    }
    if (Files.isRegularFile(file) && Files.size(file) + line.length() > bytesMax) {
      try {
        new LogRotation(file).rollover();
      } catch (RolloverFailure failure) {
        throw new IOException(failure.getMessage(), failure);
      }
    }
    try (FileChannel channel = FileChannel.open(file, CREATE, APPEND)) {
      ByteBuffer bytes = ByteBuffer.wrap(line.getBytes(StandardCharsets.US_ASCII));
      try {
        while (bytes.hasRemaining()) {
          channel.write(bytes);
        }
      } catch (IOException full) {
        if (bytes.position() > 0) { // Remove the partly written line.
          channel.truncate(channel.size() - bytes.position());
        }
        throw full;
      }
    }
    takenBytes.put(file, taken);
  }
}
