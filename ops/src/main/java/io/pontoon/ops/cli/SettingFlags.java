package io.pontoon.ops.cli;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Lets {@code dev} and {@code cluster start} take a setting as {@code node} and {@code router} do:
 * {@code --wal.fsync=os} means {@code --set wal.fsync=os}.
 */
@NullMarked
final class SettingFlags {
  /**
   * The settings that differ between a cluster's processes, which {@code dev} and {@code cluster
   * start} set themselves.
   */
  private static final Set<String> OWN =
      Set.of("node.id", "node.port", "data-dir", "router.port", "cluster.nodes");

  private SettingFlags() {}

  static String[] rewrite(CommandLine root, String[] args) {
    CommandLine verb = args.length == 0 ? null : root.getSubcommands().get(args[0]);
    if (verb != null && List.of(args).contains("start")) {
      verb = verb.getSubcommands().getOrDefault("start", verb);
    }
    if (verb == null || !takesSettings(verb.getCommandSpec())) {
      return args;
    }
    List<String> rewritten = new ArrayList<>();
    int next = 0;
    while (next < args.length) {
      String word = args[next++];
      String[] flag = word.split("=", 2);
      boolean isOther =
          word.startsWith("--") && !verb.getCommandSpec().optionsMap().containsKey(flag[0]);
      Setting<?> setting = isOther ? find(flag[0].substring(2)) : null;
      boolean isSetting = setting != null && !OWN.contains(setting.name());
      if (isSetting && flag.length == 2) {
        rewritten.add("--set=" + word.substring(2));
      } else if (isSetting && next < args.length && !args[next].startsWith("--")) {
        rewritten.add("--set=" + word.substring(2) + "=" + args[next++]);
      } else {
        rewritten.add(word);
      }
    }
    return rewritten.toArray(String[]::new);
  }

  static boolean takesSettings(CommandSpec verb) {
    return Set.of("dev", "start").contains(verb.name());
  }

  /** Why {@link #rewrite} did not accept a setting's flag; empty if the flag is not a setting. */
  static String problem(String flag) {
    Setting<?> setting = find(flag.substring(2));
    if (setting == null) {
      return "";
    }
    return flag
        + (OWN.contains(setting.name()) ? " is set by this command itself" : " needs a value");
  }

  /** The flags of all settings. */
  static List<String> flags() {
    List<String> flags = new ArrayList<>();
    NodeConfig.SCHEMA.settings().forEach(setting -> flags.add(setting.flag()));
    RouterConfig.SCHEMA.settings().forEach(setting -> flags.add(setting.flag()));
    return flags;
  }

  private static @Nullable Setting<?> find(String name) {
    if (NodeConfig.SCHEMA.takesShared(name)) {
      return NodeConfig.SCHEMA.find(name);
    }
    return RouterConfig.SCHEMA.takesShared(name) ? RouterConfig.SCHEMA.find(name) : null;
  }
}
