package io.pontoon.common.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * All settings of one kind of process, in the order in which help and docs show them. Immutable.
 */
public final class Schema {
  private static final int NEAR = 3;

  private final String title;
  private final List<Setting<?>> settings;
  private final Map<String, Setting<?>> byName = new TreeMap<>();

  private final List<Alias> aliases;
  private final List<Setting<?>> converted = new ArrayList<>();

  Schema(String title, List<Setting<?>> settings) {
    this(title, settings, List.of());
  }

  private Schema(String title, List<Setting<?>> settings, List<Alias> aliases) {
    this.title = title;
    this.settings = List.copyOf(settings);
    this.aliases = aliases;
    settings.forEach(setting -> add(setting.name(), setting));
    for (Alias alias : aliases) {
      if (alias.conversion() == null) {
        add(alias.name(), Objects.requireNonNull(byName.get(alias.target()), alias.target()));
      } else {
        converted.add(alias.asSetting(alias.conversion()));
        add(alias.name(), converted.getLast());
      }
    }
  }

  /** These settings, and then those. */
  Schema and(List<Setting<?>> more) {
    return new Schema(title, Stream.concat(settings.stream(), more.stream()).toList(), aliases);
  }

  /** These settings with these other names. */
  Schema with(List<Alias> names) {
    return new Schema(title, settings, names);
  }

  public List<Alias> aliases() {
    return aliases;
  }

  /** The aliases whose values are converted, in the form in which {@link #find} returns them. */
  public List<Setting<?>> converted() {
    return List.copyOf(converted);
  }

  /** The setting's own name, then its aliases. */
  public List<String> names(Setting<?> setting) {
    return Stream.concat(
            Stream.of(setting.name()),
            aliases.stream().map(Alias::name).filter(name -> setting.equals(byName.get(name))))
        .distinct()
        .toList();
  }

  /**
   * Whether the name stands for one setting of this schema where nodes and routers are configured
   * together.
   */
  public boolean takesShared(String name) {
    return byName.containsKey(name)
        && aliases.stream()
            .filter(alias -> alias.name().equals(name))
            .allMatch(alias -> alias.conversion() == null && !alias.variable().isEmpty());
  }

  private void add(String name, Setting<?> setting) {
    if (byName.put(name, setting) != null) {
      throw new IllegalArgumentException("two settings are called " + name);
    }
  }

  public List<Setting<?>> settings() {
    return settings;
  }

  /** The setting of this name or alias; null when there is none. */
  public Setting<?> find(String name) {
    return byName.get(name);
  }

  /**
   * Whether some setting's name begins with {@code name} and a dot: then {@code name} is a section
   * of a file.
   */
  boolean isSection(String name) {
    return settings.stream().anyMatch(setting -> setting.name().startsWith(name + "."));
  }

  /** One line for a name that does not exist: the nearest names, or the way to all of them. */
  public String unknown(String name) {
    String nearest = null;
    int least = Integer.MAX_VALUE;
    for (String candidate : byName.keySet()) {
      if (candidate.equals(name)) {
        continue; // an alias that is not accepted in this place
      }
      int distance = distance(name, candidate);
      if (distance < least) {
        least = distance;
        nearest = candidate;
      }
    }
    String hint =
        least <= Math.max(NEAR, name.length() / 4)
            ? "did you mean '" + nearest + "'?"
            : "allowed are " + String.join(", ", settings.stream().map(Setting::name).toList());
    return "unknown setting '" + name + "'; " + hint;
  }

  /** Levenshtein's distance, one row at a time. */
  private static int distance(String a, String b) {
    int[] row = new int[b.length() + 1];
    for (int j = 0; j < row.length; j++) {
      row[j] = j;
    }
    for (int i = 1; i <= a.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j < row.length; j++) {
        int replaced = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(replaced, 1 + Math.min(row[j], row[j - 1]));
      }
    }
    return row[b.length()];
  }

  /** For {@code --help}: two lines a setting. */
  public String help() {
    StringBuilder text = new StringBuilder();
    for (Setting<?> setting : settings) {
      text.append("  ").append(setting.flag()).append("=").append(setting.defaultText());
      text.append("\n      ")
          .append(setting.meaning())
          .append(" (")
          .append(setting.kind().allowed())
          .append(unit(setting))
          .append(")\n");
    }
    return text.toString();
  }

  /** For the docs: one table in Markdown. */
  public String markdown() {
    StringBuilder text =
        new StringBuilder("## ")
            .append(title)
            .append("\n\n| setting | default | allowed | meaning |\n| --- | --- | --- | --- |\n");
    for (Setting<?> setting : settings) {
      text.append("| `")
          .append(setting.name())
          .append("` | ")
          .append(setting.defaultText().isEmpty() ? "" : "`" + setting.defaultText() + "`");
      text.append(" | ")
          .append(setting.kind().allowed())
          .append(unit(setting))
          .append(" | ")
          .append(setting.meaning())
          .append(" |\n");
    }
    return text.append(aliasTable()).toString();
  }

  private String aliasTable() {
    StringBuilder text = new StringBuilder("\n| alias | variable | sets |\n| --- | --- | --- |\n");
    for (Alias alias : aliases) {
      String variable = alias.variable().isEmpty() ? "" : "`" + alias.variable() + "`";
      String target = alias.conversion() == null ? "`" + alias.target() + "`" : alias.target();
      text.append("| `" + alias.name() + "` | " + variable + " | " + target + " |\n");
    }
    return text.toString();
  }

  private static String unit(Setting<?> setting) {
    return setting.kind().unit().isEmpty() ? "" : "; a bare number is " + setting.kind().unit();
  }
}
