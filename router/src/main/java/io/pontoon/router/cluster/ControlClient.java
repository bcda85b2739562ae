package io.pontoon.router.cluster;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.acl.UserChange;
import io.pontoon.common.env.Clock;
import io.pontoon.common.net.PeerPauses;
import io.pontoon.common.protocol.AdminReply;
import io.pontoon.common.protocol.BackupReply;
import io.pontoon.common.protocol.BackupRequest;
import io.pontoon.common.protocol.FaultReply;
import io.pontoon.common.protocol.FaultRequest;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.LinkFault;
import io.pontoon.common.protocol.NodeStatus;
import io.pontoon.common.protocol.RouterVitals;
import io.pontoon.common.protocol.archive.ArchiveReply;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.group.ClientSettings;
import io.pontoon.router.cluster.group.RouteTable;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Sends one event loop's administrative requests to nodes, as opposed to commands that groups
 * execute. Used on that loop only.
 */
@NullMarked
public final class ControlClient {
  private static final int DETAILED_GROUPS_MAX = 8;
  private static final int REPORT_COPIES = 3;

  /** A status request does not wait longer than this for silent nodes. */
  private static final long STATUS_NANOS_MAX = 1_000_000_000L;

  final AdminClient changes;
  private final RoutingMap current;
  private final NodeLinks nodes;
  private final Clock clock;
  private final Runnable wake;
  private final StatusCollector statusCollector;
  private final StatusCollector totalsCollector;
  private final BackupRequests backups = new BackupRequests(STATUS_NANOS_MAX);
  private final FaultRequests faults;
  private final ArchiveRequests archive;

  ControlClient(
      RoutingMap current, NodeLinks nodes, ClientSettings settings, Clock clock, Runnable wake) {
    this.current = current;
    this.nodes = nodes;
    this.clock = clock;
    this.wake = wake;
    long patience = Math.min(settings.deadline(), STATUS_NANOS_MAX);
    this.statusCollector = new StatusCollector(patience, false);
    this.totalsCollector = new StatusCollector(patience, true);
    this.faults = new FaultRequests(nodes, clock, settings.deadline());
    this.archive = new ArchiveRequests(nodes, wake);
    this.changes =
        new AdminClient(
            (id, request) -> nodes.find(id) != null && nodes.find(id).ask(request), settings);
  }

  /** Shares a thread-safe set of silent nodes among the loops, so that only one waits for each. */
  public void silentNodes(Set<Integer> shared) {
    statusCollector.silentNodes(shared);
    totalsCollector.silentNodes(shared);
  }

  /** Requests the status of all nodes and passes it to {@code then}. */
  public void askStatus(Consumer<ClusterStatus> then) {
    RouteTable table = current.table();
    if (table == null) {
      then.accept(ClusterStatus.NOBODY);
    } else {
      statusCollector.ask(table.map(), nodes::find, clock.monotonicNanos(), then);
    }
  }

  /**
   * Whether the cluster is large enough that {@link #askTotals} should be used where it suffices.
   */
  public boolean prefersTotals() {
    RouteTable table = current.table();
    return table != null
        && table.map().version() >= ClusterVersion.GROUP_TOTALS
        && table.groups().length > DETAILED_GROUPS_MAX;
  }

  /**
   * Like {@link #askStatus}, but requests totals instead of replicas. It needs a map of at least
   * {@link ClusterVersion#GROUP_TOTALS}.
   */
  public void askTotals(Consumer<ClusterStatus> then) {
    totalsCollector.ask(current.map(), nodes::find, clock.monotonicNanos(), then);
  }

  /**
   * Sends a request to the leader of the meta group and passes the result to {@code then}.
   *
   * @param harmless whether it may be executed twice
   */
  public void askForChange(List<String> words, boolean harmless, Consumer<AdminResult> then) {
    changes.ask(words, harmless, clock.monotonicNanos(), then);
  }

  /**
   * Sends a change of users to the meta group's leader. The result includes the revision of the
   * user list that the leader found.
   */
  public void askForChange(UserChange users, Consumer<AdminResult> then) {
    changes.ask(users, clock.monotonicNanos(), then);
  }

  /**
   * Asks a node for a group's snapshot for a backup; see {@link BackupRequest}. {@code then} gets
   * {@code LATER} if the node does not answer.
   */
  public void askForBackup(
      int node,
      int group,
      long loop,
      long number,
      BackupRequest.Kind kind,
      long offset,
      Consumer<BackupReply> then) {
    long now = clock.monotonicNanos();
    backups.ask(nodes.find(node), group, loop, number, kind, offset, now, then);
    wake.run();
  }

  /** Opens the link to a node, or keeps it open; does nothing for an unknown ID. */
  public void connect(int node) {
    nodes.use(node);
  }

  /** The requests of continuous backup. */
  public ArchiveRequests archive() {
    return archive;
  }

  /** Sends a request of {@code FAULT} to all nodes of the map. */
  public void askForFaults(
      FaultRequest.Action action, List<LinkFault> injected, Consumer<FaultRequests.Result> then) {
    faults.send(current.map().nodes(), action, injected, then);
    wake.run();
  }

  /** Requests checksums of all groups; returns the number of nodes asked. */
  public int askForChecksums() {
    int asked = 0;
    for (NodeLink node : nodes.all()) {
      asked += node.askForStatus(new NodeStatus.Request(0, true)) ? 1 : 0;
    }
    return asked;
  }

  /** Sends this router's vitals to a few connected nodes, which relay them to other routers. */
  public void report(RouterVitals vitals) {
    Arrays.stream(nodes.all())
        .filter(NodeLink::isUp)
        .limit(REPORT_COPIES)
        .forEach(node -> node.report(vitals));
  }

  /** Asks the nodes that can be reached to compact their memory now. */
  public void askForPurge() {
    for (NodeLink node : nodes.all()) {
      node.askForStatus(NodeStatus.Request.PURGE);
    }
  }

  /** A lane of the node has said that it falls silent until its disk has space. */
  void onWait(int node, PeerPauses.Pause pause) {
    statusCollector.onWait(node, pause);
    totalsCollector.onWait(node, pause);
  }

  /**
   * Handles a node's reply to one of these requests.
   *
   * @throws IllegalArgumentException for a frame of any other kind
   */
  void onFrame(int node, byte kind, ByteBuf body) {
    wake.run();
    switch (kind) {
      case Frame.STATUS -> {
        NodeStatus.Part part = Frame.message(NodeStatus.Part.class, body);
        statusCollector.onPart(node, part);
        totalsCollector.onPart(node, part);
      }
      case Frame.CHANGE_REPLY ->
          changes.onReply(node, Frame.message(AdminReply.class, body), clock.monotonicNanos());
      case Frame.FAULT_REPLY -> faults.onReply(node, Frame.message(FaultReply.class, body));
      case Frame.ARCHIVE_REPLY -> archive.onReply(Frame.message(ArchiveReply.class, body));
      case Frame.BACKUP_REPLY -> backups.onReply(node, Frame.message(BackupReply.class, body));
      default ->
          throw new IllegalArgumentException("a frame of kind " + kind + " is not for routers");
    }
  }

  /** Returns whether any request waits. */
  boolean onTimer(long now) {
    boolean waits = statusCollector.onTimer(now);
    waits |= totalsCollector.onTimer(now);
    waits |= changes.onTimer(now);
    waits |= backups.onTimer(now);
    waits |= faults.onTimer(now);
    return waits;
  }

  void onNodeDown(int node) {
    statusCollector.onDown(node);
    totalsCollector.onDown(node);
    changes.onNodeDown(node, clock.monotonicNanos());
    backups.onNodeDown(node);
  }
}
