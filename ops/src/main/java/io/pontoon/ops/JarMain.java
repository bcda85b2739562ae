package io.pontoon.ops;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The entry point of {@code java -jar pontoon.jar}. It sets the system properties that the launcher
 * would pass; the heap and the collector are the caller's choice.
 */
@NullMarked
public final class JarMain {
  /**
   * The directories that may hold the JVM options, relative to the jar's directory: in the release
   * archive, the container image and a checkout.
   */
  private static final List<String> OPTIONS = List.of("libexec/jvm", "jvm", "../jvm");

  private JarMain() {}

  public static void main(String[] args) throws IOException, URISyntaxException {
    Path dir =
        Path.of(JarMain.class.getProtectionDomain().getCodeSource().getLocation().toURI())
            .resolveSibling("");
    for (String place : OPTIONS) {
      Path options = dir.resolve(place).resolve("libraries.options");
      if (Files.exists(options)) {
        Files.readAllLines(options).forEach(JarMain::define);
        Path home = place.startsWith("..") ? dir.resolve("../..").normalize() : dir;
        define("-Dpontoon.home=" + home);
        break;
      }
    }
    Pontoon.main(args);
  }

  private static void define(String option) {
    int equals = option.indexOf('=');
    if (option.startsWith("-D") && equals > 0) {
      System.getProperties().putIfAbsent(option.substring(2, equals), option.substring(equals + 1));
    }
  }
}
