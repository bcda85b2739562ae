package io.pontoon.ops.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Backups of one cluster that are named by their time, of which the newest are kept.
 *
 * @param keep how many; 1 or more
 */
public record BackupDirectory(Path directory, int keep) {
  static final String PREFIX = "pontoon-";

  private static final DateTimeFormatter NAME =
      DateTimeFormatter.ofPattern("'pontoon-'yyyyMMdd'T'HHmmss'Z.rdb'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private static final Pattern OURS =
      Pattern.compile("pontoon-\\d{8}T\\d{6}Z\\.rdb(\\.part|\\.snapshot)?");

  /** The file for a backup that begins now. */
  public Path fileAt(Instant now) {
    return directory.resolve(nameAt(now));
  }

  public static String nameAt(Instant now) {
    return NAME.format(now);
  }

  /**
   * After a backup was saved: deletes the older ones beyond {@link #keep}, and what killed attempts
   * have left. Files of other names stay, and so do later ones: a clock that was wrong must not
   * cost the one just saved.
   */
  public void prune(Path saved) throws IOException {
    List<String> names;
    try (Stream<Path> files = Files.list(directory)) {
      names = files.map(file -> file.getFileName().toString()).toList();
    }
    for (String name : obsolete(names, saved.getFileName().toString(), keep)) {
      delete(directory.resolve(name));
    }
  }

  /** The names that {@link #prune} deletes. */
  static List<String> obsolete(List<String> names, String saved, int keep) {
    List<String> older =
        names.stream()
            .filter(name -> OURS.matcher(name).matches() && name.compareTo(saved) < 0)
            .sorted(Comparator.reverseOrder())
            .toList();
    List<String> kept = older.stream().filter(name -> name.endsWith(".rdb")).toList();
    Set<String> newest = Set.copyOf(kept.subList(0, Math.min(keep - 1, kept.size())));
    return older.stream().filter(name -> !newest.contains(name)).toList();
  }

  /** Deletes a file, or a directory with all that is in it, if it is there. */
  public static void delete(Path path) throws IOException {
    if (Files.exists(path)) {
      try (Stream<Path> files = Files.walk(path)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.deleteIfExists(file);
        }
      }
    }
  }
}
