package io.pontoon.router.cluster;

import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.group.GroupLinks;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.GroupReply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One loop's {@link ReserveRound}s. Several may await their leaders' answers, and they finish in
 * the order in which they were sent. Each names the sequence number of its batch, so a group that
 * drops out of one round drops out of all later ones too. Times are monotonic nanoseconds.
 */
@NullMarked
public final class ReserveRounds {
  /** A bit that marks the request IDs of reservations. The IDs of batches stay below it. */
  private static final long MARK = 1L << 62;

  /** A leader that has not answered a reservation request is not asked again for this long. */
  private static final long SILENT_NANOS = 1_000_000_000;

  final GroupLinks groups;
  final NodeLinks nodes;
  final JointRounds joint = new JointRounds();

  /** The rounds that have begun and not finished, oldest first. */
  private final List<ReserveRound> open = new ArrayList<>();

  /** By group, the latest leader that has not answered. */
  private final Map<Integer, Silence> silences = new HashMap<>();

  private @Nullable ReserveRound spare;
  private long requestId = MARK;

  private record Silence(int node, long at) {}

  ReserveRounds(GroupLinks groups, NodeLinks nodes) {
    this.groups = groups;
    this.nodes = nodes;
  }

  static boolean isOwn(long requestId) {
    return requestId >= MARK;
  }

  /** Begins to collect a round. The one before it must have been sent or finished. */
  public ReserveRound begin() {
    ReserveRound round = spare == null ? new ReserveRound(this) : spare;
    spare = null;
    open.add(round);
    return round;
  }

  long nextRequestId() {
    return ++requestId;
  }

  void finished(ReserveRound round) {
    open.remove(round);
    spare = round;
  }

  /** The number of batches that earlier rounds have yet to send to the group. */
  int batchesBefore(ReserveRound round, int group) {
    int batches = 0;
    for (int i = 0; !open.get(i).equals(round); i++) {
      batches += open.get(i).holds(group) ? 1 : 0;
    }
    return batches;
  }

  /** Withdraws the group from the rounds after this one. */
  void dropAfter(ReserveRound round, int group) {
    for (int i = open.indexOf(round) + 1; i < open.size(); i++) {
      open.get(i).drop(group);
    }
  }

  void silent(int group, int node, long now) {
    silences.put(group, new Silence(node, now));
  }

  boolean isSilent(int group, int node, long now) {
    Silence silence = silences.isEmpty() ? null : silences.get(group);
    return silence != null && silence.node == node && now - silence.at < SILENT_NANOS;
  }

  /** A number for the lane that leads a group; 0 if a joint round cannot go there now. */
  public long laneOf(int group) {
    GroupLink reserved = groups.findReserved(group);
    return reserved == null || !reserved.mayJoinRound() || joint.isPaused()
        ? 0
        : nodes.laneOf(groups.find(group).leader(), group);
  }

  /** Whether one node should lead all groups, and has only one lane. */
  public boolean hasOneLane(RouteTable routes) {
    GroupLink link = routes.hasPackedLeaders() ? groups.find(routes.owners()[0]) : null;
    NodeLink node = link == null ? null : nodes.find(link.leader());
    return node != null && node.lanes() == 1;
  }

  /**
   * The lane that has yet to accept or refuse earlier joint rounds; 0 if there is none. Until it
   * has decided, new rounds may go only to that lane.
   */
  public long undecidedLane(long now) {
    return joint.lane(now);
  }

  void onReply(int node, int group, GroupReply reply) {
    joint.refused(reply.requestId());
    open.forEach(round -> round.onReply(node, group, reply));
  }

  /**
   * Called when the connection to a node is lost. The node may be dead, and its reservations lost.
   */
  void onNodeDown(int node) {
    open.forEach(round -> round.onNodeDown(node));
  }

  /** Called when a group's leader has changed. */
  void onLeader(int group, int node) {
    open.forEach(round -> round.onLeader(group, node));
  }

  /** Whether a round has been sent and not finished. */
  boolean isOpen() {
    return !open.isEmpty();
  }
}
