package io.pontoon.node.server.directory;

import io.pontoon.common.env.Disk;
import io.pontoon.node.lane.replicas.Quarantine;
import io.pontoon.node.server.directory.RunHistory.Mark;
import io.pontoon.node.wal.Wal;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recognizes a node that was started from an older copy of its data directory. Such a node has
 * forgotten votes and acknowledgements, like a wiped one, but its directory has the right ID.
 *
 * <p>Every node announces a {@link Mark}, and its peers store the latest. A peer returns that mark
 * in its first frame on each connection, so the node has compared it with its {@link RunHistory}
 * before it reads any Raft message of that peer. This involves no group, and so depends neither on
 * leaders nor on hibernation.
 */
@NullMarked
public final class OldCopyCheck {
  private static final Logger log = LoggerFactory.getLogger(OldCopyCheck.class);
  static final String RUNS = "runs";
  static final String MARKS = "peer-marks";

  private record PeerMarks(List<Mark> all) {}

  private final int self;
  private final long store;
  private final NodeFiles files;
  private final CurrentMap maps;
  private final Wal wal;
  private final Quarantine quarantine;
  private final RunHistory history;

  /**
   * Whether this run is recorded on disk. If the disk had no space for that, the run announces no
   * mark.
   */
  private final boolean recorded;

  /** The latest mark of each other node; written by the files thread. */
  private final Map<Integer, Mark> peers = new ConcurrentHashMap<>();

  private boolean unsaved;

  /** Records the start of a run, whose {@code runId} is random. */
  public OldCopyCheck(
      int self, long store, long runId, NodeFiles files, CurrentMap maps, Wal wal, Refill refill)
      throws IOException {
    this.self = self;
    this.store = store;
    this.files = files;
    this.maps = maps;
    this.wal = wal;
    this.quarantine = refill.quarantine();
    PeerMarks marks = files.read(MARKS, PeerMarks.class);
    if (marks != null) {
      marks.all().forEach(mark -> peers.put(mark.node(), mark));
    }
    RunHistory stored = files.read(RUNS, RunHistory.class);
    RunHistory earlier = stored == null ? RunHistory.NONE : stored.endedAt(wal.recoveredEnd());
    RunHistory begun = earlier.begin(runId, wal.syncedEnd());
    if (earlier.isAheadOf(wal.recoveredEnd())) {
      isOld("its WAL is older than its other files");
      refill.save(); // now: saving the run history below erases the evidence
    }
    this.recorded = save(RUNS, begun);
    this.history = recorded ? begun : earlier;
  }

  private boolean save(String name, Record content) throws IOException {
    try {
      files.write(name, content);
      return true;
    } catch (Disk.NoSpaceException full) {
      return false;
    }
  }

  /**
   * This node's current progress {@link Mark}; empty if it has none. May be called on any thread.
   */
  public List<Mark> own() {
    if (!recorded) {
      return List.of();
    }
    RunHistory.Run run = history.runs().getLast();
    return List.of(
        new Mark(self, store, run.number(), run.id(), wal.syncedEnd(), maps.agreedEpoch()));
  }

  /**
   * The progress {@link Mark} that is stored for a peer; empty if there is none. May be called on
   * any thread.
   */
  public List<Mark> of(int node) {
    Mark mark = peers.get(node);
    return mark == null ? List.of() : List.of(mark);
  }

  /**
   * Checks the mark that a peer has stored for this node. Runs on the connection's thread, so that
   * a quarantine applies to the next frame.
   */
  public void check(int peer, Mark mark) {
    // Skip a mark whose map epoch is at most listedAt. The replicas that the node had until that
    // epoch are already quarantined.
    if (mark.epoch() > quarantine.state().listedAt() && isOlderThan(mark)) {
      isOld("node " + peer + " has seen it with newer data");
    }
  }

  /**
   * Whether the mark belongs to this directory and refers to data that the directory lacks. May be
   * called on any thread.
   */
  public boolean isOlderThan(Mark mark) {
    return mark.store() == store && history.lacks(mark);
  }

  static void forgetPeers(NodeFiles files) throws IOException {
    files.write(MARKS, new PeerMarks(List.of()));
  }

  private void isOld(String why) {
    if (quarantine.update(now -> new Quarantine.State(true, now.listedAt(), now.byGroup()))) {
      log.error(
          "node {} runs on an old copy of its data directory: {}. Its replicas stop, and each is"
              + " replaced when its group has a leader on another node",
          self,
          why);
    }
  }

  /** Remembers the mark that a peer has announced. Runs on the files thread. */
  public void remember(Mark mark) {
    Mark before = peers.put(mark.node(), mark);
    unsaved |= !mark.equals(before);
  }

  /** Stores the peers' marks if they have changed. Runs on the files thread. */
  public void savePeers() throws IOException {
    if (unsaved) {
      peers.keySet().removeIf(node -> maps.map().node(node) == null);
      List<Mark> all = peers.values().stream().sorted(Comparator.comparingInt(Mark::node)).toList();
      unsaved = !save(MARKS, new PeerMarks(all));
    }
  }
}
