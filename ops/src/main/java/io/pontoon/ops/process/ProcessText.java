package io.pontoon.ops.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * This process's arguments and environment, decoded as UTF-8 whatever the locale. The JVM decodes
 * them by the locale, which turns a non-ASCII password into a different one. Where there is no
 * {@code /proc}, the JVM's text is used. Invalid bytes become U+FFFD, which settings reject.
 */
@NullMarked
public final class ProcessText {
  private ProcessText() {}

  public static Map<String, String> environment() {
    Map<String, String> variables = new HashMap<>(System.getenv());
    if (!variables.values().stream().allMatch(ProcessText::isAscii)) {
      for (String entry : read("environ")) {
        int equals = entry.indexOf('=');
        if (equals > 0) {
          variables.replace(entry.substring(0, equals), entry.substring(equals + 1));
        }
      }
    }
    return variables;
  }

  /** Returns the arguments as UTF-8. {@code decoded} are the arguments of {@code main}. */
  public static String[] arguments(String[] decoded) {
    return List.of(decoded).stream().allMatch(ProcessText::isAscii)
        ? decoded
        : arguments(decoded, read("cmdline"));
  }

  /**
   * Returns the last words of {@code commandLine}, which correspond to the arguments in {@code
   * decoded}. If they do not match, returns {@code decoded} unchanged. That happens if the
   * arguments came from an argument file.
   */
  public static String[] arguments(String[] decoded, List<String> commandLine) {
    int first = commandLine.size() - decoded.length;
    if (first < 0) {
      return decoded;
    }
    for (int i = 0; i < decoded.length; i++) {
      if (!asciiPart(decoded[i]).equals(asciiPart(commandLine.get(first + i)))) {
        return decoded;
      }
    }
    return commandLine.subList(first, commandLine.size()).toArray(String[]::new);
  }

  private static List<String> read(String name) {
    try {
      String all = new String(Files.readAllBytes(Path.of("/proc/self", name)), UTF_8);
      List<String> entries = List.of(all.split("\0", -1));
      return entries.subList(0, entries.size() - 1); // each entry ends with a NUL
    } catch (IOException noProc) {
      return List.of();
    }
  }

  private static boolean isAscii(String text) {
    return text.chars().allMatch(c -> c < 128);
  }

  private static String asciiPart(String text) {
    return text.replaceAll("\\P{ASCII}", "");
  }
}
