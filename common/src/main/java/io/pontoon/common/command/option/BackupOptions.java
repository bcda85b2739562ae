package io.pontoon.common.command.option;

import io.pontoon.common.command.RedisVersion;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The options of CONFIG that backups and archives carry: all except those that {@link #whyLeftOut}
 * excludes.
 */
@NullMarked
public final class BackupOptions {
  private BackupOptions() {}

  /** Why no backup carries this option; empty if backups do. */
  public static Optional<String> whyLeftOut(ConfigOption option) {
    return switch (option.scope()) {
      case ROUTER -> Optional.of("it lasts only until one router stops");
      case SECURITY -> Optional.of("it is a secret, or belongs to one cluster's certificates");
      case PROTECTED, IMMUTABLE -> Optional.of("CONFIG SET cannot change it");
      case GROUPS, CONTROLLER, ROUTERS, NONE -> whyLeftOut(option.name());
    };
  }

  private static Optional<String> whyLeftOut(String name) {
    if (name.equals("expiry-paused-until")) {
      return Optional.of("it belongs to an import that was running");
    } else if (name.equals("protected-mode")) {
      return Optional.of("without the users, it could open a cluster that has no password");
    } else if (name.matches("(cluster|replica)-announce-.*|bind-source-addr")) {
      return Optional.of("it is an address of one cluster");
    }
    return Optional.empty();
  }

  /**
   * Whether backups carry the option. False for the cluster's IDs and secrets, and for an option of
   * a later release.
   */
  public static boolean isCarried(String name) {
    ConfigOption option = ConfigOption.find(name);
    return option != null && whyLeftOut(option).isEmpty();
  }

  /**
   * The subset of the cluster's settings that a router gives to a backup or an archiver. The option
   * {@code auto-shards} is omitted if it still has the default of a new cluster. A restored cluster
   * takes that default from its own nodes' settings.
   */
  public static ClusterSettings carried(ClusterSettings settings) {
    List<ClusterSettings.Value> values =
        settings.values().stream()
            .filter(value -> isCarried(value.name()))
            .filter(value -> isOfGroups(value) || !settings.isFoundingDefault(value.name()))
            .toList();
    return new ClusterSettings(
        values.stream().mapToLong(ClusterSettings.Value::revision).max().orElse(0), values);
  }

  /**
   * The options in force at one restorable point, by name. They always include the announced Redis
   * version, because that option's default differs between old and new clusters.
   *
   * @param ofRouter the result of {@link #carried}; the defaults if the router or archiver was too
   *     old to provide it
   * @param ofGroups the newest settings that the groups have stored. They override {@code
   *     ofRouter}, because a group's log shows exactly when each of them changed
   */
  public static SortedMap<String, String> at(ClusterSettings ofRouter, ClusterSettings ofGroups) {
    SortedMap<String, String> options = new TreeMap<>();
    options.put(RedisVersion.OPTION, ClusterSettings.DEFAULTS.text(RedisVersion.OPTION));
    Stream.concat(
            ofRouter.values().stream()
                .filter(value ->
                    ofGroups.revision() == 0 || !isOfGroups(value) || isNewToGroups(value)),
            ofGroups.values().stream())
        .filter(value -> isCarried(value.name()))
        .forEach(value -> options.put(value.name(), value.text()));
    return options;
  }

  /** The groups of an earlier release lack this option even if it was set. */
  private static boolean isNewToGroups(ClusterSettings.Value value) {
    return value.name().equals(ConfigOption.STREAM_NODE_BYTES);
  }

  private static boolean isOfGroups(ClusterSettings.Value value) {
    ConfigOption option = ConfigOption.find(value.name());
    return option != null && option.scope() == ConfigOption.Scope.GROUPS;
  }
}
