package io.pontoon.common.config;

import static io.pontoon.common.config.ValueKind.duration;
import static io.pontoon.common.config.ValueKind.integer;
import static io.pontoon.common.config.ValueKind.size;

import io.pontoon.common.config.choice.Switch;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings that limit users and client addresses, which routers and the client ports of nodes
 * have alike. Each process counts for itself. Durations are milliseconds, sizes bytes.
 */
public final class LimitConfig {
  /** The settings that make up a {@link Quota}. */
  public record Rows(
      Setting<Integer> commands,
      Setting<Long> bytes,
      Setting<Integer> connections,
      Setting<Long> output,
      Setting<Integer> time,
      @Nullable Setting<Long> memory) {
    /** Their values in {@code config}. */
    public Quota in(RouterConfig config) {
      return new Quota(
          config.get(commands),
          config.get(bytes),
          config.get(connections),
          config.get(output),
          config.get(time),
          memory == null ? 0 : config.get(memory));
    }

    private List<Setting<? extends Number>> all() {
      return Stream.<Setting<? extends Number>>of(
              commands, bytes, connections, output, time, memory)
          .filter(Objects::nonNull)
          .toList();
    }

    /** The one whose name ends in this word; null when there is none. */
    Setting<? extends Number> find(String word) {
      return all().stream()
          .filter(row -> row.name().substring(row.name().lastIndexOf('.') + 1).equals(word))
          .findAny()
          .orElse(null);
    }
  }

  public static final Rows USER =
      rows(
          "user",
          Setting.of(
              "limit.user.memory",
              size("0", "1024gb"),
              "0",
              "memory of one user's private keyspace in the whole cluster, above which its writes"
                  + " get OOM; 0: no limit"));
  public static final Rows ADDRESS = rows("address", null);

  public static final Setting<Integer> BURST =
      Setting.of(
          "limit.burst",
          duration("1ms", "1h"),
          "1s",
          "burst size of the rate limits, as a time at the full rate");
  public static final Setting<List<QuotaOverride>> OVERRIDES =
      Setting.of(
          "limit.overrides",
          QuotaOverride.LIST,
          "",
          "limits for specific users and addresses; the first match applies");
  public static final Setting<Integer> QUEUE_DELAY =
      Setting.of(
          "limit.queue-delay",
          duration("0", "5m"),
          "1s",
          "sustained command latency above which the clients with the most waiting connections get"
              + " BUSY; 0: never");
  public static final Setting<Switch> FAIR_PIPELINES =
      Setting.of(
          "limit.fair-pipelines",
          ValueKind.choice(Switch.class, Switch.SYNONYMS),
          "on",
          "whether long pipelines are slowed down while other clients send commands");

  /** All of them. */
  public static final List<Setting<?>> ALL =
      Stream.<List<? extends Setting<?>>>of(
              USER.all(), ADDRESS.all(), List.of(BURST, OVERRIDES, QUEUE_DELAY, FAIR_PIPELINES))
          .<Setting<?>>flatMap(List::stream)
          .toList();

  private LimitConfig() {}

  private static Rows rows(String who, @Nullable Setting<Long> memory) {
    String prefix = "limit." + who + ".";
    return new Rows(
        Setting.of(
            prefix + "commands",
            integer("commands", 0, 10_000_000),
            "0",
            "commands per second of one " + who + ", above which it gets RATELIMITED; 0: no limit"),
        Setting.of(
            prefix + "bytes",
            size("0", "10gb"),
            "0",
            "bytes per second of its arguments and replies; 0: no limit"),
        Setting.of(
            prefix + "connections",
            integer("clients", 0, 1_000_000),
            "0",
            "connections of one " + who + " at once; 0: no limit"),
        Setting.of(
            prefix + "output",
            size("0", "1024gb"),
            "0",
            "total output buffer of its connections, above which the largest are disconnected; 0:"
                + " no limit"),
        Setting.of(
            prefix + "time",
            duration("0", "24d"),
            "0",
            "how long one of its commands may block or run a script; 0: no limit"),
        memory);
  }
}
