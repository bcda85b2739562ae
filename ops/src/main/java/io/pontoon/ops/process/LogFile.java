package io.pontoon.ops.process;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.rolling.RollingFileAppender;
import io.pontoon.ops.disk.DiskReserve;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/** A log file that takes only a little of a node's disk reserve. Further lines go to a stream. */
@NullMarked
final class LogFile extends RollingFileAppender<ILoggingEvent> {
  /** Enough for the lines that explain a full disk. */
  static final int RESERVE_BYTES_MAX = 1 << 20;

  private final Path directory;
  private final DiskReserve reserve;
  private final PrintStream overflow;

  /** What the file has taken since the disk last had space beyond the reserve. */
  private final AtomicLong takenBytes = new AtomicLong();

  LogFile(Path file, DiskReserve reserve, PrintStream overflow) {
    this.directory = file.toAbsolutePath().resolveSibling("");
    this.reserve = reserve;
    this.overflow = overflow;
    setFile(file.toString());
  }

  @Override
  protected void subAppend(ILoggingEvent event) {
    if (!reserve.isTouchedBy(directory, 0)) {
      takenBytes.set(0);
    } else {
      byte[] line = getEncoder().encode(event);
      if (takenBytes.addAndGet(line.length) > RESERVE_BYTES_MAX) {
        overflow.writeBytes(line);
        return;
      }
    }
    super.subAppend(event);
  }
}
