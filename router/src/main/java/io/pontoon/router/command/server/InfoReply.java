package io.pontoon.router.command.server;

import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.command.option.Standby;
import io.pontoon.common.config.choice.EvictionPolicy;
import io.pontoon.common.membership.Member;
import io.pontoon.common.protocol.NodeTiering;
import io.pontoon.router.cluster.ClusterStatus;
import io.pontoon.router.read.ReadMeters;
import io.pontoon.router.request.Clients;
import io.pontoon.router.search.IndexUses;
import io.pontoon.router.status.ArchiveView;
import io.pontoon.router.status.CommandCounters;
import io.pontoon.router.status.CommandStats;
import io.pontoon.router.status.RouterFacts;
import io.pontoon.router.status.Statistics;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/** The text of INFO, in Redis's field names, about this router and its cluster. */
final class InfoReply {
  private static final List<String> DEFAULT =
      List.of(
          "server",
          "clients",
          "memory",
          "persistence",
          "stats",
          "replication",
          "cpu",
          "modules",
          "errorstats",
          "cluster",
          "keyspace");
  private static final Set<String> ALL_WORDS = Set.of("all", "everything");

  private final RouterFacts facts;
  private final IndexUses indexUses;
  private final String replicationId;

  InfoReply(RouterFacts facts, IndexUses indexUses) {
    this.indexUses = indexUses;
    this.facts = facts;
    this.replicationId = replicationId(facts.config().clusterName());
  }

  /** Forty hexadecimal digits, as Redis's: the same on all routers of a cluster. */
  private static String replicationId(String cluster) {
    try {
      byte[] name = cluster.getBytes(StandardCharsets.UTF_8);
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(name));
    } catch (NoSuchAlgorithmException everyJdkHasIt) {
      throw new IllegalStateException(everyJdkHasIt);
    }
  }

  /**
   * The requested sections. Sections that Redis does not have are only in {@code everything}, as
   * those of modules are in Redis.
   */
  static Set<String> sections(List<String> words) {
    Set<String> sections = new TreeSet<>();
    for (String word : words.isEmpty() ? List.of("default") : words) {
      String name = word.toLowerCase(Locale.ROOT);
      if (name.equals("default") || ALL_WORDS.contains(name)) {
        sections.addAll(DEFAULT);
      }
      if (ALL_WORDS.contains(name)) {
        sections.add("commandstats");
        sections.add("latencystats");
      }
      if (name.equals("everything")) {
        sections.add("raft");
        sections.add("reads");
        sections.add("archive");
        sections.add("search");
        sections.add("standby");
      }
      sections.add(name);
    }
    return sections;
  }

  /** Whether the nodes' totals do not suffice. */
  static boolean needsReplicas(Set<String> sections) {
    return sections.contains("raft") || sections.contains("node") || sections.contains("storage");
  }

  /** Whether the status of the nodes is needed. */
  static boolean needsStatus(Set<String> sections) {
    return sections.contains("replication")
        || needsReplicas(sections)
        || sections.contains("archive")
        || sections.contains("health")
        || sections.contains("persistence")
        || sections.contains("memory")
        || sections.contains("stats");
  }

  /**
   * @param cluster null when not needed
   * @param fetched the fields that {@link FetchedInfo} has read, by section
   */
  String text(
      Set<String> sections,
      KeyspaceInfo keys,
      ClusterStatus cluster,
      Map<String, Map<String, Object>> fetched,
      Clients clients) {
    Function<String, Map<String, Object>> fields = name -> fetched.getOrDefault(name, Map.of());
    HealthInfo health =
        cluster == null ? null : new HealthInfo(cluster, clients.health().verdict(cluster));
    StringBuilder text = new StringBuilder(2048);
    section(text, sections, "server", this::server);
    section(text, sections, "clients", this::clients);
    section(text, sections, "memory", to -> memory(to, new MemoryReport(cluster, facts, clients)));
    lines(text, fields.apply("memory"));
    section(
        text,
        sections,
        "persistence",
        to -> lines(to, health.persistence(facts.clock().wallMillis())));
    section(text, sections, "stats", to -> stats(to, cluster));
    section(
        text,
        sections,
        "replication",
        to ->
            new ClusterInfo(cluster)
                .replication(
                    to,
                    replicationId,
                    facts.statistics().history.offset(cluster),
                    facts.replicaOf().get()));
    section(text, sections, "cpu", InfoReply::cpu);
    section(text, sections, "modules", to -> Modules.describe(facts.redisVersion(), to));
    section(
        text, sections, "search", to -> indexUses.describe((name, value) -> line(to, name, value)));
    lines(text, fields.apply("search"));
    section(text, sections, "commandstats", this::commandStats);
    section(text, sections, "errorstats", this::errorStats);
    section(text, sections, "latencystats", this::latencyStats);
    section(
        text,
        sections,
        "cluster",
        to -> cluster(to, health, sections.contains("keyspace") ? keys : null));
    section(
        text,
        sections,
        "keyspace",
        to -> keys.write(to, facts.redisVersion(), health == null ? null : health.verdict()));
    section(text, sections, "keysizes", to -> lines(to, fields.apply("keysizes")));
    ownSections(text, sections, cluster, fields.apply("migration"));
    section(text, sections, "health", to -> lines(to, health.health()));
    return text.toString();
  }

  /** The sections that Redis does not have. */
  private void ownSections(
      StringBuilder text,
      Set<String> sections,
      ClusterStatus cluster,
      Map<String, Object> migration) {
    section(text, sections, "raft", to -> new ClusterInfo(cluster).raft(to));
    section(text, sections, "reads", to -> ReadMeters.describe(facts.metrics(), to));
    section(text, sections, "node", to -> lines(to, new StatsReply(facts).node(cluster)));
    section(text, sections, "storage", to -> lines(to, new StatsReply(facts).storage(cluster)));
    section(text, sections, "migration", to -> lines(to, migration));
    section(
        text,
        sections,
        "options",
        to -> line(to, "chosen", String.join(",", new ConfigParameters(facts).chosen())));
    boolean showsArchive = sections.containsAll(DEFAULT) && ArchiveView.isEnabled(cluster);
    section(
        text,
        showsArchive ? Set.of("archive") : sections,
        "archive",
        to -> lines(to, ArchiveView.of(cluster)));
    Standby standby = Standby.of(facts.settings().get());
    section(
        text,
        sections.containsAll(DEFAULT) && standby.isStandby() ? Set.of("standby") : sections,
        "standby",
        to -> lines(to, StandbyCommands.info(standby, facts.clock().wallMillis())));
  }

  private static void lines(StringBuilder to, Map<String, Object> fields) {
    fields.forEach((name, value) -> line(to, name, value == null ? "none" : value));
  }

  /** Whether they show what commands have done, so that those pipelined before must have ended. */
  static boolean countsCommands(Set<String> sections) {
    return sections.stream()
        .anyMatch(name -> name.matches(".*stats|memory|keyspace|keysizes|reads|storage"));
  }

  private interface Section {
    void write(StringBuilder to);
  }

  private static void section(
      StringBuilder text, Set<String> sections, String name, Section section) {
    if (sections.contains(name)) {
      if (!text.isEmpty()) {
        text.append("\r\n");
      }
      String title = name.equals("cpu") ? "CPU" : name.substring(0, 1).toUpperCase(Locale.ROOT);
      text.append("# ").append(title).append(name, title.length(), name.length()).append("\r\n");
      section.write(text);
      ConstantInfo.write(name, text);
    }
  }

  private static void line(StringBuilder to, String name, Object value) {
    to.append(name).append(':').append(value).append("\r\n");
  }

  private void server(StringBuilder to) {
    long up = (facts.clock().monotonicNanos() - facts.startedNanos()) / 1_000_000_000L;
    line(to, "redis_version", facts.redisVersion().text());
    line(to, "redis_mode", facts.isNodePort() ? "cluster" : "standalone");
    line(
        to,
        "os",
        System.getProperty("os.name")
            + " "
            + System.getProperty("os.version")
            + " "
            + System.getProperty("os.arch"));
    line(to, "arch_bits", 64);
    line(to, "process_id", ProcessHandle.current().pid());
    line(to, "run_id", facts.runId());
    line(to, "tcp_port", facts.port().getAsInt());
    line(to, "server_time_usec", facts.clock().wallMicros());
    line(to, "uptime_in_seconds", up);
    line(to, "uptime_in_days", up / 86_400);
    line(to, "hz", facts.settings().get().text("hz"));
    line(to, "configured_hz", facts.settings().get().text("hz"));
    line(to, "lru_clock", facts.clock().wallMillis() / 1000 % (1 << 24));
    line(to, "availability_zone", facts.zone());
    line(to, "pontoon_version", Member.About.ownVersion());
    line(to, "pontoon_role", facts.isNodePort() ? "client port of node" + facts.node() : "router");
  }

  private void clients(StringBuilder to) {
    line(to, "connected_clients", facts.clients().getAsInt());
    line(to, "maxclients", facts.maxClients().getAsInt());
    line(
        to,
        "blocked_clients",
        facts.counters().stream().mapToInt(CommandCounters::blockedClients).sum());
    lines(to, facts.statistics().census.get());
    facts.messages().clientFields((name, value) -> line(to, name, value));
  }

  private EvictionPolicy policy() {
    return facts.evictionPolicy();
  }

  private void memory(StringBuilder to, MemoryReport report) {
    long set = facts.settings().get().number("maxmemory");
    if (report.isMeasured) {
      memoryOfNodes(to, report);
    }
    if (report.isMeasured || set > 0) {
      size(to, "maxmemory", set > 0 ? set : report.maxBytes);
    }
    line(to, "maxmemory_policy", policy().word());
    line(to, "mem_clients_normal", report.clientBytes);
    line(to, "mem_clients_normal_unshared", report.clientBytes);
    line(
        to,
        "number_of_cached_scripts",
        facts.counters().stream().mapToLong(CommandCounters::cachedScripts).max().orElse(0));
  }

  private static void memoryOfNodes(StringBuilder to, MemoryReport report) {
    long used = report.usedBytes;
    long peak = report.peakBytes;
    size(to, "used_memory", used);
    size(to, "used_memory_rss", report.processBytes);
    size(to, "used_memory_peak", peak);
    line(to, "used_memory_peak_perc", decimal(100.0 * used / Math.max(1, peak)) + "%");
    if (report.hasAllGroups) {
      line(to, "used_memory_overhead", Math.max(0, used - report.datasetBytes));
      line(to, "used_memory_dataset", report.datasetBytes);
      line(
          to,
          "used_memory_dataset_perc",
          decimal(100.0 * report.datasetBytes / Math.max(1, used)) + "%");
    }
    line(to, "allocator_allocated", report.hotBytes);
    line(to, "allocator_active", report.storeBytes);
    line(to, "allocator_resident", report.storeBytes);
    excess(to, "allocator_frag", report.storeBytes, report.hotBytes);
    excess(to, "rss_overhead", report.processBytes, report.storeBytes);
    excess(to, "mem_fragmentation", report.processBytes, report.hotBytes);
    line(to, "active_defrag_running", report.isCompacting ? 1 : 0);
    size(to, "total_system_memory", report.systemBytes);
    if (report.tiering.isOn()) {
      tiering(to, report.tiering);
    }
  }

  private static void tiering(StringBuilder to, NodeTiering tiering) {
    line(to, "tiering_nodes", tiering.nodes());
    line(to, "tiering_data_max", tiering.dataMax());
    line(to, "tiering_memory_max", tiering.memoryMax());
    line(to, "tiering_hot_bytes", tiering.hotBytes());
    line(to, "tiering_fixed_bytes", tiering.fixedBytes());
    line(to, "tiering_cold_values", tiering.coldValues());
    line(to, "tiering_cold_bytes", tiering.coldBytes());
    line(to, "tiering_disk_bytes", tiering.diskBytes());
    line(to, "tiering_full_disks", tiering.fullDisks());
  }

  /** Two lines that compare one figure with another, as a ratio and as a difference. */
  private static void excess(StringBuilder to, String name, long bytes, long base) {
    line(to, name + "_ratio", decimal(MemoryReport.ratio(bytes, base)));
    line(to, name + "_bytes", bytes - base);
  }

  /** Two lines: the bytes, and the same for people. */
  private static void size(StringBuilder to, String name, long bytes) {
    int power = (Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes | 1)) / 10;
    line(to, name, bytes);
    line(
        to,
        name + "_human",
        power == 0
            ? bytes + "B"
            : decimal(bytes / Math.pow(1024, power)) + "BKMGTPE".charAt(power));
  }

  private static String decimal(double value) {
    return String.format(Locale.ROOT, "%.2f", value);
  }

  private void stats(StringBuilder to, ClusterStatus cluster) {
    Statistics statistics = facts.statistics();
    statistics.totals(cluster).forEach((name, count) -> line(to, name, count));
    facts.messages().statsFields((name, value) -> line(to, name, value));
    line(to, "instantaneous_ops_per_sec", statistics.sum(loop -> loop.rate().commands()));
    line(
        to,
        "instantaneous_input_kbps",
        decimal(statistics.sum(loop -> loop.rate().bytesIn()) / 1024.0));
    line(
        to,
        "instantaneous_output_kbps",
        decimal(statistics.sum(loop -> loop.rate().bytesOut()) / 1024.0));
  }

  private static void cpu(StringBuilder to) {
    if (ManagementFactory.getOperatingSystemMXBean()
        instanceof com.sun.management.OperatingSystemMXBean system) {
      line(to, "used_cpu_sys", "0.000000");
      line(
          to,
          "used_cpu_user",
          String.format(Locale.ROOT, "%.6f", system.getProcessCpuTime() / 1e9));
    }
  }

  private void commandStats(StringBuilder to) {
    facts
        .statistics()
        .commands()
        .forEach((name, stats) -> line(to, "cmdstat_" + name, stats.line()));
  }

  private void latencyStats(StringBuilder to) {
    ClusterSettings settings = facts.settings().get();
    String percents = settings.text("latency-tracking-info-percentiles");
    if (percents.isEmpty() || settings.text("latency-tracking").equals("no")) {
      return;
    }
    for (Map.Entry<String, CommandStats> command : facts.statistics().timedCommands().entrySet()) {
      List<String> values = new ArrayList<>();
      for (String percent : percents.split(" ", -1)) {
        double micros = command.getValue().percentile(Double.parseDouble(percent));
        values.add(String.format(Locale.ROOT, "p%s=%.3f", percent, micros));
      }
      line(to, "latency_percentiles_usec_" + command.getKey(), String.join(",", values));
    }
  }

  private void errorStats(StringBuilder to) {
    facts
        .statistics()
        .errors()
        .forEach((word, count) -> line(to, "errorstat_" + word, "count=" + count));
  }

  /** The health is left out if no other section has made the router ask the nodes. */
  private void cluster(StringBuilder to, HealthInfo health, KeyspaceInfo keys) {
    line(to, "cluster_enabled", facts.isNodePort() ? 1 : 0);
    to.append(facts.cluster().get());
    if (health != null) {
      lines(to, health.clusterState());
    }
    if (keys != null) {
      line(to, "cluster_keyspace_age_seconds", keys.ageSeconds());
    }
  }
}
