package io.pontoon.ops.backup;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.command.option.BackupOptions;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.env.Disk;
import io.pontoon.common.protocol.BackupPart;
import io.pontoon.common.protocol.BackupReply;
import io.pontoon.common.rdb.RdbTarget;
import io.pontoon.common.rdb.RdbWriter;
import io.pontoon.node.replica.machine.SnapshotExport;
import io.pontoon.node.server.directory.NodeFiles;
import io.pontoon.node.snapshot.SnapshotId;
import io.pontoon.node.snapshot.SnapshotReader;
import io.pontoon.node.snapshot.SnapshotReceiver;
import io.pontoon.node.snapshot.SnapshotStore;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.disk.AnnouncedReserves;
import io.pontoon.ops.disk.DiskReserve;
import io.pontoon.ops.transfer.key.TransferException;
import io.pontoon.ops.transfer.key.TransferReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves all keys of a cluster, as they are at one moment, in one dump file that every Redis reads.
 * All groups take their snapshots at that moment, while clients wait for some milliseconds; then
 * these are fetched, several at a time, and written as keys in order.
 */
public final class BackupFile {
  private static final Logger log = LoggerFactory.getLogger(BackupFile.class);

  /** What the directory beside the file ends with, which holds the fetched snapshots. */
  private static final String SNAPSHOT = ".snapshot";

  /** Nodes forget snapshots that nobody has asked for in two minutes. */
  private static final int STILL_WANTED_SECONDS = 20;

  /** How many snapshots are fetched, or wait on disk, while one is written as keys. */
  private static final int FETCHED_AHEAD = 3;

  /** How often a backup starts, if snapshots are lost before they have been fetched. */
  private static final int STARTS_MAX = 5;

  /** A backup often runs beside a node, and more memory would gain it little. */
  private static final long MEMORY_BYTES_MAX = 256 << 20;

  /**
   * What was saved.
   *
   * @param heldMicros for how long clients had to wait
   */
  public record Saved(long keys, long bytes, int groups, long heldMicros) {
    @Override
    public String toString() {
      return String.format(
          "%s keys of %d groups in %s bytes, read back and verified; clients waited %.1f ms",
          TransferReport.shown(keys), groups, TransferReport.shown(bytes), heldMicros / 1_000.0);
    }
  }

  private final Endpoint from;
  private final Path file;
  private final Path unfinished;
  private final Path directory;

  /** Snapshots that were not fetched yet. */
  private final ConcurrentLinkedQueue<BackupPart> left = new ConcurrentLinkedQueue<>();

  /** Whether the unfinished files are those of this backup, and not of another one. */
  private volatile boolean mine;

  private volatile String progress = "asking all groups";

  private final RdbTarget server;
  private Path tempDirectory;
  private long memoryBytes = MEMORY_BYTES_MAX;
  private DiskReserve reserve = AnnouncedReserves.OF_HOST;
  private List<String> warnings = List.of();

  public BackupFile(Endpoint from, Path file) {
    this(from, file, RdbTarget.DEFAULT);
  }

  public BackupFile(Endpoint from, Path file, RdbTarget server) {
    this.server = server;
    this.from = from;
    this.file = file.toAbsolutePath();
    this.unfinished = DumpFile.unfinished(this.file);
    this.directory = this.file.resolveSibling(this.file.getFileName() + SNAPSHOT);
    this.tempDirectory = directory;
  }

  /** Sets the memory for one slot's large values, and where the rest of them is kept. */
  public BackupFile spillingTo(Path temporary, long bytes) {
    tempDirectory = temporary;
    memoryBytes = Math.min(bytes, MEMORY_BYTES_MAX);
    return this;
  }

  /** Makes the backup fail before it takes the space that a node on the same volume needs. */
  public BackupFile leavingFree(DiskReserve ofNodes) {
    reserve = ofNodes;
    return this;
  }

  /** After {@link #save}: which servers cannot load the file, or what was left out of it. */
  public List<String> warnings() {
    return warnings;
  }

  /** How far it is, for people. Any thread. */
  public String progress() {
    return progress;
  }

  /**
   * Ends when all is saved. When it fails nothing is left behind.
   *
   * @throws TransferException when the cluster gives no backup
   * @throws IOException when the file cannot be written; the disk may be full
   */
  public Saved save() throws IOException {
    if (Files.exists(file)) {
      throw new TransferException(file + " is there already");
    }
    Disk disk;
    try {
      disk = Disk.lock(directory);
    } catch (Disk.DirectoryLockedException busy) {
      throw new TransferException("another backup is being saved in " + file, busy);
    }
    mine = true;
    try (disk;
        RespConnection cluster = from.connect()) {
      return saveRepeatedly(cluster, disk);
    } finally {
      discard();
    }
  }

  /** A snapshot is lost when its node stops, or its replica moves before it has been written. */
  private Saved saveRepeatedly(RespConnection cluster, Disk disk) throws IOException {
    for (int starts = 1; ; starts++) {
      try {
        return save(cluster, disk);
      } catch (ServerException failed) {
        if (starts == STARTS_MAX || !failed.error().startsWith(BackupReply.SNAPSHOT_GONE)) {
          throw failed;
        }
        log.warn("the backup starts again: {}", failed.error());
        left.clear();
        progress = "asking all groups again";
      }
    }
  }

  private Saved save(RespConnection cluster, Disk disk) throws IOException {
    Reply begun = cluster.ask("BACKUP", "BEGIN");
    CountDownLatch done = new CountDownLatch(1);
    String name = begun.parts().get(0).utf8();
    List<BackupPart> parts =
        begun.parts().get(3).parts().stream()
            .map(part -> MessageCodec.decode(BackupPart.class, part.bytes()))
            .toList();
    left.addAll(parts);
    Thread.ofVirtual().name("backup is wanted").start(() -> wantUntil(done, name));
    boolean saved = false;
    try {
      String clusterName = begun.parts().get(1).utf8();
      long time = parts.stream().mapToLong(part -> part.stamp() + part.unixAhead()).max().orElse(0);
      SnapshotStore store = SnapshotStore.open(disk, NodeFiles.clusterId(clusterName));
      long keys =
          new DumpFile(file, clusterName, time, parts.size(), server)
              .save(to -> write(name, parts, optionsOf(begun), store, to), reserve);
      saved = true;
      return new Saved(keys, Files.size(file), parts.size(), begun.parts().get(2).number());
    } finally {
      done.countDown();
      end(cluster, name, saved);
    }
  }

  /** A router before release 0.7.0 sends none, and only those of the groups are saved. */
  private static ClusterSettings optionsOf(Reply begun) {
    return begun.parts().size() > 4
        ? MessageCodec.decode(ClusterSettings.class, begun.parts().get(4).bytes())
        : ClusterSettings.DEFAULTS;
  }

  private static void end(RespConnection cluster, String name, boolean saved) {
    try {
      if (saved) {
        cluster.ask("BACKUP", "END", name, "SAVED");
      } else {
        cluster.ask("BACKUP", "END", name);
      }
    } catch (ServerException gone) {
      log.debug("the nodes will forget backup {} by themselves: {}", name, gone.getMessage());
    }
  }

  /** Deletes what this has not finished, if there is anything. Any thread. */
  public void discard() {
    if (!mine) {
      return;
    }
    try {
      Files.deleteIfExists(unfinished);
      BackupDirectory.delete(directory);
    } catch (IOException failed) {
      log.warn("{} and {} may be deleted: {}", unfinished, directory, failed.toString());
    }
  }

  private long write(
      String name,
      List<BackupPart> parts,
      ClusterSettings ofRouter,
      SnapshotStore store,
      RdbWriter to)
      throws IOException {
    long keys = 0;
    ClusterSettings ofGroups = ClusterSettings.DEFAULTS;
    ArrayDeque<Future<?>> fetches = new ArrayDeque<>();
    Iterator<BackupPart> unfetched = parts.iterator();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      try {
        for (BackupPart part : parts) {
          while (fetches.size() <= FETCHED_AHEAD && unfetched.hasNext()) {
            BackupPart next = unfetched.next();
            fetches.add(threads.submit(() -> fetch(name, next, store)));
          }
          progress = "fetching group " + part.group() + "; " + left.size() + " groups are left";
          await(fetches.remove());
          progress = "writing the keys of group " + part.group();
          SnapshotId id = new SnapshotId(part.group(), part.index(), part.term());
          try (SnapshotReader snapshot = store.open(id)) {
            ofGroups = ofGroups.newer(SnapshotExport.settings(snapshot));
            snapshot.again();
            keys +=
                ScratchTier.run(
                    tempDirectory,
                    memoryBytes,
                    reserve,
                    tier -> SnapshotExport.write(snapshot, part, to, tier));
          }
          store.deleteBefore(part.group(), Long.MAX_VALUE);
        }
      } finally {
        threads.shutdownNow();
      }
    }
    to.options(BackupOptions.at(ofRouter, ofGroups));
    warnings = Stream.concat(to.warnings().stream(), to.damage().stream()).toList();
    to.damage().forEach(line -> log.warn("backup {}: {}", name, line));
    progress = "reading it again";
    return keys;
  }

  private static void await(Future<?> fetch) throws IOException {
    try {
      fetch.get();
    } catch (ExecutionException failed) {
      switch (failed.getCause()) {
        case IOException cause -> throw cause;
        case RuntimeException cause -> throw cause;
        default -> throw new IllegalStateException(failed);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new TransferException("the backup was interrupted", interrupted);
    }
  }

  /** On a connection of its own, so that several nodes send at once. */
  private BackupPart fetch(String name, BackupPart part, SnapshotStore store) throws IOException {
    try (RespConnection cluster = from.connect()) {
      fetch(cluster, name, part, store);
    }
    left.remove(part);
    return part;
  }

  private void fetch(RespConnection cluster, String name, BackupPart part, SnapshotStore store)
      throws IOException {
    String place = part.group() + "@" + part.node();
    Reply facts = piece(cluster, name, place, -1);
    long size = facts.parts().get(0).number();
    SnapshotId id = new SnapshotId(part.group(), part.index(), part.term());
    reserve.check(directory, size);
    try (SnapshotReceiver receiver = store.receive(id, facts.parts().get(1).number(), size)) {
      while (!receiver.complete()) {
        byte[] bytes = piece(cluster, name, place, receiver.position()).bytes();
        if (bytes.length == 0) {
          throw new TransferException("the snapshot of group " + part.group() + " ends too early");
        }
        reserve.check(directory, bytes.length);
        receiver.chunk(receiver.position(), bytes);
      }
      receiver.publish();
    }
  }

  /** Asks until there is an answer; the router waits a while before it says that there is none. */
  private static Reply piece(RespConnection cluster, String name, String place, long offset) {
    while (true) {
      Reply reply = cluster.ask("BACKUP", "READ", name, place, Long.toString(offset));
      if (reply.bytes() != null || (reply.parts() != null && !reply.parts().isEmpty())) {
        return reply;
      }
    }
  }

  /** Keeps the snapshots from being forgotten whose turn comes later. */
  private void wantUntil(CountDownLatch done, String name) {
    try (RespConnection cluster = from.connect()) {
      while (!done.await(STILL_WANTED_SECONDS, TimeUnit.SECONDS)) {
        for (BackupPart part : left) {
          cluster.ask("BACKUP", "READ", name, part.group() + "@" + part.node(), "-1");
        }
      }
    } catch (ServerException gone) {
      log.debug("who fetches the snapshots will see it, too: {}", gone.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
