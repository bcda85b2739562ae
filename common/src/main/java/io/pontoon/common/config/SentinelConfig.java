package io.pontoon.common.config;

import io.pontoon.common.config.choice.Switch;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The settings of a router's Sentinel port. */
@NullMarked
public final class SentinelConfig {
  public static final Setting<Integer> PORT =
      Setting.of(
          "sentinel.port",
          ValueKind.integer(-1, 65_535),
          "-1",
          "the port for Sentinel's discovery commands, usually 26379; -1: none, 0 picks a free"
              + " one");
  public static final Setting<String> MASTER_NAME =
      Setting.of(
          "sentinel.master-name",
          ValueKind.name(64),
          "mymaster",
          "the name by which clients ask for the master; the same on all routers");
  public static final Setting<String> ANNOUNCE_HOST =
      Setting.of(
          "sentinel.announce-host",
          ValueKind.text(),
          "",
          "the host by which clients and other routers reach this router; empty: router.bind, or"
              + " the address of its connections to the nodes if that is a wildcard; a leading *"
              + " is replaced by that address, written with dashes");
  public static final Setting<Integer> ANNOUNCE_PORT =
      Setting.of(
          "sentinel.announce-port",
          ValueKind.integer(0, 65_535),
          "0",
          "the port by which clients and other routers reach sentinel.port; 0: the same");
  public static final Setting<Integer> ANNOUNCE_CLIENT_PORT =
      Setting.of(
          "sentinel.announce-client-port",
          ValueKind.integer(0, 65_535),
          "0",
          "the port by which Sentinel's clients reach router.port; 0: the same");
  public static final Setting<String> PASSWORD =
      Setting.of(
          "sentinel.requirepass",
          ValueKind.text(),
          "",
          "the password of sentinel.port, which has no users; empty: none");
  public static final Setting<Switch> TLS =
      Setting.of(
          "sentinel.tls",
          ValueKind.choice(Switch.class, Switch.SYNONYMS),
          "on",
          "whether sentinel.port uses the TLS of the client port, if that has any");

  static final List<Setting<?>> ALL =
      List.of(PORT, MASTER_NAME, ANNOUNCE_HOST, ANNOUNCE_PORT, ANNOUNCE_CLIENT_PORT, PASSWORD, TLS);

  private SentinelConfig() {}
}
