package io.pontoon.ops.process;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.env.ErrorText;
import io.pontoon.common.env.PrivateFiles;
import io.pontoon.common.tls.TlsLayer;
import io.pontoon.ops.backup.BackupFile;
import io.pontoon.ops.client.Access;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.ServerException;
import io.pontoon.router.Router;
import io.pontoon.router.auth.AccessControl;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.request.BackupFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Backups that clients ask a process for ({@code BACKUP PATH}), one at a time. Clients must not
 * write wherever the process may: only below one directory, which its operator names.
 *
 * @param router of this process, which is asked for the keys as any other would be
 * @param tls of that port; null for none
 */
record SavedBackups(Path directory, String host, Router router, TlsLayer tls, AtomicBoolean busy)
    implements BackupFiles {
  /** Null when the operator names no directory. */
  static SavedBackups in(Path directory, String bind, Router router, TlsLayer tls) {
    String host = bind.equals("0.0.0.0") || bind.equals("::") ? "127.0.0.1" : bind;
    return directory.toString().isEmpty()
        ? null
        : new SavedBackups(
            directory.toAbsolutePath().normalize(), host, router, tls, new AtomicBoolean());
  }

  @Override
  public void save(String name, Consumer<String> saved, Consumer<Failure> failed) {
    Path file;
    try {
      file = directory.resolve(name).normalize();
    } catch (InvalidPathException unclear) {
      failed.accept(Failure.of("ERR invalid file name: " + unclear.getReason()));
      return;
    }
    if (!file.startsWith(directory) || file.equals(directory)) {
      failed.accept(
          Failure.of("ERR backups are saved below " + directory + ", see the setting backup.dir"));
    } else if (!busy.compareAndSet(false, true)) {
      failed.accept(Failure.of("BUSY another backup is being saved here"));
    } else {
      Thread.ofPlatform().name("backup").daemon().start(() -> write(file, saved, failed).run());
    }
  }

  /** Returns the call that reports the result; by then the next backup may begin. */
  private Runnable write(Path file, Consumer<String> saved, Consumer<Failure> failed) {
    try {
      if (!Files.isDirectory(file.getParent())) {
        PrivateFiles.createDirectory(file.getParent());
      }
      Access access =
          new Access(
              tls == null ? null : tls.self(),
              AccessControl.OWN_USER,
              router.access().ownPassword());
      Endpoint self = new Endpoint(new HostPort(host, router.port()), access);
      BackupFile backup =
          new BackupFile(self, file)
              .spillingTo(directory, MemoryFit.ofTool())
              .leavingFree(NodeReserves.OF_PROCESS);
      String summary = file + ": " + backup.save();
      return () -> saved.accept(summary);
    } catch (IllegalStateException | ServerException refused) {
      return () -> failed.accept(Failure.of("ERR " + refused.getMessage()));
    } catch (IOException broken) {
      return () -> failed.accept(Failure.of("ERR " + ErrorText.of(broken)));
    } finally {
      busy.set(false);
    }
  }
}
