package io.pontoon.common.config;

import static io.pontoon.common.config.ValueKind.choice;
import static io.pontoon.common.config.ValueKind.lines;
import static io.pontoon.common.config.ValueKind.optionalPath;
import static io.pontoon.common.config.ValueKind.text;

import java.nio.file.Path;
import java.util.List;

/** The settings of nodes and routers alike that say who gets in. */
public final class AuthConfig {
  public static final Setting<String> REQUIREPASS =
      Setting.of(
          "requirepass",
          text(),
          "",
          "start value: the password of the default user; as a flag it shows in the process list");
  public static final Setting<List<String>> USER =
      Setting.of(
          "user", lines(), "", "start values: users, each a name and the rules of ACL SETUSER");
  public static final Setting<Path> ACLFILE =
      Setting.of(
          "aclfile",
          optionalPath(),
          "",
          "start values: an ACL file as Redis's; it is read again when it changes");
  public static final Setting<Switch> PROTECTED_MODE =
      Setting.of(
          "protected-mode",
          choice(Switch.class, Switch.SYNONYMS),
          "on",
          "whether only clients on loopback are served while the default user needs no password");
  public static final Setting<Switch> SIGNUP =
      Setting.of(
          "signup",
          choice(Switch.class, Switch.SYNONYMS),
          "off",
          "whether anybody may make himself a user with a private keyspace, by SIGNUP");
  public static final Setting<Switch> METRICS_AUTH =
      Setting.of(
          "metrics.auth",
          choice(Switch.class, Switch.SYNONYMS),
          "on",
          "whether /metrics wants a user who may call INFO, once the default user has a password");

  public static final List<Setting<?>> ALL =
      List.of(REQUIREPASS, USER, ACLFILE, PROTECTED_MODE, SIGNUP, METRICS_AUTH);

  private AuthConfig() {}
}
