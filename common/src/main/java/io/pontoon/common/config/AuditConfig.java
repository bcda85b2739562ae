package io.pontoon.common.config;

import io.pontoon.common.config.choice.Switch;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The settings of the audit log, which nodes and routers share. */
@NullMarked
public final class AuditConfig {
  public static final Setting<Path> DIR =
      Setting.of(
          "audit.dir",
          ValueKind.optionalPath(),
          "",
          "the directory for the audit log's files, changes.log and access.log; none: see"
              + " audit.stdout");
  public static final Setting<Switch> STDOUT =
      Setting.of(
          "audit.stdout",
          ValueKind.choice(Switch.class, Switch.SYNONYMS),
          "off",
          "whether the audit log goes to standard output if there is no audit.dir");
  public static final Setting<Long> FILE_SIZE =
      Setting.of(
          "audit.file-size",
          ValueKind.size("64kb", "64gb"),
          "64mb",
          "size at which a file of the audit log is rotated; three old ones are kept");
  public static final Setting<Integer> REPEATS =
      Setting.of(
          "audit.repeats",
          ValueKind.integer("lines", 1, 2_000),
          "100",
          "identical logins, denials or reports of one user and host that get their own lines"
              + " within ten seconds; further ones share a line");

  static final List<Setting<?>> ALL = List.of(DIR, STDOUT, FILE_SIZE, REPEATS);

  private AuditConfig() {}

  public static boolean hasFiles(RouterConfig config) {
    return !config.get(DIR).toString().isEmpty();
  }

  public static boolean isEnabled(RouterConfig config) {
    return hasFiles(config) || config.get(STDOUT) == Switch.ON;
  }
}
