package io.pontoon.ops.disk;

import io.pontoon.common.env.Clock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The reserves that the running nodes of this host have announced. Each process renews one file.
 * Its lines have a device number, the reserved bytes and a directory of the node. Thread-safe.
 */
@NullMarked
public final class AnnouncedReserves implements DiskReserve {
  private static final Clock CLOCK = Clock.system();

  /** Services with private temporary directories share the first, as do a pod's containers. */
  public static final AnnouncedReserves OF_HOST =
      new AnnouncedReserves(Path.of("/dev/shm"), Path.of(System.getProperty("java.io.tmpdir")));

  private static final String PREFIX = "pontoon-reserve-";
  private static final Pattern NAME = Pattern.compile(PREFIX + "[0-9a-f-]{36}");
  private static final Pattern LINE = Pattern.compile("(-?\\d{1,18}) (\\d{1,18}) (.*)\n");
  private static final int FILE_BYTES_MAX = 64 << 10;
  private static final long KEPT_NANOS = 1_000_000_000;

  /** An older file is that of a killed process. A PID would mean nothing in another container. */
  private static final long VALID_MILLIS = 60_000;

  private static final int UNKNOWN_USER = -1;

  private final List<Path> places;
  private final String name = PREFIX + UUID.randomUUID();
  private volatile int self = UNKNOWN_USER;
  private volatile Reading last = new Reading(Map.of(), CLOCK.monotonicNanos() - KEPT_NANOS);

  private record Reading(Map<Long, Long> byVolume, long at) {}

  /** A process announces in the first place that it can write, and reads all. */
  AnnouncedReserves(Path... places) {
    this.places = List.of(places);
  }

  /** The device number of a directory's volume; 0 if the directory is missing. */
  public static long volumeOf(Path directory) {
    try {
      return (Long) Files.getAttribute(directory, "unix:dev");
    } catch (IOException missing) {
      return 0; // A write there fails with its own error.
    }
  }

  /** Renews the announcement of this process: the reserved bytes for each of its directories. */
  public void announce(Map<Path, Long> reserves) throws IOException {
    Path place = places.stream().filter(Files::isWritable).findFirst().orElse(places.getLast());
    Path file = place.resolve(name);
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
              .map(each -> line(each.getKey(), each.getValue()))
              .collect(Collectors.joining()));
      Files.setPosixFilePermissions(unfinished, PosixFilePermissions.fromString("rw-r--r--"));
      Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(unfinished);
    }
  }

  private static String line(Path directory, long bytes) {
    return volumeOf(directory) + " " + bytes + " " + directory.toAbsolutePath() + "\n";
  }

  @Override
  public long bytesAt(Path directory) {
    Map<Long, Long> byVolume = last.byVolume;
    if (CLOCK.monotonicNanos() - last.at >= KEPT_NANOS) {
      byVolume = read();
      last = new Reading(byVolume, CLOCK.monotonicNanos());
    }
    return byVolume.isEmpty() ? 0 : byVolume.getOrDefault(volumeOf(directory), 0L);
  }

  private Map<Long, Long> read() {
    Map<Long, Long> found = new HashMap<>();
    for (Path place : places) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(place, PREFIX + "*")) {
        for (Path file : files) {
          if (NAME.matcher(String.valueOf(file.getFileName())).matches()) {
            read(place, file, found);
          }
        }
      } catch (IOException | DirectoryIteratorException unusable) {
        // No node can have announced anything in this place.
      }
    }
    return found;
  }

  /** Also deletes the file of a killed process of this user. */
  private void read(Path place, Path file, Map<Long, Long> found) {
    try {
      BasicFileAttributes attributes =
          Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
      if (!attributes.isRegularFile() || attributes.size() > FILE_BYTES_MAX) {
        return;
      }
      int owner = ownerOf(file);
      boolean isOwn = owner == self(place);
      if (Math.abs(CLOCK.wallMillis() - attributes.lastModifiedTime().toMillis()) > VALID_MILLIS) {
        if (isOwn) {
          Files.delete(file);
        }
        return;
      }
      String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
      for (MatchResult line : LINE.matcher(text).results().toList()) {
        long volume = Long.parseLong(line.group(1));
        if (isOwn || owner == 0 || hasDirectory(owner, volume, line.group(3))) {
          found.merge(volume, Long.valueOf(line.group(2)), Math::max);
        }
      }
    } catch (IOException gone) {
      // Its node has just stopped.
    }
  }

  /**
   * Anyone may write in the places. So another user counts only with a directory on the volume,
   * through which that user could stop a backup anyway.
   */
  private static boolean hasDirectory(int user, long volume, String name) {
    try {
      Path directory = Path.of(name);
      // The node's directory may be within one that only its user can enter.
      while (directory != null && !Files.isDirectory(directory)) {
        directory = directory.getParent();
      }
      return directory != null
          && ownerOf(directory.toRealPath()) == user
          && volumeOf(directory) == volume;
    } catch (IOException | InvalidPathException unusable) {
      return false;
    }
  }

  private static int ownerOf(Path file) throws IOException {
    return (Integer) Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS);
  }

  /** The user of a container may have no name, so a new file shows who this process is. */
  private int self(Path place) {
    if (self == UNKNOWN_USER) {
      try {
        Path probe = Files.createTempFile(place, "pontoon-", ".owner");
        self = ownerOf(probe);
        Files.delete(probe);
      } catch (IOException readOnly) {
        // The files of this user then need the same proof as those of others.
      }
    }
    return self;
  }
}
