package io.pontoon.common.config;

import static io.pontoon.common.config.ValueKind.duration;
import static io.pontoon.common.config.ValueKind.integer;

import java.util.List;

/** The settings of membership, which nodes and routers have alike. Durations are milliseconds. */
public final class MembershipConfig {
  public static final Setting<Integer> PROBE_INTERVAL =
      Setting.of(
          "membership.probe-interval",
          duration("20ms", "1m"),
          "400ms",
          "interval between a process's probes, which go to each member in turn");
  public static final Setting<Integer> PROBE_TIMEOUT =
      Setting.of(
          "membership.probe-timeout",
          duration("20ms", "1m"),
          "500ms",
          "probe timeout, after which other members probe indirectly; a probe is sent four times"
              + " within it");
  public static final Setting<Integer> GOSSIP_INTERVAL =
      Setting.of(
          "membership.gossip-interval",
          duration("20ms", "1m"),
          "400ms",
          "interval between gossip messages");
  public static final Setting<Integer> FAN_OUT =
      Setting.of(
          "membership.fan-out",
          integer("members", 1, 32),
          "3",
          "members that receive each gossip message, and that are asked for indirect probes");
  public static final Setting<Integer> FAILURE_TIMEOUT =
      Setting.of(
          "membership.failure-timeout",
          duration("100ms", "1h"),
          "4s",
          "time until a suspect member is declared dead, if its connections are still open");
  public static final Setting<Integer> GONE_TIMEOUT =
      Setting.of(
          "membership.gone-timeout",
          duration("20ms", "1h"),
          "300ms",
          "time until a suspect member is declared dead, if its connections have closed");

  static final List<Setting<?>> ALL =
      List.of(
          PROBE_INTERVAL, PROBE_TIMEOUT, GOSSIP_INTERVAL, FAN_OUT, FAILURE_TIMEOUT, GONE_TIMEOUT);

  private MembershipConfig() {}
}
