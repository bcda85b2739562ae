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
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Backups of one cluster that are named by their time, of which the newest are kept.
 *
 * @param keep how many; 1 or more
 */
public record BackupDirectory(Path directory, int keep) {
  private static final DateTimeFormatter NAME =
      DateTimeFormatter.ofPattern("'pontoon-'yyyyMMdd'T'HHmmss'Z.rdb'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private static final Pattern OURS =
      Pattern.compile("pontoon-\\d{8}T\\d{6}Z\\.rdb(\\.part|\\.snapshot)?");

  /** The file for a backup that begins now. */
  public Path fileAt(Instant now) {
    return directory.resolve(NAME.format(now));
  }

  /**
   * After a backup was saved: deletes the older ones beyond {@link #keep}, and what killed attempts
   * have left. Files of other names stay, and so do later ones: a clock that was wrong must not
   * cost the one just saved.
   */
  public void prune(Path saved) throws IOException {
    List<Path> older;
    try (Stream<Path> files = Files.list(directory)) {
      older =
          files
              .filter(file -> OURS.matcher(file.getFileName().toString()).matches())
              .filter(file -> file.compareTo(saved) < 0)
              .sorted(Comparator.reverseOrder())
              .toList();
    }
    int kept = 1;
    for (Path file : older) {
      if (kept < keep && file.toString().endsWith(".rdb")) {
        kept++;
      } else {
        delete(file);
      }
    }
  }

  /** Deletes a file, or a directory with all that is in it, if it is there. */
  static void delete(Path path) throws IOException {
    if (Files.exists(path)) {
      try (Stream<Path> files = Files.walk(path)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.deleteIfExists(file);
        }
      }
    }
  }
}
