package io.pontoon.common.config;

import static io.pontoon.common.config.ValueKind.choice;
import static io.pontoon.common.config.ValueKind.lines;
import static io.pontoon.common.config.ValueKind.optionalPath;
import static io.pontoon.common.config.ValueKind.text;

import io.pontoon.common.config.choice.Switch;
import java.nio.file.Path;
import java.util.List;

/** The settings of nodes and routers alike that say who gets in. */
public final class AuthConfig {
  public static final Setting<String> REQUIREPASS =
      Setting.of(
          "requirepass",
          text(),
          "",
          "initial password of the default user; as a flag it is visible in the process list");
  public static final Setting<List<String>> USER =
      Setting.of("user", lines(), "", "initial users, each a name followed by ACL SETUSER rules");
  public static final Setting<Path> ACLFILE =
      Setting.of(
          "aclfile",
          optionalPath(),
          "",
          "a Redis ACL file with initial users; reloaded when it changes");
  public static final Setting<Switch> PROTECTED_MODE =
      Setting.of(
          "protected-mode",
          choice(Switch.class, Switch.SYNONYMS),
          "on",
          "whether to accept only loopback clients while the default user has no password");
  public static final Setting<Switch> SIGNUP =
      Setting.of(
          "signup",
          choice(Switch.class, Switch.SYNONYMS),
          "off",
          "whether any client may create a user with a private keyspace by SIGNUP");
  public static final Setting<Switch> METRICS_AUTH =
      Setting.of(
          "metrics.auth",
          choice(Switch.class, Switch.SYNONYMS),
          "on",
          "whether /metrics requires a user who may call INFO, once the default user has a"
              + " password");

  public static final List<Setting<?>> ALL =
      List.of(REQUIREPASS, USER, ACLFILE, PROTECTED_MODE, SIGNUP, METRICS_AUTH);

  private AuthConfig() {}

  /** Whether a value that is empty by mistake would leave a port open. */
  static boolean isPassword(Setting<?> setting) {
    return REQUIREPASS.equals(setting)
        || MirrorConfig.REQUIREPASS.equals(setting)
        || SentinelConfig.PASSWORD.equals(setting);
  }
}
