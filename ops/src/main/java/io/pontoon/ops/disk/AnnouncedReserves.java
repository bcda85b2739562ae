package io.pontoon.ops.disk;

import io.pontoon.common.env.Clock;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.UserPrincipal;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The reserves that the running nodes of this user have announced. Each process has one file, with
 * a device number and the reserved bytes in each line. Thread-safe.
 */
@NullMarked
public final class AnnouncedReserves implements DiskReserve {
  private static final Clock CLOCK = Clock.system();

  public static final AnnouncedReserves OF_HOST =
      new AnnouncedReserves(Path.of(System.getProperty("java.io.tmpdir")));

  private static final String PREFIX = "pontoon-reserve-";
  private static final Pattern NAME = Pattern.compile(PREFIX + "(\\d{1,18})");
  private static final Pattern LINE = Pattern.compile("(-?\\d{1,18}) (\\d{1,18})\n");
  private static final long KEPT_NANOS = 1_000_000_000;

  private final Path place;
  private volatile @Nullable UserPrincipal self;
  private volatile Reading last = new Reading(Map.of(), CLOCK.monotonicNanos() - KEPT_NANOS);

  private record Reading(Map<Long, Long> byVolume, long at) {}

  AnnouncedReserves(Path place) {
    this.place = place;
  }

  /** The device number of a directory's volume; 0 if the directory is missing. */
  public static long volumeOf(Path directory) {
    try {
      return (Long) Files.getAttribute(directory, "unix:dev");
    } catch (IOException missing) {
      return 0; // A write there fails with its own error.
    }
  }

  /** Replaces the announcement of this process: the reserved bytes for each volume. */
  public void announce(Map<Long, Long> reserves) throws IOException {
    Path file = place.resolve(PREFIX + ProcessHandle.current().pid());
    if (reserves.isEmpty()) {
      Files.deleteIfExists(file);
      return;
    }
    file.toFile().deleteOnExit();
    Path unfinished = Files.createTempFile(place, PREFIX, ".new");
    try {
      Files.writeString(
          unfinished,
          reserves.entrySet().stream()
              .map(each -> each.getKey() + " " + each.getValue() + "\n")
              .collect(Collectors.joining()));
      Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(unfinished);
    }
  }

  @Override
  public long bytesAt(Path directory) {
    Map<Long, Long> byVolume = last.byVolume;
    if (CLOCK.monotonicNanos() - last.at >= KEPT_NANOS) {
      try {
        byVolume = read();
      } catch (IOException | DirectoryIteratorException unreadable) {
        // A node has just stopped, or the place is not usable. The last result stays in force.
      }
      last = new Reading(byVolume, CLOCK.monotonicNanos());
    }
    return byVolume.isEmpty() ? 0 : byVolume.getOrDefault(volumeOf(directory), 0L);
  }

  /** Also deletes the files of killed processes. */
  private Map<Long, Long> read() throws IOException {
    Map<Long, Long> found = new HashMap<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(place, PREFIX + "*")) {
      for (Path file : files) {
        Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
        self = self == null ? self() : self;
        // Anyone may write in the place, and another user must not be able to stop a backup.
        if (!name.matches() || !Files.getOwner(file, LinkOption.NOFOLLOW_LINKS).equals(self)) {
          continue;
        }
        if (ProcessHandle.of(Long.parseLong(name.group(1))).isEmpty()) {
          Files.deleteIfExists(file);
          continue;
        }
        for (MatchResult line : LINE.matcher(Files.readString(file)).results().toList()) {
          found.merge(Long.valueOf(line.group(1)), Long.valueOf(line.group(2)), Math::max);
        }
      }
    }
    return found;
  }

  /** The user of a container may have no name, so a new file shows who this process is. */
  private UserPrincipal self() throws IOException {
    Path probe = Files.createTempFile(place, "pontoon-", ".owner");
    try {
      return Files.getOwner(probe);
    } finally {
      Files.delete(probe);
    }
  }
}
