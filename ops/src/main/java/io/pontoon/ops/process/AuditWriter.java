package io.pontoon.ops.process;

import io.pontoon.common.config.AuditConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.ErrorText;
import io.pontoon.router.audit.AuditLog;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread that writes a process's audit records, so that no event loop waits for a disk. */
@NullMarked
final class AuditWriter implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(AuditWriter.class);
  private static final long POLL_NANOS = 50_000_000;
  private static final Duration CLOSE_WAIT = Duration.ofSeconds(3);

  private final List<AuditLog> sources = new CopyOnWriteArrayList<>();
  private final @Nullable Thread thread;
  private volatile boolean closed;
  private boolean isFailing;

  /** {@code output} is null while auditing is off. */
  AuditWriter(AuditLog.@Nullable Output output) {
    thread =
        output == null ? null : Thread.ofPlatform().name("audit").daemon().start(() -> run(output));
  }

  static AuditWriter start(RouterConfig config) throws StartupException {
    if (!AuditConfig.hasFiles(config)) {
      return new AuditWriter(AuditConfig.isEnabled(config) ? standardOutput() : null);
    }
    Path dir = config.get(AuditConfig.DIR);
    try {
      return new AuditWriter(
          new AuditFiles(dir, config.get(AuditConfig.FILE_SIZE), NodeReserves.OF_PROCESS));
    } catch (IOException e) {
      throw StartupException.storage(
          "audit.dir: cannot write in " + dir + ": " + ErrorText.of(e), e);
    }
  }

  /** Writes to standard output directly, because a PrintStream would hide a failed write. */
  private static AuditLog.Output standardOutput() {
    OutputStream out = new FileOutputStream(FileDescriptor.out);
    return (_, line) -> out.write(line.getBytes(StandardCharsets.US_ASCII));
  }

  void add(AuditLog source) {
    sources.add(source);
  }

  private void run(AuditLog.Output output) {
    while (!closed) {
      drain(output, false);
      LockSupport.parkNanos(POLL_NANOS);
    }
    drain(output, true);
  }

  private void drain(AuditLog.Output output, boolean isLast) {
    try {
      for (AuditLog source : sources) {
        source.drain(output, isLast);
      }
      if (isFailing) {
        log.warn("the audit log is writable again, and the buffered records were written");
      }
      isFailing = false;
    } catch (IOException e) {
      if (!isFailing) {
        log.error(
            "cannot write the audit log: {}; records wait in memory, so repair this before the"
                + " process stops",
            ErrorText.of(e));
      }
      isFailing = true;
    }
  }

  /** Writes what is left, but does not wait long for an output that hangs. */
  @Override
  public void close() {
    closed = true;
    if (thread == null) {
      return;
    }
    LockSupport.unpark(thread);
    try {
      var _ = thread.join(CLOSE_WAIT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    long lost = sources.stream().mapToLong(AuditLog::unwritten).sum();
    if (lost > 0) {
      log.error("{} audit records are lost, because they could not be written", lost);
    }
  }
}
