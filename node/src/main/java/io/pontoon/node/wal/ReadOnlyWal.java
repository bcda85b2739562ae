package io.pontoon.node.wal;

import io.pontoon.common.env.Disk;
import java.io.IOException;
import java.util.List;

/**
 * The log of a stopped node as that node would find it at its next start. No file is changed.
 *
 * @param groups ascending
 * @param replay their settled entries
 */
public record ReadOnlyWal(List<WalGroup> groups, WalReplay replay) {
  /**
   * Reads and checks all of it.
   *
   * @throws IOException as {@link Wal#open}
   */
  public static ReadOnlyWal open(Disk disk, WalConfig config) throws IOException {
    Recovery recovery = new Recovery(disk, config, new GroupTable(), false);
    List<WalGroup> groups = recovery.run();
    return new ReadOnlyWal(groups, recovery.replay(0));
  }
}
