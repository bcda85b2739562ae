package io.pontoon.router.command.server;

import io.pontoon.common.command.Effects.Counts;
import io.pontoon.common.protocol.ReplicaStatus;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.router.cluster.ClusterStatus;
import io.pontoon.router.command.cluster.ClusterCommands;
import io.pontoon.router.command.cluster.MetaReply;
import io.pontoon.router.command.cluster.MigrationReply;
import io.pontoon.router.read.ReadMeters;
import io.pontoon.router.request.Admission;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.LocalCommand;
import io.pontoon.router.status.GroupView;
import io.pontoon.router.status.ReplyValue;
import io.pontoon.router.status.RouterFacts;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** {@code STATS}, and the sections {@code node} and {@code storage} of INFO. */
@NullMarked
final class StatsReply {
  private final RouterFacts facts;

  StatsReply(RouterFacts facts) {
    this.facts = facts;
  }

  LocalCommand command(Admission admission) {
    return LocalCommand.inOrder((args, client, to, sink) -> {
      if (client.clusterClient().table() == null) {
        to.error(ClusterCommands.NO_MAP);
        return true;
      }
      MigrationReply.request(
          client.clusterClient(),
          migration ->
              ClusterCommands.withStatus(
                      (cluster, own) -> write(cluster, migration, admission, client, own))
                  .run(args, client, to, sink));
      return false;
    });
  }

  private void write(
      ClusterStatus cluster,
      MigrationReply migration,
      Admission admission,
      ClientContext client,
      RespWriter to) {
    Map<String, Object> meta =
        new MetaReply(facts).fields(cluster, client.clusterClient().unanswered());
    Map<String, Object> sections = ReplyValue.map();
    sections.put("storage", storage(cluster));
    sections.put("cluster", meta);
    sections.put("replication", meta.remove("replication"));
    sections.put("reads", ReadMeters.totals(facts.metrics()));
    sections.put("backpressure", Map.of("level", ratio(admission.limiter().shedder().pressure())));
    sections.put("migration", migration.summary());
    to.map(sections.size() + 1);
    sections.forEach((name, fields) -> {
      to.bulk(name);
      ReplyValue.write(to, fields);
    });
    to.bulk("rate_limit");
    admission.describe(client, to);
  }

  /** The fields of the section {@code node}; empty while the router has no map. */
  Map<String, Object> node(ClusterStatus cluster) {
    Map<String, Object> fields = ReplyValue.map();
    if (cluster.map() != null) {
      fields.putAll(new MetaReply(facts).fields(cluster, 0));
      fields.keySet().retainAll(List.of("node_id", "role", "term", "leader_id"));
      fields.put("keys", keys(cluster));
      fields.put("cluster_size", cluster.map().nodes().size());
      fields.put("uptime", uptimeSeconds());
    }
    return fields;
  }

  Map<String, Object> storage(ClusterStatus cluster) {
    Map<String, Long> totals = facts.statistics().totals(cluster);
    Long hits = totals.get("keyspace_hits");
    Long misses = totals.get("keyspace_misses");
    Long keys = keys(cluster);
    Map<String, Object> fields = ReplyValue.map();
    fields.put("hits", hits);
    fields.put("misses", misses);
    fields.put("sets", facts.statistics().successes(Counts.SETS));
    fields.put("deletes", facts.statistics().successes(Counts.DELETES));
    fields.put("expired", totals.get("expired_keys"));
    fields.put("uptime_seconds", uptimeSeconds());
    fields.put(
        "hit_rate",
        hits == null || misses == null ? null : ratio((double) hits / Math.max(1, hits + misses)));
    fields.put("key_count", keys);
    fields.put("memory_keys", keys);
    return fields;
  }

  /** The number of keys; null if it is unknown. */
  private static @Nullable Long keys(ClusterStatus cluster) {
    return cluster.map() == null
        ? null
        : GroupView.sum(
            GroupView.of(cluster).stream()
                .filter(group -> group.info().id() != GroupInfo.META)
                .toList(),
            ReplicaStatus::keys);
  }

  private long uptimeSeconds() {
    return (facts.clock().monotonicNanos() - facts.startedNanos()) / 1_000_000_000L;
  }

  private static String ratio(double value) {
    return String.format(Locale.ROOT, "%.3f", value);
  }
}
