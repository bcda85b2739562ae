package io.pontoon.node.server;

import io.pontoon.common.env.Disk;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.node.server.directory.NodeFiles;
import java.io.IOException;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The data directory that each other node was last seen with, on disk before anybody is told. */
final class NotedStores {
  private static final Logger log = LoggerFactory.getLogger(NodeIdentity.class);

  private final NodeFiles files;
  private TreeMap<Integer, Long> noted;

  NotedStores(NodeFiles files) throws IOException {
    this.files = files;
    this.noted = files.stores();
  }

  /** {@link NodeInfo#UNKNOWN} when there is none. */
  long of(int node) {
    return noted.getOrDefault(node, NodeInfo.UNKNOWN);
  }

  /** Returns false, and notes nothing, when the disk has no space; whoever wants it asks again. */
  boolean note(int node, long store) throws IOException {
    TreeMap<Integer, Long> next = new TreeMap<>(noted);
    next.put(node, store);
    try {
      files.saveStores(next);
    } catch (Disk.NoSpaceException full) {
      log.warn("cannot register node {}: {}", node, full.getMessage());
      return false;
    }
    noted = next;
    return true;
  }
}
