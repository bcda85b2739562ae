package io.pontoon.node.legacy;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.env.Disk;
import io.pontoon.node.server.directory.NodeFiles;
import io.pontoon.node.store.cold.ColdTier;
import java.io.IOError;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Converts one data directory in place. It can be interrupted at any point and run again.
 *
 * <ol>
 *   <li>The new files are written to {@code migration/new} and verified. Until then the directory
 *       is unchanged, and the old build still starts on it.
 *   <li>The identity file is atomically replaced by a marker on which no build starts.
 *   <li>Each old file moves to {@code migration/old} and its new form takes its place, the identity
 *       file last.
 *   <li>{@code migration} is deleted.
 * </ol>
 */
@NullMarked
public final class DataMigration {
  private static final String WORK = "migration";
  private static final String NEW = "new";
  private static final String OLD = "old";
  private static final String MARKER = "marker";
  private static final byte[] UNFINISHED =
      "pontoon migrate\nis unfinished".getBytes(StandardCharsets.UTF_8);

  private static final List<String> REPLACED =
      List.of(LegacyFiles.WAL, LegacyFiles.SNAPSHOTS, LegacyFiles.STORES, LegacyFiles.MAP);

  private final Path directory;
  private final Path work;
  private final NodeConfig config;
  private final Runnable afterStep;
  private @Nullable ColdTier tier;

  /** {@code config} must be the settings with which the node applied its log. */
  public DataMigration(Path directory, NodeConfig config) {
    this(directory, config, () -> {});
  }

  /** {@code afterStep} lets a test interrupt the migration. */
  DataMigration(Path directory, NodeConfig config, Runnable afterStep) {
    this.directory = directory;
    this.work = directory.resolve(WORK);
    this.config = config;
    this.afterStep = afterStep;
  }

  /** Lets the verification load groups that are larger than the memory. */
  public DataMigration withTier(ColdTier shared) {
    tier = shared;
    return this;
  }

  /** Whether a node has ever used the directory, in any format. */
  public static boolean isDataDirectory(Path directory) {
    return Files.isRegularFile(directory.resolve(LegacyFiles.IDENTITY));
  }

  /**
   * Returns what was done, for the user.
   *
   * @throws Disk.DirectoryLockedException if a node runs on the directory
   * @throws IOException if a file is damaged or cannot be written
   */
  public String run() throws IOException {
    if (!isDataDirectory(directory)) {
      throw new IOException(directory + " is not a node's data directory: it has no identity file");
    }
    try (Disk disk = Disk.lock(directory)) {
      byte[] identity =
          Objects.requireNonNull(LegacyFiles.read(directory.resolve(LegacyFiles.IDENTITY)));
      String result = "already in the current format";
      if (Arrays.equals(identity, UNFINISHED)) {
        swap(disk);
        result = "finished an interrupted migration";
      } else if (NodeFiles.isFirstFormat(identity)) {
        result = "converted, " + convert(disk, identity) + " keys in its replicas";
        swap(disk);
      }
      deleteWork();
      return result;
    }
  }

  private long convert(Disk disk, byte[] identity) throws IOException {
    deleteWork();
    Disk workDisk = disk.directory(WORK);
    long keys;
    try {
      keys =
          new DirectoryConversion(directory, disk, workDisk.directory(NEW), config, identity)
              .run(tier);
    } catch (IOError ofTier) {
      deleteWork();
      throw ofTier;
    } catch (IOException | RuntimeException failed) {
      deleteWork();
      String cause = failed instanceof IOException ? failed.getMessage() : failed.toString();
      throw new IOException(directory + " was left unchanged: " + cause, failed);
    }
    afterStep.run();
    LegacyFiles.write(workDisk.directory(OLD), LegacyFiles.IDENTITY, identity);
    LegacyFiles.write(workDisk, MARKER, UNFINISHED);
    workDisk.syncDirectory();
    disk.syncDirectory();
    move(work.resolve(MARKER), directory.resolve(LegacyFiles.IDENTITY), disk);
    return keys;
  }

  private void swap(Disk disk) throws IOException {
    Path converted = work.resolve(NEW);
    if (!Files.exists(converted.resolve(LegacyFiles.IDENTITY))) {
      throw new IOException(
          converted + " is missing, so the migration cannot finish; restore it from a copy");
    }
    for (String name : REPLACED) {
      if (Files.exists(converted.resolve(name))) {
        if (Files.exists(directory.resolve(name))) {
          move(directory.resolve(name), work.resolve(OLD).resolve(name), disk);
        }
        move(converted.resolve(name), directory.resolve(name), disk);
      }
    }
    move(converted.resolve(LegacyFiles.IDENTITY), directory.resolve(LegacyFiles.IDENTITY), disk);
  }

  private void move(Path from, Path to, Disk disk) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    disk.directory(WORK).directory(OLD).syncDirectory();
    disk.syncDirectory();
    disk.directory(WORK).directory(NEW).syncDirectory();
    afterStep.run();
  }

  private void deleteWork() throws IOException {
    if (Files.exists(work)) {
      try (Stream<Path> files = Files.walk(work)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }
}
