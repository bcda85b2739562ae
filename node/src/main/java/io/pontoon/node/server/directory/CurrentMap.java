package io.pontoon.node.server.directory;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.env.Disk;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.MapPatch;
import java.io.IOException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The newest map that this node knows. One in which nodes, replicas or users differ is on disk
 * before anybody here acts by it: of these, what a later run finds is never older than what an
 * earlier one did.
 */
public final class CurrentMap {
  /** Where the map is stored. */
  @FunctionalInterface
  public interface Storage {
    void save(Supplier<byte[]> encoded) throws IOException;
  }

  /** A map, and its bytes once somebody has wanted them: of most maps nobody does. */
  private static final class Kept {
    final ClusterMap map;
    final boolean agreed;
    private volatile byte[] bytes;

    Kept(ClusterMap map, boolean agreed) {
      this.map = map;
      this.agreed = agreed;
    }

    byte[] bytes() {
      byte[] written = bytes;
      if (written == null) {
        written = MessageCodec.encode(map); // by two at once, now and then: it is the same
        bytes = written;
      }
      return written;
    }

    boolean isBehind(ClusterMap next) {
      return next.epoch() > map.epoch() || !agreed && next.epoch() == map.epoch();
    }
  }

  private static final Logger log = LoggerFactory.getLogger(CurrentMap.class);
  private static final long SAVE_NANOS = 1_000_000_000;

  /** How many maps a replica of the meta group keeps as bases of patches for those who lag. */
  private static final int RECENT_COMMITTED = 64;

  /** The same for other nodes, which are rarely asked. */
  private static final int RECENT_RECEIVED = 4;

  private final Storage storage;
  private final ConcurrentSkipListMap<Long, ClusterMap> recent = new ConcurrentSkipListMap<>();
  private final Scheduler thread;
  private final Consumer<Exception> fatal;
  private BiConsumer<ClusterMap, ClusterMap> changed = (before, map) -> {};
  private final AtomicReference<ClusterMap> offered = new AtomicReference<>();
  private boolean saveArmed;
  private volatile Kept kept;
  private volatile boolean started;

  /**
   * @param thread where files are written and changes are told
   * @param first the map as long as none has been agreed on
   */
  public CurrentMap(NodeFiles files, Scheduler thread, ClusterMap first, Consumer<Exception> fatal)
      throws IOException {
    this(files.map(), first, encoded -> files.saveMap(encoded.get()), thread, fatal);
  }

  /** {@code saved}: the map that {@code storage} holds; null when it has none. */
  public CurrentMap(
      ClusterMap saved,
      ClusterMap first,
      Storage storage,
      Scheduler thread,
      Consumer<Exception> fatal) {
    this.storage = storage;
    this.thread = thread;
    this.fatal = fatal;
    this.kept = new Kept(saved != null ? saved : first, saved != null);
    if (saved != null) {
      recent.put(saved.epoch(), saved);
    }
  }

  /**
   * Says who is told of each change, on the files' thread: of the map before, null unless it was
   * agreed on, and of the new one. Before the first of them.
   */
  public void onChange(BiConsumer<ClusterMap, ClusterMap> listener) {
    changed = listener;
  }

  /**
   * Begins to take maps. Those offered earlier, by the replay of the meta group or by a peer, have
   * waited until now: the listener uses parts of the node that another thread was still creating.
   */
  public void start() {
    started = true;
    if (offered.get() != null) {
      thread.execute(this::take);
    }
  }

  /** A map that the meta group's replica on this node has applied. Any thread. */
  public void offer(ClusterMap next) {
    offer(next, RECENT_COMMITTED);
  }

  private void offer(ClusterMap next, int recentMax) {
    if (!kept.isBehind(next)) {
      return;
    }
    recent.put(next.epoch(), next);
    while (recent.size() > recentMax) {
      recent.pollFirstEntry();
    }
    ClusterMap waiting = offered.getAndUpdate(known -> newer(known, next));
    if (waiting == null && started) {
      thread.execute(this::take); // else somebody is on his way to take this one too
    }
  }

  /** A map that another node has sent. Any thread. */
  public void offer(byte[] bytes) {
    try {
      if (MessageCodec.decode(ClusterMap.Epoch.class, bytes).epoch() <= agreedEpoch()) {
        return; // known; most are
      }
      ClusterMap next = MessageCodec.decode(ClusterMap.class, bytes);
      ClusterMap known = map();
      boolean foreign = known.clusterId() != 0 && known.clusterId() != next.clusterId();
      if (foreign || !next.cluster().equals(known.cluster())) {
        log.warn("ignoring the map of another cluster, {}", next.cluster());
      } else {
        offer(next, RECENT_RECEIVED);
      }
    } catch (IllegalArgumentException damaged) {
      log.warn("received a map from another node: {}", damaged.getMessage());
    }
  }

  /**
   * What another node says has become of a map. Any thread.
   *
   * @return false when it is of a map that is not known here: then the whole new one is wanted
   */
  public boolean offer(MapPatch patch) {
    ClusterMap waiting = offered.get();
    Kept now = kept;
    ClusterMap newest = now.agreed ? newer(waiting, now.map) : waiting;
    if (newest == null) {
      return false;
    }
    if (patch.follows(newest)) {
      try {
        offer(patch.on(newest), RECENT_RECEIVED);
        return true;
      } catch (IllegalArgumentException damaged) {
        log.warn("received a patch of the map from another node: {}", damaged.getMessage());
        return false;
      }
    }
    return patch.epoch() <= newest.epoch();
  }

  private static ClusterMap newer(ClusterMap one, ClusterMap other) {
    return one == null || other.epoch() > one.epoch() ? other : one;
  }

  private void take() {
    ClusterMap next = offered.getAndSet(null);
    if (next == null || !kept.isBehind(next)) {
      return;
    }
    Kept before = kept;
    Kept taken = new Kept(next, true);
    ClusterMap known = before.agreed ? before.map : null;
    // After a restart, routers check logins against the stored map until the meta group is back.
    boolean hasSameUsers = before.map.users().revision() == next.users().revision();
    if (before.agreed && before.map.hasSamePlaces(next) && hasSameUsers) {
      // Where slots are stands in the groups' own logs: whoever finds an older map after a crash
      // learns of it there, and those who wait for a slot need not wait for this disk.
      kept = taken;
      changed.accept(known, next);
      saveSoon();
    } else if (save(taken, () -> offer(next))) {
      kept = taken;
      changed.accept(known, next);
    }
  }

  /** While slots move there are many maps, and a disk has better things to do than to keep each. */
  private void saveSoon() {
    if (!saveArmed) {
      saveArmed = true;
      thread.schedule(
          () -> {
            saveArmed = false;
            save(kept, this::saveSoon);
          },
          SAVE_NANOS);
    }
  }

  /**
   * Returns false when it could not; {@code again} is done in a while if it was for want of space.
   */
  private boolean save(Kept taken, Runnable again) {
    try {
      storage.save(taken::bytes);
      return true;
    } catch (Disk.NoSpaceException full) {
      log.warn(
          "cannot store the map of epoch {} until there is disk space: {}",
          taken.map.epoch(),
          full.getMessage());
      thread.schedule(again, SAVE_NANOS);
      return false;
    } catch (IOException failed) {
      fatal.accept(failed);
      return false;
    }
  }

  /** Any thread. */
  public ClusterMap map() {
    return kept.map;
  }

  /** The agreed map of this epoch; null unless it is a recent one. Any thread. */
  public ClusterMap recent(long epoch) {
    return recent.get(epoch);
  }

  /** The map's bytes; not to be changed. Any thread. */
  public byte[] bytes() {
    return kept.bytes();
  }

  /** The epoch of the map that was agreed on; 0 when this node has not heard of one. Any thread. */
  public long agreedEpoch() {
    Kept now = kept;
    return now.agreed ? now.map.epoch() : 0;
  }
}
