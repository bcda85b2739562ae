package io.pontoon.router.cluster.group;

import io.pontoon.common.protocol.ReadTerms;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.GroupReply;
import io.pontoon.router.cluster.reply.MovedCommand;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.ReplySource;
import io.pontoon.router.read.ReadMeters;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Reads of one loop that any replica may serve, by group. */
public final class FollowerReads {
  /** Without a newer map, a read of a moved slot is sent again after this time. */
  private static final long PAUSE_NANOS = 10_000_000;

  private record Moved(MovedCommand command, long epoch, long since) {}

  private final ClientSettings settings;
  private final ReadSettings reading;
  private final NodeSender nodeSender;
  private final RouteMeters meters;
  private final ReadMeters readMeters;
  private final ReplySource replySource;
  private GroupReads[] byGroup = {};
  private final List<GroupReads> busy = new ArrayList<>();
  private final List<Moved> moved = new ArrayList<>();
  private ClusterMap map;

  public FollowerReads(
      ClientSettings settings,
      ReadSettings reading,
      NodeSender nodeSender,
      RouteMeters meters,
      ReadMeters readMeters,
      ReplySource replySource) {
    this.settings = settings;
    this.reading = reading;
    this.nodeSender = nodeSender;
    this.meters = meters;
    this.readMeters = readMeters;
    this.replySource = replySource;
  }

  /** Adds a read whose deadline is counted from now; see {@link GroupReads#add}. */
  public boolean add(
      int group,
      ReadTerms.Mode mode,
      long atLeast,
      int lagMillis,
      int id,
      int flags,
      Args args,
      ReplySink sink,
      long now) {
    long deadline = now + settings.deadline();
    return add(group, mode, atLeast, lagMillis, id, flags, args, sink, now, deadline);
  }

  /** Adds a read; see {@link GroupReads#add}. There must be a map. */
  public boolean add(
      int group,
      ReadTerms.Mode mode,
      long atLeast,
      int lagMillis,
      int id,
      int flags,
      Args args,
      ReplySink sink,
      long now,
      long deadline) {
    GroupReads reads = of(group);
    boolean wasIdle = reads.idle();
    boolean added = reads.add(mode, atLeast, lagMillis, id, flags, args, sink, now, deadline);
    if (added && wasIdle) {
      busy.add(reads);
    }
    return added;
  }

  /**
   * Gives the read that {@code add} adds a batch of its own, so that its replica can let it wait
   * without delaying others. It may have mode LEASE. Returns what {@code add} returns.
   *
   * @param preferred the node to try first; 0 for none
   */
  public boolean alone(int group, int preferred, BooleanSupplier add) {
    GroupReads reads = of(group);
    return reads.alone(preferred, add);
  }

  /** See {@link GroupLink#markChanges}, for a read that was just added in a proved mode. */
  public void markChanges(int group, long known) {
    of(group).markChanges(known);
  }

  private GroupReads of(int group) {
    if (group >= byGroup.length) {
      byGroup = Arrays.copyOf(byGroup, group + 16);
    }
    if (byGroup[group] == null) {
      byGroup[group] =
          new GroupReads(group, map, settings, reading, nodeSender, meters, readMeters);
    }
    return byGroup[group];
  }

  private GroupReads known(int group) {
    return group >= 0 && group < byGroup.length ? byGroup[group] : null;
  }

  public long waitingBytes() {
    long bytes = 0;
    for (int i = 0; i < busy.size(); i++) {
      bytes += busy.get(i).waitingBytes();
    }
    return bytes;
  }

  /** A new map: slots may have moved, and replicas too. */
  public void follow(ClusterMap newest) {
    map = newest;
    for (GroupReads reads : byGroup) {
      if (reads != null) {
        reads.sealAll();
        reads.follow(newest);
      }
    }
  }

  public void onReply(int node, int group, int load, GroupReply reply, long now) {
    GroupReads reads = known(group);
    if (reads != null) {
      reads.told(node, load);
      reads.onReply(node, reply, replySource, now);
    }
  }

  /** A replica does not have the slot of a read; it is sent again, a little later, by the map. */
  public void moved(MovedCommand command, long now) {
    moved.add(new Moved(command, nodeSender.epoch(), now));
    nodeSender.mapIsStale();
  }

  public void flush(long now) {
    for (int i = 0; i < busy.size(); ) {
      GroupReads reads = busy.get(i);
      if (reads.idle()) {
        GroupReads last = busy.removeLast();
        if (last != reads) {
          busy.set(i, last);
        }
      } else {
        reads.flush(now);
        i++;
      }
    }
  }

  public void onNodeDown(int node, long now) {
    for (int i = 0; i < busy.size(); i++) {
      busy.get(i).onNodeDown(node, now);
    }
  }

  /** Every few milliseconds. Returns whether anything waits. */
  public boolean onTimer(long now) {
    for (int i = 0; i < busy.size(); i++) {
      busy.get(i).onTimer(now);
    }
    sendOn(now);
    return !busy.isEmpty() || !moved.isEmpty();
  }

  /** Sends reads of moved slots again once the map has changed or has had time to. */
  public void sendOn(long now) {
    if (moved.isEmpty()) {
      return;
    }
    List<Moved> all = List.copyOf(moved);
    moved.clear();
    for (Moved each : all) {
      if (now >= each.command.deadline()) {
        each.command
            .sink()
            .onError(
                Failure.of(
                    "CLUSTERDOWN The cluster is down: transactions held the keys, or their slot was"
                        + " migrating, until the deadline; not executed"));
      } else if (nodeSender.epoch() > each.epoch || now - each.since >= PAUSE_NANOS) {
        nodeSender.reroute(each.command, now);
      } else {
        moved.add(each);
      }
    }
  }
}
