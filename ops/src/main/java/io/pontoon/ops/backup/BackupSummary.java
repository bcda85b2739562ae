package io.pontoon.ops.backup;

import io.pontoon.common.rdb.RdbException;
import io.pontoon.common.rdb.RdbReader;
import io.pontoon.common.rdb.ValueVisitor;
import io.pontoon.ops.transfer.key.DumpInput;
import io.pontoon.ops.transfer.key.IgnoredValue;
import io.pontoon.ops.transfer.key.TransferException;
import io.pontoon.ops.transfer.key.TransferReport;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;

/**
 * What a backup says of itself, in fields that Redis passes over, and how many keys it holds.
 *
 * @param cluster whose it is; empty for a dump that was written by something else
 * @param time of which its keys are, ms since 1970
 */
public record BackupSummary(String cluster, long time, int groups, long keys) {
  static final String CLUSTER = "pontoon-cluster";
  static final String TIME = "pontoon-time";
  static final String GROUPS = "pontoon-groups";
  static final String KEYS = "pontoon-keys";

  /**
   * Reads the whole file, and so sees whether it is as it was written.
   *
   * @throws IOException when it is not, or cannot be read
   */
  public static BackupSummary read(Path file) throws IOException {
    Found found = new Found();
    try (InputStream bytes = Files.newInputStream(file)) {
      RdbReader.read(DumpInput.of(bytes, file), found);
    } catch (RdbException | TransferException damaged) {
      throw new IOException(file + " is damaged: " + damaged.getMessage(), damaged);
    }
    if (found.said >= 0 && found.said != found.keys) {
      throw new IOException(
          file + " is damaged: it holds " + found.keys + " keys and should " + found.said);
    }
    return new BackupSummary(found.cluster, found.time, found.groups, found.keys);
  }

  @Override
  public String toString() {
    String of =
        cluster.isEmpty() ? "" : " of cluster " + cluster + " at " + Instant.ofEpochMilli(time);
    return TransferReport.shown(keys) + " keys" + of;
  }

  private static final class Found implements RdbReader.Content {
    private String cluster = "";
    private long time;
    private int groups;
    private long said = -1;
    private long keys;

    @Override
    public void about(String name, String value) {
      switch (name) {
        case CLUSTER -> cluster = value;
        case TIME -> time = Long.parseLong(value);
        case GROUPS -> groups = Integer.parseInt(value);
        case KEYS -> said = Long.parseLong(value);
        default -> {}
      }
    }

    @Override
    public ValueVisitor keyBegins(long database, byte[] key, long expireAt) {
      keys++;
      return IgnoredValue.INSTANCE;
    }

    @Override
    public void keyEnds() {
      // it was well
    }

    @Override
    public void untold(String what) {
      // of another program
    }

    @Override
    public void function(byte[] code) {
      // of a Redis
    }
  }
}
