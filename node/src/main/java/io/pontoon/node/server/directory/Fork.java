package io.pontoon.node.server.directory;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a copied data directory part of a cluster of its own, as {@code cluster.fork} asks. The
 * fork's processes use another cluster name in their handshakes, so every release of the original
 * refuses them. The WAL, the snapshots and the map keep the original's name, and need no rewriting.
 */
@NullMarked
public final class Fork {
  private static final Logger log = LoggerFactory.getLogger(Fork.class);
  static final String FILE = "fork";
  private static final String REMEDY =
      "To make the copies a cluster of their own, start each with 'pontoon node --cluster.fork"
          + " NAME', and give its routers the same flag";

  private record Stored(String name) {}

  private Fork() {}

  /** The error with which a copy stops; {@code evidence} says how it was recognized. */
  public static IOException copyError(int node, NodeFiles files, String evidence) {
    return new IOException(
        "data directory %s is a copy of node %d: %s. %s"
            .formatted(files.describe(), node, evidence, REMEDY));
  }

  /**
   * The error that stops a process when an earlier process runs as the same node. The later process
   * stops even if it has the original directory, and the earlier one has the copy.
   */
  public static IOException duplicateError(int node, long witness) {
    return new IOException(
        "node %d is connected to another process that runs as node %d, on a copy of the same data directory. %s"
            .formatted(witness, node, REMEDY));
  }

  /** The fork that the directory belongs to; empty for none. */
  public static String of(NodeFiles files) throws IOException {
    Stored stored = files.read(FILE, Stored.class);
    return stored == null ? "" : stored.name();
  }

  /**
   * Records that the directory belongs to the fork {@code name}, which is empty for none.
   *
   * @return whether the directory has just changed its cluster
   * @throws IOException when a fork's directory would return to the original cluster
   */
  public static boolean claim(NodeFiles files, String name) throws IOException {
    String before = of(files);
    if (before.equals(name)) {
      return false;
    }
    if (name.isEmpty()) {
      throw new IOException(
          "data directory %s belongs to a fork of its cluster: start it with --cluster.fork %s"
              .formatted(files.describe(), before));
    }
    // Forget the peers' progress marks. The nodes' directories were copied at different times, so
    // marks in the later copies would put the earlier copies in quarantine.
    OldCopyCheck.forgetPeers(files);
    Refill.forgetQuarantine(files);
    files.write(FILE, new Stored(name));
    log.info("data directory {} now belongs to the fork '{}'", files.describe(), name);
    return true;
  }
}
