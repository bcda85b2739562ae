package io.pontoon.router.request;

import io.pontoon.router.cluster.reply.Failure;
import java.util.function.Consumer;

/** Saves backups in files of this machine. */
@FunctionalInterface
public interface BackupFiles {
  /**
   * Saves all keys as they are at one moment.
   *
   * @param saved gets a line about what was saved, on any thread
   * @param failed is called instead when nothing was saved
   */
  void save(String file, Consumer<String> saved, Consumer<Failure> failed);
}
