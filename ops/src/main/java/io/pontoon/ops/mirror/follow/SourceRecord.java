package io.pontoon.ops.mirror.follow;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;

import io.pontoon.common.env.ErrorText;
import io.pontoon.ops.archive.ArchiveException;
import io.pontoon.ops.archive.Times;
import io.pontoon.ops.mirror.Origin;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file in which a mirror remembers its timeline, and about how many keys and which time it has
 * served. The followers may hold the last copy, so they get another, an outdated or an emptied
 * source only if the operator says so.
 */
@NullMarked
public final class SourceRecord implements Follower.CutCheck {
  private static final String NAME = "mirror-source";

  /** Replaces the number of keys after a refusal, which must outlast the source's next writes. */
  private static final long EMPTIED = -1;

  /** The recorded time may lag by so many ms, so that not every cut needs a sync. */
  private static final long TIME_LAG_MAX = 1_000;

  private static final Logger log = LoggerFactory.getLogger(SourceRecord.class);

  private final Path file;
  private final String timeline;
  private final boolean allowsEmpty;
  private long served;
  private long stored = EMPTIED;
  private boolean hasWarned;

  /** The time of the cut that was recorded last, in Unix ms. */
  private long storedTime;

  /** Only the first cut is compared with the record, because a clock may be set back later. */
  private boolean hasServed;

  /**
   * Reads the record of an earlier mirror in this directory, if there is one.
   *
   * @param isNamed whether {@code --timeline} has chosen the timeline
   * @throws ArchiveException if that mirror had another timeline, and this one is not named
   */
  public SourceRecord(Path directory, String timeline, boolean isNamed, boolean allowsEmpty)
      throws IOException {
    this.file = directory.resolve(NAME);
    this.timeline = timeline;
    this.allowsEmpty = allowsEmpty;
    if (!Files.exists(file)) {
      return;
    }
    String text = new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1).strip();
    String[] words = text.split(" ", -1);
    if (!text.matches("[0-9a-f]{16} -?[0-9]{1,16} [0-9]{1,16}")) {
      throw new IOException(file + " is damaged; check the archive's URL, and delete the file");
    } else if (!isNamed && !words[0].equals(timeline)) {
      throw ArchiveException.refused(
          "this mirror has followed the timeline %s, but the archive now has only %s, which may be another or an empty cluster. The followers keep their keys; to replace them, add --timeline %s"
              .formatted(words[0], timeline, timeline));
    }
    served = Long.parseLong(words[1]);
    storedTime = words[0].equals(timeline) ? Long.parseLong(words[2]) : 0;
  }

  @Override
  public void beforeCut(long time, long keys, boolean followsFlush) throws IOException {
    if (!hasServed && time < storedTime) {
      throw ArchiveException.refused(
          "this mirror has served the writes up to %s, but the archive ends at %s, so it may be an outdated copy. The followers keep their keys; to take them back to that time, delete %s"
              .formatted(Times.shown(storedTime), Times.shown(time), file));
    }
    if (!allowsEmpty && (served == EMPTIED || (followsFlush && Origin.isEmptied(served, keys)))) {
      store(EMPTIED, storedTime);
      throw ArchiveException.refused(
          "the cluster has lost all or nearly all of its keys at once. The followers keep theirs,"
              + " which may be the last copy; to empty them too, add --allow-empty");
    }
    served = keys;
    hasServed = true;
    if (keys > 2 * stored || 2 * keys < stored || Math.abs(time - storedTime) >= TIME_LAG_MAX) {
      store(keys, time);
    }
  }

  /** A full disk must not stop the mirror, so a failed write is repeated at the next cut. */
  private void store(long keys, long time) {
    Path next = file.resolveSibling(NAME + ".new");
    try {
      String text = timeline + " " + keys + " " + time + "\n";
      Files.writeString(next, text, CREATE, TRUNCATE_EXISTING, SYNC);
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
      stored = keys;
      storedTime = time;
    } catch (IOException failed) {
      if (!hasWarned) {
        log.warn("cannot record the mirror's source: {}", ErrorText.of(failed));
      }
      hasWarned = true;
    }
  }
}
