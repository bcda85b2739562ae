package io.pontoon.common.command.option;

import io.pontoon.common.topology.ClusterVersion;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One of Redis's options, as {@code CONFIG GET} and {@code CONFIG SET} know it: a row of {@code
 * options.txt}.
 *
 * @param names its name, then the former one if it has had another
 * @param allowed the range or the words of its syntax; may be empty
 */
public record ConfigOption(
    List<String> names, Scope scope, ConfigSyntax syntax, String allowed, String defaultValue) {
  /** The zone that a process announces to its clients, as Valkey does. */
  public static final String AVAILABILITY_ZONE = "availability-zone";

  /** Selects the forms of older key-value stores where they differ from the usual ones. */
  public static final String SEED_COMPAT = "seed-compat";

  /** Groups have this option only from {@link ClusterVersion#STREAM_NODE_BYTES} on. */
  public static final String STREAM_NODE_BYTES = "stream-node-max-bytes";

  /** The longest value, in bytes of UTF-8. */
  private static final int VALUE_MAX = 256;

  private static final SortedMap<String, ConfigOption> BY_NAME = read();

  /** Who goes by an option. */
  public enum Scope {
    /** Groups and their nodes; each group has it in its log. */
    GROUPS,
    /** The leader of the meta group, for placement. */
    CONTROLLER,
    /** All routers. */
    ROUTERS,
    /** The router at which it is set, until that stops. */
    ROUTER,
    /** Nobody: it is remembered, and without effect. */
    NONE,
    /** Secrets and TLS: not kept among the settings, and never shown in a log. */
    SECURITY,
    /** Refused, as by Redis. */
    PROTECTED,
    /** Refused, as by Redis. */
    IMMUTABLE;

    /** Whether {@code CONFIG SET} changes such options. */
    public boolean isSettable() {
      return isOfCluster() || this == ROUTER;
    }

    /** Whether such options stand in the {@link ClusterSettings}. */
    public boolean isOfCluster() {
      return this == GROUPS || this == CONTROLLER || this == ROUTERS || this == NONE;
    }
  }

  /** All options, by each of their names. */
  public static SortedMap<String, ConfigOption> all() {
    return BY_NAME;
  }

  /** The option with this name or former name, in any case; null when there is none. */
  public static ConfigOption find(String name) {
    return BY_NAME.get(name.toLowerCase(Locale.ROOT));
  }

  /** The cluster version from which the cluster's settings may hold this normalized value. */
  public int clusterVersion(String value) {
    boolean hasNewClass = syntax == ConfigSyntax.EVENTS && value.matches(".*[aocSTIV].*");
    return hasNewClass ? ClusterVersion.REDIS_8 : clusterVersion();
  }

  /** The cluster version from which the cluster's settings may hold it. */
  public int clusterVersion() {
    return switch (name()) {
      case "default-expiry" -> ClusterVersion.DEFAULT_EXPIRY;
      case "array-slice-size",
          "array-sparse-kmax",
          "array-sparse-kmin",
          "vset-force-single-threaded-execution",
          "cf-bucket-size",
          "cf-expansion-factor",
          "cf-initial-size",
          "cf-max-expansions",
          "cf-max-iterations" ->
          ClusterVersion.REDIS_8;
      case "bf-error-rate", "bf-expansion-factor", "bf-initial-size" -> ClusterVersion.REDIS_8;
      case "aof-load-corrupt-tail-max-size",
          "cluster-compatibility-sample-ratio",
          "cluster-slot-migration-handoff-max-lag-bytes",
          "cluster-slot-migration-write-pause-timeout",
          "cluster-slot-stats-enabled",
          "hide-user-data-from-log",
          "key-memory-histograms",
          "lookahead",
          "max-new-connections-per-cycle",
          "max-new-tls-connections-per-cycle",
          "redis-version",
          "replica-full-sync-buffer-limit",
          "slowlog-entry-max-argc",
          "slowlog-entry-max-string-len",
          "stream-idmp-duration",
          "stream-idmp-maxsize" ->
          ClusterVersion.REDIS_8;
      case "ts-chunk-size-bytes",
          "ts-duplicate-policy",
          "ts-encoding",
          "ts-ignore-max-time-diff",
          "ts-ignore-max-val-diff",
          "ts-num-threads",
          "ts-retention-policy" ->
          ClusterVersion.REDIS_8;
      case "expiry-paused-until" -> ClusterVersion.EXPIRY_PAUSE;
      case SEED_COMPAT -> ClusterVersion.POSITIONAL_EXPIRY;
      case "auto-shards", "leader-zone" -> ClusterVersion.LOAD_REPORTS;
      case "min-shards" -> ClusterVersion.GROUPS_ON_DEMAND;
      default -> ClusterVersion.FLOOR;
    };
  }

  /** Its name in Redis 7.2. */
  public String name() {
    return names.getFirst();
  }

  /**
   * A value as {@code CONFIG GET} tells it once it is set: {@code 1kb} is {@code 1024}.
   *
   * @param current the value so far, of which some options keep parts
   * @throws IllegalArgumentException in Redis's words, when the option cannot have it
   */
  public String normalize(String value, String current) {
    if (value.getBytes(StandardCharsets.UTF_8).length <= VALUE_MAX) {
      String normal = syntax.normalize(value, allowed, current);
      if (normal.length() <= VALUE_MAX) {
        return normal;
      }
    }
    throw new IllegalArgumentException("argument must not be longer than " + VALUE_MAX + " bytes");
  }

  private static SortedMap<String, ConfigOption> read() {
    SortedMap<String, ConfigOption> options = new TreeMap<>();
    Scope scope = null;
    for (String line : lines()) {
      if (line.startsWith("[")) {
        scope = Scope.valueOf(line.substring(1, line.length() - 1).toUpperCase(Locale.ROOT));
      } else if (!line.isEmpty() && !line.startsWith("#")) {
        String[] cells = line.split(" \\| ?", -1);
        String[] syntax = cells[1].split(" ", 2);
        ConfigOption option =
            new ConfigOption(
                List.of(cells[0].split(" ", -1)),
                scope,
                ConfigSyntax.valueOf(syntax[0].toUpperCase(Locale.ROOT)),
                syntax.length > 1 ? syntax[1] : "",
                cells[2]);
        option.names.forEach(name -> options.put(name, option));
      }
    }
    return Collections.unmodifiableSortedMap(options);
  }

  private static List<String> lines() {
    try (InputStream in = ConfigOption.class.getResourceAsStream("options.txt")) {
      return new String(in.readAllBytes(), StandardCharsets.US_ASCII).lines().toList();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
