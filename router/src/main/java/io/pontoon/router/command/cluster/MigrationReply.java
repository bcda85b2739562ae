package io.pontoon.router.command.cluster;

import io.pontoon.common.protocol.ReplicaStatus;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.SlotMove;
import io.pontoon.router.cluster.AdminResult;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.ClusterStatus;
import io.pontoon.router.status.ReplyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The fields of {@code MIGRATE STATUS}. The map shows which slots move, the leaders of their groups
 * know the progress, and the meta group's leader counts the finished moves.
 *
 * @param active one map for each slot that moves
 * @param stats the counters, or the reason why they are unavailable
 */
@NullMarked
public record MigrationReply(List<Map<String, Object>> active, Map<String, Object> stats) {
  /** Passes the reply to {@code then}, later. The router must have a map. */
  public static void request(ClusterClient cluster, Consumer<MigrationReply> then) {
    cluster
        .admin()
        .askForChange(
            List.of("MIGRATE", "STATUS"),
            true,
            answer -> {
              ClusterMap map = cluster.table().map();
              if (map.moves().isEmpty()) {
                then.accept(of(answer, map, List.of()));
              } else {
                cluster.admin().askStatus(status -> then.accept(of(answer, map, copies(status))));
              }
            });
  }

  /** What the map alone shows. */
  public static MigrationReply withoutController(ClusterMap map) {
    return of(new AdminResult(false, "CLUSTERDOWN the meta group does not answer"), map, List.of());
  }

  private static List<ReplicaStatus.Copy> copies(ClusterStatus cluster) {
    return cluster.nodes().stream()
        .filter(node -> node.status() != null)
        .flatMap(node -> node.status().replicas().stream())
        .flatMap(replica -> replica.copies().stream())
        .toList();
  }

  static MigrationReply of(AdminResult answer, ClusterMap map, List<ReplicaStatus.Copy> copies) {
    Map<Integer, ReplicaStatus.Copy> bySlot = new TreeMap<>();
    copies.forEach(copy -> bySlot.put(copy.slot(), copy));
    List<Map<String, Object>> active = new ArrayList<>();
    for (SlotMove move : map.moves()) {
      ReplicaStatus.Copy copy = bySlot.get(move.slot());
      Map<String, Object> task = ReplyValue.map();
      task.put("task_id", move.id() + "-" + move.slot());
      task.put("slot", move.slot());
      task.put("source", move.from());
      task.put("target", move.to());
      task.put("state", "IN_PROGRESS");
      task.put("progress", copy == null ? 0 : copy.percent());
      task.put("total_keys", copy == null ? null : copy.keys());
      active.add(task);
    }
    Map<String, Object> stats = answer.done() ? ControllerCommands.fields(answer.text()) : null;
    if (stats == null) {
      stats = ReplyValue.map();
      if (!answer.text().isBlank()) {
        stats.put(answer.done() ? "text" : "unavailable", answer.text().strip());
      }
    }
    return new MigrationReply(active, stats);
  }

  public Map<String, Object> fields() {
    Map<String, Object> all = ReplyValue.map();
    all.put("active_migrations", active);
    all.put("stats", stats);
    return all;
  }

  /** The fields without the list of slots. */
  public Map<String, Object> summary() {
    Map<String, Object> all = ReplyValue.map();
    all.put("active_migrations", active.size());
    all.putAll(stats);
    return all;
  }
}
