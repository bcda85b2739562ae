package io.pontoon.node.server.directory;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.env.Disk;
import io.pontoon.common.env.DiskFile;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.ring.HashRing;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.node.snapshot.SnapshotStore;
import io.pontoon.node.tier.ColdDirectory;
import io.pontoon.node.wal.Wal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/**
 * The small files of a data directory: whose it is, what has been noted of the other nodes', and
 * the last map. Each is written beside its old self and renamed, with a checksum.
 */
public final class NodeFiles {
  private static final String IDENTITY = "identity";
  private static final String MAP = "cluster-map";
  private static final String STORES = "stores";
  private static final String LOG = "wal";
  private static final String FRESH = ".new";
  private static final int SIZE_MAX = 64 << 20;

  private final Disk disk;

  public NodeFiles(Disk disk) {
    this.disk = disk;
  }

  /**
   * Whose a data directory is, and which.
   *
   * @param store drawn when it was new
   * @param member whether it is the one that the cluster means by its node's name. Before that it
   *     must not vote: another one may have done so
   */
  public record Identity(String cluster, int node, long store, boolean member) {
    public Identity {
      if (cluster.isEmpty() || node < 1 || store == NodeInfo.UNKNOWN) {
        throw new IllegalArgumentException("it names no node");
      }
    }

    /** A number for the cluster's name, which stands in every file of log and snapshots. */
    public long clusterId() {
      return NodeFiles.clusterId(cluster);
    }
  }

  /** What has been noted of the other nodes. */
  private record Stores(List<Store> all) {}

  /** The data directory that a node is. */
  private record Store(int node, long id) {}

  /** A number for a cluster's name, which stands in each of its files. */
  public static long clusterId(String cluster) {
    return HashRing.hash(cluster);
  }

  /**
   * Claims a new directory for this node, or sees to it that it is this node's.
   *
   * @throws IOException when it belongs to another cluster or node, or when the memory of a member
   *     is not there
   */
  public Identity claim(String cluster, int node, Randomness randomness) throws IOException {
    Identity found = identity();
    boolean hasLog = disk.directory(LOG).list().stream().anyMatch(name -> !name.startsWith("."));
    if (found == null) {
      if (hasLog) {
        throw new IOException(
            "data directory " + disk.describe() + " has a log but no identity: " + wayOut());
      }
      return save(new Identity(cluster, node, draw(randomness), false));
    }
    if (!found.cluster.equals(cluster)) {
      throw new IOException(
          "data directory "
              + disk.describe()
              + " belongs to cluster '"
              + found.cluster
              + "', not to '"
              + cluster
              + "'");
    }
    if (found.node != node) {
      throw new IOException(
          "data directory "
              + disk.describe()
              + " belongs to node "
              + found.node
              + ", not to node "
              + node);
    }
    if (found.member && !hasLog) {
      throw new IOException(
          "data directory "
              + disk.describe()
              + " has lost its log, with this node's votes and acknowledged entries: "
              + wayOut());
    }
    return found;
  }

  /**
   * Whose the directory is; null when that is not written here.
   *
   * @throws IOException when what is written is damaged; the message names the file
   */
  public Identity identity() throws IOException {
    return read(IDENTITY, Identity.class);
  }

  /**
   * Whether the content of an identity file is text, as in the first format and while {@code
   * pontoon migrate} is unfinished. Today's begins with the tag of a message, which is a line feed.
   */
  public static boolean isFirstFormat(byte[] identity) {
    return new String(identity, StandardCharsets.ISO_8859_1).indexOf('\n') > 0;
  }

  /** The directory is intact, but must be converted before a node or tool can use it. */
  public static final class MigrationNeededException extends IOException {
    private static final long serialVersionUID = 1L;

    MigrationNeededException(String directory) {
      super(
          "data directory "
              + directory
              + " is in Pontoon's first format, or its conversion was interrupted: stop all nodes"
              + " and run 'pontoon migrate --data-dir "
              + directory
              + "' (for a local cluster: 'pontoon migrate --dir DIR')");
    }
  }

  /** Deletes the files that a node has made in this directory, and no others. */
  public void wipe() throws IOException {
    deleteIn("snapshots", SnapshotStore::isOwn);
    deleteIn(LOG, Wal::isOwn);
    deleteIn(ColdDirectory.NAME, ColdDirectory::isOwn);
    for (String name :
        List.of(
            IDENTITY, MAP, STORES, Refill.FILE, Fork.FILE, OldCopyCheck.RUNS, OldCopyCheck.MARKS)) {
      disk.delete(name);
      disk.delete(name + FRESH);
    }
    disk.syncDirectory();
  }

  private void deleteIn(String name, Predicate<String> isOwn) throws IOException {
    if (disk.mayHaveDirectory(name)) {
      Disk directory = disk.directory(name);
      for (String file : directory.list().stream().filter(isOwn).toList()) {
        directory.delete(file);
      }
      directory.syncDirectory();
    }
  }

  /** The directory's path, for messages. */
  String describe() {
    return disk.describe();
  }

  /** What to do about a directory that cannot be used any more, for people. */
  public String wayOut() {
    return "if other nodes hold its groups too, wipe "
        + disk.describe()
        + " and restart: the node rejoins with new replicas";
  }

  private static long draw(Randomness randomness) {
    long store = randomness.nextLong();
    return store == NodeInfo.UNKNOWN ? 1 : store;
  }

  /** Writes down what this directory is. */
  public Identity save(Identity identity) throws IOException {
    write(IDENTITY, MessageCodec.encode(identity));
    return identity;
  }

  /** What this node has noted: the data directory that each other node is. */
  public TreeMap<Integer, Long> stores() throws IOException {
    TreeMap<Integer, Long> stores = new TreeMap<>();
    Stores found = read(STORES, Stores.class);
    if (found != null) {
      found.all.forEach(store -> stores.put(store.node, store.id));
    }
    return stores;
  }

  public void saveStores(SortedMap<Integer, Long> stores) throws IOException {
    List<Store> all = new ArrayList<>();
    stores.forEach((node, id) -> all.add(new Store(node, id)));
    write(STORES, MessageCodec.encode(new Stores(all)));
  }

  /** The map as last saved; null when there is none yet. */
  public ClusterMap map() throws IOException {
    try {
      return read(MAP, ClusterMap.class);
    } catch (IOException unreadable) {
      identity(); // tells if the cause is the first format
      throw unreadable;
    }
  }

  public void saveMap(byte[] map) throws IOException {
    write(MAP, map);
  }

  /** Null when there is no such file yet. */
  <T extends Record> T read(String name, Class<T> type) throws IOException {
    if (!disk.exists(name)) {
      return null;
    }
    try (DiskFile file = disk.open(name)) {
      ByteBuffer whole = ByteBuffer.allocate((int) Math.min(file.size(), SIZE_MAX));
      file.read(whole, 0);
      whole.flip();
      if (whole.remaining() < 8 || whole.getInt() != whole.capacity() - 8) {
        throw new IOException(disk.describe() + "/" + name + " is damaged: its length is wrong");
      }
      int crc = whole.getInt();
      if (crc != crc(whole.array(), whole.position())) {
        throw new IOException(disk.describe() + "/" + name + " is damaged: its checksum is wrong");
      }
      if (name.equals(IDENTITY)
          && isFirstFormat(Arrays.copyOfRange(whole.array(), whole.position(), whole.limit()))) {
        throw new MigrationNeededException(disk.describe());
      }
      return MessageCodec.decode(type, whole);
    } catch (IllegalArgumentException damaged) {
      throw new IOException(disk.describe() + "/" + name + ": " + damaged.getMessage(), damaged);
    }
  }

  void write(String name, Record content) throws IOException {
    write(name, MessageCodec.encode(content));
  }

  private void write(String name, byte[] bytes) throws IOException {
    String fresh = name + FRESH;
    try (DiskFile file = disk.open(fresh)) {
      file.truncate(0);
      file.write(
          ByteBuffer.allocate(8 + bytes.length)
              .putInt(bytes.length)
              .putInt(crc(bytes, 0))
              .put(bytes)
              .flip(),
          0);
      file.sync();
    }
    disk.rename(fresh, name);
    disk.syncDirectory();
  }

  private static int crc(byte[] bytes, int from) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, from, bytes.length - from);
    return (int) crc.getValue();
  }
}
