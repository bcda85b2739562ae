package io.pontoon.ops.backup;

import io.pontoon.common.command.RedisVersion;
import io.pontoon.common.command.option.BackupOptions;
import io.pontoon.common.command.option.ConfigOption;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.source.SourceServer;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Sets a backup's CONFIG options in a cluster, except options that already have an explicit value
 * there. Each option gets one line of output, which says whether it was set or why not.
 */
@NullMarked
public final class OptionRestore {
  private static final String MAXMEMORY = "maxmemory";
  private static final String POLICY = "maxmemory-policy";
  private static final int TRIES = 3;

  /**
   * The share of a memory limit above which a note is printed, because indexes are still being
   * built after a restore.
   */
  private static final double NEARLY_FULL = 0.9;

  private final Endpoint target;
  private final SortedMap<String, String> options;
  private final Consumer<String> out;

  public OptionRestore(Map<String, String> options, Endpoint target, Consumer<String> out) {
    this.options = new TreeMap<>(options);
    this.target = target;
    this.out = out;
  }

  /**
   * Whether an option must be set before the keys are restored. The announced version and the
   * encoding limits decide how indexes and keys are stored. Other options are set afterwards,
   * because they could refuse, evict, expire or announce the restored keys.
   */
  private static boolean shapesKeys(String name) {
    return name.equals(RedisVersion.OPTION) || name.matches(".*-max-(listpack|intset)-.*");
  }

  public void beforeKeys() {
    apply(OptionRestore::shapesKeys);
  }

  /**
   * Sets the options that were postponed until after the keys. It skips them if the restore was
   * incomplete, because they could harm the next attempt.
   */
  public void afterKeys(boolean isComplete) {
    if (isComplete) {
      apply(name -> !shapesKeys(name));
    } else {
      options.keySet().stream()
          .filter(name -> !shapesKeys(name))
          .forEach(name -> left(name, "the restore is incomplete"));
    }
  }

  private void apply(Predicate<String> isDue) {
    List<String> names = options.keySet().stream().filter(isDue).toList();
    if (names.isEmpty()) {
      return;
    }
    try (SourceServer server = new SourceServer(target)) {
      String chosen = server.info("options").get("chosen");
      names.forEach(name -> apply(name, server, chosen));
    }
  }

  private void apply(String name, SourceServer server, @Nullable String chosen) {
    if (!BackupOptions.isCarried(name)) {
      left(name, "this release does not restore it");
      return;
    }
    Reply reply = server.call("CONFIG", "GET", name);
    if (reply.isError() || reply.parts().isEmpty()) {
      left(name, reply.isError() ? "CONFIG GET fails: " + reply.utf8() : "the cluster lacks it");
      return;
    }
    String current = reply.parts().getLast().utf8();
    if (current.equals(options.get(name))) {
      out.accept("option already set: " + name + " " + shown(current));
    } else if (isChosen(name, current, chosen)) {
      left(name, "the cluster has set it to " + shown(current) + " itself");
    } else if (name.equals(MAXMEMORY) || name.equals(POLICY)) {
      memoryRisk(name, server.info("memory"))
          .ifPresentOrElse(why -> left(name, why), () -> set(name, server));
    } else {
      set(name, server);
    }
  }

  /**
   * Whether the cluster has set this option itself. {@code chosen} is the list in {@code INFO
   * options}, or null before release 0.7.0.
   */
  private static boolean isChosen(String name, String current, @Nullable String chosen) {
    return chosen == null
        ? !name.equals(RedisVersion.OPTION)
            && !current.equals(ConfigOption.find(name).defaultValue())
        : List.of(chosen.split(",", -1)).contains(name);
  }

  /**
   * Why setting this memory limit or eviction policy would evict restored keys or refuse later
   * writes; empty if the keys fit.
   */
  private Optional<String> memoryRisk(String name, Map<String, String> memory) {
    long used = Long.parseLong(memory.getOrDefault("used_memory", "0"));
    String value = options.getOrDefault(name, "");
    String bytes = name.equals(MAXMEMORY) ? value : memory.getOrDefault(MAXMEMORY, "0");
    long limit = bytes.matches("[0-9]{1,18}") ? Long.parseLong(bytes) : 0;
    if (limit == 0 || value.equals("noeviction") || used <= NEARLY_FULL * limit) {
      return Optional.empty();
    }
    String use = String.format(Locale.ROOT, "the restored keys use %,d of %,d bytes", used, limit);
    if (used > limit) {
      return Optional.of(use + ", so keys would be evicted or writes refused");
    }
    out.accept("note: " + use + ", so " + name + " may soon evict keys or refuse writes");
    return Optional.empty();
  }

  private void set(String name, SourceServer server) {
    String value = options.getOrDefault(name, "");
    Reply reply;
    int tries = 0;
    do {
      reply = server.call("CONFIG", "SET", name, value);
    } while (reply.isError() && reply.utf8().startsWith("INDETERMINATE") && ++tries < TRIES);
    if (reply.isError()) {
      left(name, "CONFIG SET fails: " + reply.utf8());
    } else {
      out.accept("option set: " + name + " " + shown(value));
    }
  }

  private void left(String name, String why) {
    out.accept(
        "option not set: "
            + name
            + " "
            + shown(options.getOrDefault(name, ""))
            + ", because "
            + why);
  }

  /** A value as it would be typed after {@code CONFIG SET}. */
  private static String shown(String value) {
    return value.matches("\\S+") ? value : '"' + value + '"';
  }
}
