package io.pontoon.node.server.directory;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.env.Disk;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.lane.QuarantineHalt;
import io.pontoon.node.lane.pool.Lanes;
import io.pontoon.node.lane.replicas.Quarantine;
import io.pontoon.node.lane.replicas.Quarantine.Held;
import io.pontoon.node.lane.replicas.Quarantine.State;
import io.pontoon.node.lane.wire.LeaderBroadcast;
import io.pontoon.node.meta.MapChange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link Quarantine} on disk, and has the replicas of an old copy replaced by new ones
 * with new ids. Owned by the files thread, except for {@link #read}.
 *
 * <p>The node first needs the current map from the meta group's leader, because it may have had
 * replicas that are not in the copy. Replacing a replica deletes its files, so the node asks for
 * that only when another node leads the group: otherwise the copy may be all that is left.
 */
@NullMarked
public final class Refill {
  private static final Logger log = LoggerFactory.getLogger(Refill.class);
  static final String FILE = "quarantine";
  private static final long PERIOD_NANOS = 500_000_000;

  /**
   * The number of replies to await from the meta group's leader. A new leader may not have applied
   * the newest map when it first replies.
   */
  private static final int META_REPLIES = 2;

  private record Stored(boolean all, long listedAt, List<Held> replicas) {}

  /** Body of {@link Frame#REFILL}: the sender's replicas that the meta group is to replace. */
  record Request(List<Held> replicas) {}

  /** Body of {@link Frame#REFILL_REPLY}: the sender's map, and the groups that it leads. */
  record Reply(long epoch, List<Integer> led) {}

  private final int self;
  private final NodeFiles files;

  /**
   * Whether the directory has just become part of a forked cluster. In a new fork, a replica's data
   * can conflict with its group's only because the directories were copied at different times. So a
   * conflicting replica may be replaced.
   */
  private final boolean forked;

  private final CurrentMap maps;
  private final LeaderBroadcast leaders;
  private final Scheduler thread;
  private final Consumer<Exception> fatal;
  private final Quarantine quarantine;

  /** The groups whose leaders have replied since the last request. */
  private final Set<Integer> led = new TreeSet<>();

  private State saved;
  private int metaReplies;
  private boolean ticking;
  private boolean toldVersion;

  /** The node's lanes; null until the node has started, and after it has stopped. */
  private volatile @Nullable Lanes lanes;

  public Refill(
      int self,
      NodeFiles files,
      boolean forked,
      CurrentMap maps,
      LeaderBroadcast leaders,
      Scheduler thread,
      Consumer<Exception> fatal)
      throws IOException {
    this.self = self;
    this.files = files;
    this.forked = forked;
    this.maps = maps;
    this.leaders = leaders;
    this.thread = thread;
    this.fatal = fatal;
    Stored stored = files.read(FILE, Stored.class);
    this.saved =
        stored == null
            ? State.of(false, 0, List.of())
            : State.of(stored.all(), stored.listedAt(), stored.replicas());
    this.quarantine = new Quarantine(saved, this::changed);
    if (!saved.isEmpty()) {
      log.warn("node {} still has quarantined replicas, which neither vote nor serve", self);
    }
  }

  static void forgetQuarantine(NodeFiles files) throws IOException {
    files.write(FILE, new Stored(false, 0, List.of()));
  }

  public Quarantine quarantine() {
    return quarantine;
  }

  /** Whether the current quarantine state is on disk. */
  public boolean isSaved() {
    return saved.equals(quarantine.state());
  }

  /** How many replicas are quarantined. May be called on any thread. */
  public long count() {
    State state = quarantine.state();
    return state.isEmpty() ? 0 : held(state, maps.map()).size();
  }

  public void start(Lanes all) {
    lanes = all;
    if (!quarantine.state().isEmpty()) {
      changed();
    }
  }

  public void stop() {
    lanes = null;
  }

  private void changed() {
    Lanes all = lanes;
    if (all != null) {
      all.all().forEach(lane -> QuarantineHalt.enforce(quarantine, lane));
      thread.execute(() -> {
        save();
        if (!ticking) {
          tick();
        }
      });
    }
  }

  /** Stores the quarantine if it has changed. Without disk space the next tick tries again. */
  public void save() {
    State state = quarantine.state();
    if (state.equals(saved)) {
      return;
    }
    List<Held> replicas =
        state.byGroup().values().stream().sorted(Comparator.comparingInt(Held::group)).toList();
    try {
      files.write(FILE, new Stored(state.all(), state.listedAt(), replicas));
      saved = state;
    } catch (Disk.NoSpaceException full) {
      log.debug("cannot store the quarantine yet: {}", full.getMessage());
    } catch (IOException failed) {
      fatal.accept(failed);
    }
  }

  private void tick() {
    Lanes all = lanes;
    ticking = all != null && !(quarantine.state().isEmpty() && isSaved());
    if (all == null || !ticking) {
      return;
    }
    ClusterMap map = maps.map();
    boolean changed =
        quarantine.update(now -> now.all() ? now : State.of(false, now.listedAt(), held(now, map)));
    if (changed && quarantine.state().isEmpty()) {
      log.info("node {} has no quarantined replica any more", self);
    }
    save();
    request(all, map, quarantine.state());
    thread.schedule(this::tick, PERIOD_NANOS);
  }

  /** The replicas that this map has on this node, and that are quarantined. */
  private List<Held> held(State state, ClusterMap map) {
    List<Held> held = new ArrayList<>();
    for (GroupInfo group : map.groups()) {
      GroupInfo.ReplicaInfo here = group.replicaOn(self);
      if (here != null && state.holds(group, here.id())) {
        Held conflict = new Held(group.id(), here.id(), true);
        held.add(new Held(group.id(), here.id(), conflict.equals(state.byGroup().get(group.id()))));
      }
    }
    return held;
  }

  private void request(Lanes all, ClusterMap map, State state) {
    List<Held> old = held(state, map).stream().filter(held -> forked || !held.conflict()).toList();
    if (old.isEmpty() && !state.all()) {
      return;
    }
    if (map.version() >= ClusterVersion.REFILL) {
      List<Held> ready =
          state.all() || !isSaved()
              ? List.of()
              : old.stream().filter(held -> led.contains(held.group())).toList();
      led.clear();
      all.sendAll(Frame.REFILL, MessageCodec.encode(new Request(ready)));
    } else if (!toldVersion) {
      toldVersion = true;
      log.warn(
          "node {} needs cluster version {} to replace its replicas: run UPGRADE FINISH, or {}",
          self,
          ClusterVersion.REFILL,
          files.wayOut());
    }
  }

  /**
   * Handles a frame from another node, on that connection's event loop.
   *
   * @param ifSole runs a request on the files thread, unless its sender may be a duplicate
   */
  public void read(PeerChannel from, byte kind, ByteBuf body, Consumer<Runnable> ifSole) {
    if (kind == Frame.REFILL) {
      Request request = Frame.message(Request.class, body);
      ifSole.accept(() -> onRequest(from, request));
    } else {
      Reply reply = Frame.message(Reply.class, body);
      thread.execute(() -> onReply(reply));
    }
  }

  private void onRequest(PeerChannel from, Request request) {
    Lanes all = lanes;
    if (all == null) {
      return;
    }
    int node = (int) from.hello().id();
    for (Held held : request.replicas()) {
      all.request(new MapChange.Replace(held.group(), held.replica(), node));
    }
    List<Integer> groups =
        maps.map().groups().stream()
            .map(GroupInfo::id)
            .filter(group -> leaders.leader(group) == self)
            .toList();
    from.send(Frame.of(from.alloc(), Frame.REFILL_REPLY, new Reply(maps.agreedEpoch(), groups)));
  }

  private void onReply(Reply reply) {
    led.addAll(reply.led());
    ClusterMap map = maps.map();
    if (quarantine.state().all()
        && reply.led().contains(GroupInfo.META)
        && ++metaReplies >= META_REPLIES
        && map.epoch() >= reply.epoch()) {
      metaReplies = 0;
      quarantine.update(now -> State.of(false, map.epoch(), held(now, map)));
    }
  }
}
