package io.pontoon.router.command.server;

import io.pontoon.common.protocol.GroupTotals;
import io.pontoon.common.protocol.NodeStatus;
import io.pontoon.common.protocol.ReplicaStatus;
import io.pontoon.router.cluster.ClusterStatus;
import io.pontoon.router.status.GroupView;
import io.pontoon.router.status.ReplicaOf;
import io.pontoon.router.status.ReplicationSummary;

/**
 * The sections of INFO about groups and replicas: {@code replication} in Redis's field names, where
 * this router is a master without replicas, and {@code raft} with a line for each node, group and
 * replica.
 */
public final class ClusterInfo {
  private static final String ZEROS = "0".repeat(40);

  private final ClusterStatus cluster;

  public ClusterInfo(ClusterStatus cluster) {
    this.cluster = cluster;
  }

  private static void line(StringBuilder to, String name, Object value) {
    to.append(name).append(':').append(value).append("\r\n");
  }

  /**
   * See https://redis.io/docs/latest/commands/info/. Offsets are entries, over all groups; {@code
   * lag} is the age of the node's status in seconds.
   *
   * @param end this router's offset
   * @param master null unless this router is a replica for Sentinel's clients
   */
  public void replication(StringBuilder to, String replicationId, long end, ReplicaOf master) {
    line(to, "role", master == null ? "master" : "slave");
    if (master != null) {
      line(to, "master_host", master.host());
      line(to, "master_port", master.port());
      line(to, "master_link_status", master.isLinkUp() ? "up" : "down");
      line(to, "master_last_io_seconds_ago", master.isLinkUp() ? 0 : -1);
      line(to, "master_sync_in_progress", 0);
      line(to, "slave_repl_offset", end);
      line(to, "slave_priority", 100);
      line(to, "slave_read_only", 0);
      line(to, "replica_announced", 1);
    }
    ReplicationSummary summary = ReplicationSummary.of(cluster);
    StringBuilder followers = new StringBuilder();
    int count = 0;
    for (ClusterStatus.Answer answer : cluster.nodes()) {
      GroupTotals.Lag lag = summary.lags().get(answer.node().id());
      if (answer.status() != null && lag != null) {
        follower(followers, count++, answer, lag, end);
      }
    }
    // Clients connect to the replicas that are listed here, but nodes' peer ports speak no RESP.
    line(to, "connected_slaves", 0);
    line(to, "pontoon_followers", count);
    to.append(followers);
    line(to, "master_failover_state", "no-failover");
    line(to, "master_replid", replicationId);
    line(to, "master_replid2", ZEROS);
    line(to, "master_repl_offset", end);
    line(to, "second_repl_offset", -1);
    line(to, "repl_backlog_active", 0);
    line(to, "repl_backlog_size", 0);
    line(to, "repl_backlog_first_byte_offset", 0);
    line(to, "repl_backlog_histlen", 0);
    if (cluster.map() != null) {
      summary(to, summary);
    }
  }

  private static void follower(
      StringBuilder to, int number, ClusterStatus.Answer answer, GroupTotals.Lag lag, long end) {
    int node = answer.node().id();
    long behind = lag.entries();
    line(
        to,
        "pontoon_follower" + number,
        "state="
            + (lag.snapshot() ? "send_bulk" : "online")
            + ",offset="
            + (end - behind)
            + ",lag="
            + answer.status().ageMillis() / 1000
            + ",node="
            + node
            + ",behind="
            + behind);
  }

  private void summary(StringBuilder to, ReplicationSummary summary) {
    StringBuilder silent = new StringBuilder();
    int answered = 0;
    for (ClusterStatus.Answer answer : cluster.nodes()) {
      if (answer.status() != null) {
        answered++;
      } else {
        silent
            .append(silent.isEmpty() ? "" : ",")
            .append("node")
            .append(answer.node().id())
            .append('=')
            .append(answer.silence());
      }
    }
    line(to, "pontoon_nodes", cluster.nodes().size());
    line(to, "pontoon_nodes_answered", answered);
    line(to, "pontoon_nodes_silent", silent);
    line(to, "pontoon_groups", summary.groups());
    line(to, "pontoon_groups_without_leader", summary.withoutLeader());
    line(to, "pontoon_groups_not_fully_answered", summary.notFullyAnswered());
    if (answered > 0) {
      line(to, "pontoon_max_lag_entries", summary.lagMax());
    }
    for (GroupView.Verdict verdict : GroupView.Verdict.values()) {
      line(
          to,
          "pontoon_groups_checksums_" + verdict.word(),
          summary.checksums().getOrDefault(verdict, 0L));
    }
  }

  public void raft(StringBuilder to) {
    for (ClusterStatus.Answer answer : cluster.nodes()) {
      node(to, answer);
    }
    for (GroupView group : GroupView.of(cluster)) {
      group(to, group);
      for (GroupView.Member member : group.members()) {
        member(to, group, member);
      }
    }
  }

  private static void node(StringBuilder to, ClusterStatus.Answer answer) {
    NodeStatus status = answer.status();
    String value =
        status == null
            ? "answered=no,why=" + answer.silence()
            : "answered=yes,age_ms="
                + status.ageMillis()
                + ",groups="
                + status.replicas().size()
                + ",led="
                + status.replicas().stream()
                    .filter(replica -> replica.role() == ReplicaStatus.Role.LEADER)
                    .count()
                + ",wal_bytes="
                + status.walBytes()
                + ",wal_files="
                + status.walFiles();
    line(to, "node" + answer.node().id(), value);
  }

  private static void group(StringBuilder to, GroupView group) {
    ReplicaStatus leader = group.leader() == null ? null : group.leader().status();
    GroupView.Agreement agreement = group.agreement();
    line(
        to,
        "group" + group.info().id(),
        "leader="
            + (leader == null ? "none" : "node" + group.leader().node())
            + group
                .newest()
                .map(newest ->
                    ",term="
                        + newest.term()
                        + ",last="
                        + group.last()
                        + ",commit="
                        + newest.commit())
                .orElse("")
            + ",replicas="
            + group.members().size()
            + ",answered="
            + group.answered()
            + ",checksums="
            + agreement.verdict().word()
            + ",checksum_index="
            + agreement.index()
            + ",compared="
            + agreement.compared());
  }

  private static void member(StringBuilder to, GroupView group, GroupView.Member member) {
    String name = "group" + group.info().id() + "_node" + member.node();
    ReplicaStatus status = member.status();
    if (status == null) {
      line(to, name, "replica=" + member.replica() + ",answered=no,why=" + member.silence());
      return;
    }
    ReplicaStatus.Checksum checksum =
        status.checksums().isEmpty() ? null : status.checksums().getLast();
    line(
        to,
        name,
        "replica="
            + status.replica()
            + ",role="
            + status.role().name().toLowerCase(java.util.Locale.ROOT)
            + ",term="
            + status.term()
            + ",leader="
            + (status.leader() == 0 ? "none" : "node" + status.leader())
            + ",first="
            + status.first()
            + ",last="
            + status.last()
            + ",commit="
            + status.commit()
            + ",applied="
            + status.applied()
            + ",lag="
            + group.lag(member)
            + ",snapshot_index="
            + status.snapshotIndex()
            + ",snapshot_bytes="
            + status.snapshotBytes()
            + ",log_bytes="
            + status.logBytes()
            + ",wal_bytes="
            + status.walBytes()
            + ",keys="
            + status.keys()
            + ",data_bytes="
            + status.dataBytes()
            + ",config="
            + status.config().replace(',', '+').replace(' ', '_')
            + ",checksum_index="
            + (checksum == null ? 0 : checksum.index())
            + ",checksum="
            + (checksum == null ? "none" : checksum.text()));
  }
}
