package io.pontoon.ops.cli;

import io.pontoon.common.config.Setting;
import io.pontoon.common.config.UserPath;
import io.pontoon.ops.process.Serving;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The flags of a process that serves, where each is plainly {@code --name value} or {@code
 * --name=value}. They are read without the library of the command line, which takes a third of a
 * node's start: when all nodes of a machine start together, each has a small part of a processor.
 *
 * @param file of {@value #FILE}, or null
 * @param settings by their names, and perhaps {@link Serving#STATEFUL_SET}
 */
public record PlainFlags(Path file, Map<String, String> settings) {
  static final String FILE = "--config";

  /** Null when something is asked for, misspelt or unusual: the library has words for it. */
  public static PlainFlags of(Serving serving, List<String> words) {
    Path file = null;
    Map<String, String> settings = new LinkedHashMap<>();
    for (int i = 0; i < words.size(); i++) {
      String word = words.get(i);
      if (word.equals(Serving.STATEFUL_SET) && serving == Serving.NODE) {
        settings.put(Serving.STATEFUL_SET, "");
        continue;
      }
      int equals = word.indexOf('=');
      String flag = equals < 0 ? word : word.substring(0, equals);
      String value =
          equals >= 0 ? word.substring(equals + 1) : ++i < words.size() ? words.get(i) : "";
      if (!flag.startsWith("--") || value.isEmpty() || "-@\"'".indexOf(value.charAt(0)) >= 0) {
        return null;
      }
      if (flag.equals(FILE) && file == null) {
        file = UserPath.of(value);
        continue;
      }
      Setting<?> setting = serving.schema().find(flag.substring(2));
      if (setting == null || settings.put(setting.name(), value) != null) {
        return null;
      }
    }
    return new PlainFlags(file, settings);
  }
}
