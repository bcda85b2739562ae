package io.pontoon.ops.backup;

import io.pontoon.common.command.RedisVersion;
import io.pontoon.common.rdb.RdbException;
import io.pontoon.common.rdb.RdbReader;
import io.pontoon.common.rdb.RdbWriter;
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
import java.util.Map;
import java.util.TreeMap;

/**
 * What a backup says of itself, in fields that Redis passes over, and how many keys it holds.
 *
 * @param cluster whose it is; empty for a dump that was written by something else
 * @param time of which its keys are, ms since 1970
 * @param options its cluster's CONFIG options, as far as they are known
 * @param predatesOptions whether it is from a release of Pontoon that saved none
 */
public record BackupSummary(
    String cluster,
    long time,
    int groups,
    long keys,
    Map<String, String> options,
    boolean predatesOptions) {
  static final String CLUSTER = "pontoon-cluster";
  static final String TIME = "pontoon-time";
  static final String GROUPS = "pontoon-groups";
  static final String KEYS = "pontoon-keys";

  /** Several times as many as there are, to bound what a foreign file can make a reader keep. */
  private static final int OPTIONS_MAX = 1000;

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
    boolean predatesOptions = !found.cluster.isEmpty() && found.options.isEmpty();
    if (predatesOptions && OldDumps.announcedRedis7(found.time, found.catalog)) {
      found.options.put(RedisVersion.OPTION, RedisVersion.V7_4.text());
    }
    return new BackupSummary(
        found.cluster,
        found.time,
        found.groups,
        found.keys,
        Map.copyOf(found.options),
        predatesOptions);
  }

  /** Whether it is a backup of Pontoon that does not tell which version its cluster announced. */
  public boolean lacksVersion() {
    return predatesOptions && !options.containsKey(RedisVersion.OPTION);
  }

  @Override
  public String toString() {
    String of =
        cluster.isEmpty() ? "" : " of cluster " + cluster + " at " + Instant.ofEpochMilli(time);
    return TransferReport.shown(keys) + " keys" + of;
  }

  private static final class Found implements RdbReader.Content {
    private String cluster = "";
    private final Map<String, String> options = new TreeMap<>();
    private String catalog = "";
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
        case RdbWriter.SEARCH_CATALOG -> catalog = value;
        default -> {
          if (name.startsWith(RdbWriter.OPTION) && options.size() < OPTIONS_MAX) {
            options.put(name.substring(RdbWriter.OPTION.length()), value);
          }
        }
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
