package io.pontoon.common.command.option;

import io.pontoon.common.codec.WhenAbsent;
import io.pontoon.common.topology.ClusterVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * What {@code CONFIG SET} has set for the whole cluster. Immutable. A look-up searches and parses:
 * the data path keeps what it has found until the settings are others.
 *
 * @param revision of the newest value; each change has a greater one
 * @param values in order of name; options that were never set are not among them
 */
public record ClusterSettings(long revision, List<Value> values) {
  /** Every option has its default. */
  @WhenAbsent public static final ClusterSettings DEFAULTS = new ClusterSettings(0, List.of());

  /** The name of the secret that signs outcome tokens. It is no option, so CONFIG ignores it. */
  public static final String OUTCOME_KEY = "outcome-key";

  /** The name under which the controller records that one node leads all groups; no option. */
  public static final String LEADERS_PACKED = "leaders-packed";

  /** The name under which the controller records the zone that sends most commands; no option. */
  public static final String LOAD_ZONE = "load-zone";

  /** The name of the ID under which this cluster's history is archived; no option. */
  public static final String ARCHIVE_TIMELINE = "archive-timeline";

  /** The name of the ID of the one archiver that may work; no option. */
  public static final String ARCHIVE_RUN = "archive-run";

  /** Precedes an option's name in that of its last start value, which is no option. */
  public static final String START_PREFIX = "start:";

  /** What an option was set to, normalized, and in which revision. */
  public record Value(String name, String text, long revision) {}

  public ClusterSettings {
    values = List.copyOf(values);
  }

  /** The next revision, in which these options have these normalized values. */
  public ClusterSettings with(Map<String, String> changed) {
    SortedMap<String, Value> all = new TreeMap<>();
    values.forEach(value -> all.put(value.name, value));
    changed.forEach((name, text) -> all.put(name, new Value(name, text, revision + 1)));
    return new ClusterSettings(revision + 1, List.copyOf(all.values()));
  }

  /** Whether any of these options was set after that revision. */
  public boolean hasChanged(Set<String> names, long since) {
    return values.stream().anyMatch(value -> value.revision > since && names.contains(value.name));
  }

  /** The part that groups have in their logs at this cluster version. */
  public ClusterSettings ofGroups(int clusterVersion) {
    boolean hasNodeBytes = clusterVersion >= ClusterVersion.STREAM_NODE_BYTES;
    List<Value> part =
        values.stream()
            .filter(value -> isOfGroups(value.name))
            .filter(value -> hasNodeBytes || !value.name.equals(ConfigOption.STREAM_NODE_BYTES))
            .toList();
    return new ClusterSettings(part.stream().mapToLong(Value::revision).max().orElse(0), part);
  }

  private static boolean isOfGroups(String name) {
    ConfigOption option = ConfigOption.find(name);
    return option == null
        ? name.equals(Standby.STAMP_SETTING)
        : option.scope() == ConfigOption.Scope.GROUPS;
  }

  /**
   * Whether an option still has a value that nobody chose, because the founders give it to new
   * clusters. The version is their first change; the controller's first is the outcome key.
   */
  public boolean isFoundingDefault(String name) {
    if (startValue(name).isPresent()) {
      return false;
    }
    return switch (name) {
      case "redis-version" -> revisionOf(name) == 1;
      case "auto-shards" -> text(name).equals("yes") && revisionOf(name) <= revisionOf(OUTCOME_KEY);
      default -> false;
    };
  }

  private long revisionOf(String name) {
    return values.stream()
        .filter(value -> value.name.equals(name))
        .mapToLong(Value::revision)
        .findFirst()
        .orElse(Long.MAX_VALUE);
  }

  /**
   * Whether these settings of groups replace the others. An upgrade can add an option that was set
   * long before, which leaves the revision as it is.
   */
  public boolean supersedes(ClusterSettings others) {
    return revision > others.revision
        || (revision == others.revision && values.size() > others.values.size());
  }

  /** These or the others, whichever have the later revision. */
  public ClusterSettings newer(ClusterSettings others) {
    return others.revision > revision ? others : this;
  }

  /** What an option was set to; empty when it never was. */
  public Optional<String> find(String name) {
    return values.stream().filter(value -> value.name.equals(name)).map(Value::text).findFirst();
  }

  /** The start value that was last applied to an option; empty if there never was one. */
  public Optional<String> startValue(String name) {
    return find(START_PREFIX + name);
  }

  /** What an option was set to, or its default. */
  public String text(String name) {
    return find(name).orElse(ConfigOption.find(name).defaultValue());
  }

  /** As {@link #text}, of an option that is a number or a size in bytes. */
  public long number(String name) {
    return Long.parseLong(text(name));
  }

  /** From which duration a command is slow; {@link Long#MAX_VALUE} if the slow log is off. */
  public long slowLogNanos() {
    long micros = number("slowlog-log-slower-than");
    return micros < 0 ? Long.MAX_VALUE : TimeUnit.MICROSECONDS.toNanos(micros);
  }

  /** See {@link ConfigOption#SEED_COMPAT}. */
  public boolean isSeedCompatible() {
    return text(ConfigOption.SEED_COMPAT).equals("yes");
  }

  /** Whether the controller keeps the leaders of all groups on one node. */
  public boolean hasPackedLeaders() {
    return find(LEADERS_PACKED).orElse("").equals("yes");
  }

  /** The zone to which leaders have followed the load; empty for none. */
  public String loadZone() {
    return find(LOAD_ZONE).orElse("");
  }

  /** Empty until an archiver has started. */
  public String archiveTimeline() {
    return find(ARCHIVE_TIMELINE).orElse("");
  }

  /** Empty while archiving is off. */
  public String archiveRun() {
    return find(ARCHIVE_RUN).orElse("");
  }

  /** The secret that signs outcome tokens; empty until the controller has drawn one. */
  public String outcomeKey() {
    return find(OUTCOME_KEY).orElse("");
  }
}
