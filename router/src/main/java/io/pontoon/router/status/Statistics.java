package io.pontoon.router.status;

import io.pontoon.common.acl.Denial.Reason;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.Effects.Counts;
import io.pontoon.common.protocol.NodeData;
import io.pontoon.common.protocol.NodeTiering;
import io.pontoon.router.cluster.ClusterStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * What a router tells of its past, over all loops. Metrics never go back, so {@code CONFIG
 * RESETSTAT} notes where they stand, and INFO tells what has come since. Thread-safe.
 */
public final class Statistics {
  private record Baseline(
      Map<String, Long> totals, Map<String, Long> errors, Map<String, CommandStats> commands) {}

  /** {@code SLOWLOG}: commands whose execution took long. */
  public final SlowLog slowLog = new SlowLog();

  /** Commands whose replies took long, for whatever reason. */
  public final SlowLog slowReplies = new SlowLog();

  public final LatencyMonitor latency = new LatencyMonitor();

  /** The current or last session of HOTKEYS; holds null when there is none. */
  public final AtomicReference<@Nullable HotKeys> hotKeys = new AtomicReference<>();

  /** The fields of INFO from the latest walk over all clients. */
  public final AtomicReference<Map<String, Object>> census = new AtomicReference<>(Map.of());

  public final NodeHistory history = new NodeHistory();
  public final LastKeyCount lastKeyCount = new LastKeyCount();

  /** The nodes that have let a status request time out, and have not answered one since. */
  public final Set<Integer> silentNodes = ConcurrentHashMap.newKeySet();

  private final CommandTable table;
  private final List<CommandCounters> loops;
  private final AtomicLong peakBytes = new AtomicLong();
  private volatile Baseline baseline = new Baseline(Map.of(), Map.of(), Map.of());

  public Statistics(CommandTable table, List<CommandCounters> loops) {
    this.table = table;
    this.loops = loops;
  }

  public void reset(ClusterStatus cluster) {
    baseline = new Baseline(allTotals(cluster), allErrors(), allCommands());
    peakBytes.set(0);
  }

  /** The most memory that anybody was told of, this included. */
  public long peakBytes(long used) {
    return peakBytes.accumulateAndGet(used, Math::max);
  }

  /** Over all loops. */
  public long sum(ToLongFunction<CommandCounters> figure) {
    return loops.stream().mapToLong(figure).sum();
  }

  /**
   * The counters of {@code INFO stats}, by their names there; the nodes' only once one has
   * reported.
   */
  public Map<String, Long> totals(ClusterStatus cluster) {
    Map<String, Long> totals = since(baseline.totals, allTotals(cluster));
    if (!history.hasReports()) {
      totals.keySet().removeAll(nodeTotals(NodeData.NONE).keySet());
    }
    return totals;
  }

  /** Errors by their first words. */
  public Map<String, Long> errors() {
    Map<String, Long> errors = since(baseline.errors, allErrors());
    errors.values().removeIf(count -> count == 0);
    return errors;
  }

  /** Commands that were called, by name. */
  public Map<String, CommandStats> commands() {
    Map<String, CommandStats> before = baseline.commands;
    Map<String, CommandStats> commands = allCommands();
    commands.replaceAll((name, all) -> all.minus(before.getOrDefault(name, CommandStats.NONE)));
    commands.values().removeIf(stats -> stats.replies() + stats.byScripts() == 0);
    return commands;
  }

  /** Those of {@link #commands} of which an execution was timed. */
  public Map<String, CommandStats> timedCommands() {
    Map<String, CommandStats> commands = commands();
    commands.values().removeIf(stats -> stats.timed() == 0);
    return commands;
  }

  /** Calls without an error of the commands whose rows name this counter. */
  public long successes(Counts counter) {
    Map<String, CommandStats> commands = commands();
    return table.rows().stream()
        .filter(row -> row.effects().counts() == counter)
        .map(row -> commands.getOrDefault(row.name(), CommandStats.NONE))
        .mapToLong(stats -> stats.replies() - stats.errors())
        .sum();
  }

  private static Map<String, Long> since(Map<String, Long> before, Map<String, Long> now) {
    now.replaceAll((name, count) -> count - before.getOrDefault(name, 0L));
    return now;
  }

  private Map<String, Long> allTotals(ClusterStatus cluster) {
    Map<String, Long> totals = new LinkedHashMap<>();
    totals.put("total_connections_received", sum(loop -> loop.accepted().value()));
    totals.put("total_commands_processed", sum(CommandCounters::allCalls));
    totals.put("total_net_input_bytes", sum(loop -> loop.bytesIn().value()));
    totals.put("total_net_output_bytes", sum(loop -> loop.bytesOut().value()));
    totals.put("rejected_connections", sum(loop -> loop.refused().value()));
    totals.put("slowlog_commands_count", slowLog.added());
    totals.put("evicted_clients", sum(loop -> loop.evictedClients().sum()));
    totals.put("total_reads_processed", sum(loop -> loop.socketReads.sum()));
    totals.put("total_writes_processed", sum(loop -> loop.socketWrites.sum()));
    totals.put("client_query_buffer_limit_disconnections", sum(loop -> loop.inputOverruns.sum()));
    totals.put("client_output_buffer_limit_disconnections", sum(loop -> loop.outputOverruns.sum()));
    totals.put(
        "total_error_replies", allErrors().values().stream().mapToLong(count -> count).sum());
    totals.put("acl_access_denied_auth", loops.getFirst().allLoginsFailed());
    totals.put("acl_access_denied_cmd", sum(loop -> loop.denied(Reason.COMMAND).value()));
    totals.put("acl_access_denied_key", sum(loop -> loop.denied(Reason.KEY).value()));
    totals.put("acl_access_denied_channel", sum(loop -> loop.denied(Reason.CHANNEL).value()));
    totals.putAll(nodeTotals(history.counters(cluster)));
    return totals;
  }

  private static Map<String, Long> nodeTotals(NodeData nodes) {
    Map<String, Long> totals = new LinkedHashMap<>();
    totals.put("expired_keys", nodes.expired());
    totals.put(
        "expired_keys_active", nodes.expired()); // Reads remove nothing, so all expiry is active.
    totals.put("expired_subkeys", nodes.expiredFields());
    totals.put("expired_subkeys_active", nodes.expiredFields());
    totals.put("evicted_keys", nodes.evicted());
    totals.put("active_defrag_hits", nodes.memory().movedCells());
    totals.put("total_active_defrag_time", nodes.memory().compactionMillis());
    totals.put("keyspace_hits", nodes.hits());
    totals.put("keyspace_misses", nodes.misses());
    NodeTiering tiering = nodes.memory().tiering();
    if (tiering.isOn()) {
      totals.put("tiering_reads", tiering.reads());
      totals.put("tiering_read_bytes", tiering.readBytes());
      totals.put("tiering_read_usec", tiering.readMicros());
      totals.put("tiering_written_bytes", tiering.writtenBytes());
    }
    return totals;
  }

  private Map<String, Long> allErrors() {
    Map<String, Long> errors = new TreeMap<>();
    loops.forEach(
        loop -> loop.errors().forEach((word, count) -> errors.merge(word, count, Long::sum)));
    return errors;
  }

  private Map<String, CommandStats> allCommands() {
    Map<String, CommandStats> commands = new TreeMap<>();
    for (CommandSpec spec : table.rows()) {
      for (CommandCounters loop : loops) {
        loop.stats(spec.id())
            .ifPresent(stats -> commands.merge(spec.name(), stats, CommandStats::plus));
      }
    }
    return commands;
  }
}
