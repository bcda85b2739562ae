package io.pontoon.tests.sim.archive;

import io.pontoon.common.env.sim.SimDisk;
import io.pontoon.common.protocol.archive.Cut;
import io.pontoon.common.protocol.archive.LogMark;
import io.pontoon.common.rdb.RdbReader;
import io.pontoon.node.replica.OfflineReplica;
import io.pontoon.ops.archive.Catalog;
import io.pontoon.ops.archive.Timeline;
import io.pontoon.ops.archive.restore.Replay;
import io.pontoon.ops.archive.restore.Restore;
import io.pontoon.ops.mirror.FollowerProfile;
import io.pontoon.ops.mirror.follow.Follower;
import io.pontoon.ops.objectstore.Sealer;
import io.pontoon.ops.objectstore.StoreException;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.base.SimRandom;
import io.pontoon.tests.together.StringsOfDump;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs a mirror beside the archiver, restarts it, and compares its follower with restores. */
@NullMarked
final class MirrorWork implements AutoCloseable {
  static final String DIFFERS = "a mirror differs";

  // The chances, at each cut, of the cheap check of marked writes and of a comparison.
  private static final double CHECKED = 0.2;
  private static final double COMPARED = 0.05;

  private final SimWorld world;
  private final SimRandom chance;
  private final boolean isHostile;
  private final StoreView store;
  private final MarkedWrites writes;
  private final PlainFollower follower = new PlainFollower();

  /**
   * The offsets of Unix time that the groups have had. Deadlines are exact only if there is one.
   */
  private final Set<Long> clockOffsets = new HashSet<>();

  private @Nullable Follower mirror;
  private @Nullable Cut seen;

  MirrorWork(SimWorld world, SimStore objects, MarkedWrites writes) {
    this.world = world;
    this.chance = world.chance().stream("mirror");
    this.isHostile = objects.isHostile();
    this.store = new StoreView(objects.objects, objects.unlisted);
    this.writes = writes;
  }

  /** Lets the mirror read all that is stored, unless the store fails or the mirror is killed. */
  void poll() {
    try {
      if (mirror != null && chance.chance(0.005)) {
        stop("it is killed");
      }
      follow(0.02);
    } catch (IOException failed) {
      if (!(failed instanceof StoreException outage
          && outage.kind() == StoreException.Kind.UNAVAILABLE)) {
        if (!isHostile) {
          throw new SimFailure("a mirror fails", String.valueOf(failed.getMessage()), failed);
        }
        stop(String.valueOf(failed.getMessage()));
      }
    } finally {
      store.isDown = false;
    }
  }

  private void follow(double outages) throws IOException {
    if (mirror == null) {
      List<Timeline> timelines = Timeline.all(store, Sealer.unencrypted());
      if (timelines.isEmpty()) {
        return;
      }
      long heapShare = chance.chance(0.2) ? chance.between(20_000, 200_000) : 64 << 20;
      mirror =
          new Follower(
              timelines.getFirst(),
              FollowerProfile.PONTOON,
              1L << 30,
              heapShare,
              SimDisk::new,
              _ -> {});
    }
    for (boolean hasWorked = true; hasWorked; ) {
      store.isDown = chance.chance(outages);
      hasWorked = mirror.advance(follower);
      store.isDown = false;
      if (mirror.isAtCut() && (follower.reset != null || !mirror.cut().equals(seen))) {
        onCut(mirror);
      }
    }
  }

  private void onCut(Follower at) throws IOException {
    Cut cut = at.cut();
    Map<Integer, Long> before = seen == null || isHostile ? Map.of() : seen.indexes();
    if (cut.marks().stream()
        .anyMatch(mark -> mark.index() < before.getOrDefault(mark.group(), 0L))) {
      throw new SimFailure(DIFFERS, "it goes back from " + seen + " to " + cut);
    }
    seen = cut;
    at.replicas().values().forEach(replica -> clockOffsets.add(replica.unixAhead()));
    if (follower.reset != null) {
      String reason = follower.reset;
      world.say(() -> "the mirror's follower loads a dump: " + reason);
      follower.load(at);
    }
    if (chance.chance(CHECKED)) {
      Map<String, String> strings = new HashMap<>();
      RdbReader.read(follower.dump(), new StringsOfDump(strings));
      writes.check(strings, "the mirror at " + cut, 0, Long.MAX_VALUE);
    }
    if (chance.chance(COMPARED)) {
      compare(at, cut.time());
    }
  }

  /** Returns false if a restore to this time is refused, or gives another cut. */
  private boolean compare(Follower at, long time) throws IOException {
    Replay found;
    try {
      Catalog catalog = Catalog.read(Timeline.all(store, Sealer.unencrypted()).getFirst());
      found = new Restore(catalog, new SimDisk(), _ -> {}).at(time, false);
    } catch (IOException refused) {
      return false;
    }
    try (Replay restore = found) {
      if (!restore.cut().marks().equals(at.cut().marks())) {
        return false;
      }
      Map<Integer, OfflineReplica> replicas = at.replicas();
      long now =
          replicas.values().stream().mapToLong(OfflineReplica::time).max().orElse(Long.MAX_VALUE);
      follower.checkEquals(restore, clockOffsets.size() == 1 ? now : Long.MAX_VALUE);
      for (LogMark mark : restore.cut().marks()) {
        OfflineReplica replica = replicas.get(mark.group());
        if (replica != null && !replica.digest().equals(restore.digest(mark))) {
          throw new SimFailure(DIFFERS, "its replica is not that of a plain replay at " + mark);
        }
      }
      return true;
    }
  }

  /** Checks that the mirror reaches the latest point of an archive that has stopped. */
  void check() throws IOException {
    poll(); // A hostile store may stop the mirror, and the next one starts from a later base.
    for (int polls = 0; polls <= Follower.PATIENCE_POLLS; polls++) {
      try {
        follow(0);
      } catch (IOException failed) {
        if (!isHostile) {
          throw failed;
        }
        stop(String.valueOf(failed.getMessage()));
      }
    }
    if (mirror == null) {
      follow(0);
    }
    if (mirror == null || !mirror.isAtCut() || !compare(mirror, Restore.LATEST)) {
      throw new SimFailure(DIFFERS, "it stays at " + seen + ", before the latest point");
    }
  }

  private void stop(String why) {
    world.say(() -> "the mirror stops: " + why);
    if (mirror != null) {
      mirror.close();
      mirror = null;
    }
    follower.reset("the mirror has restarted");
  }

  @Override
  public void close() {
    stop("the world ends");
    follower.close();
  }
}
