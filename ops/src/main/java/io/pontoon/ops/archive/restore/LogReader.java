package io.pontoon.ops.archive.restore;

import io.pontoon.common.protocol.archive.Cut;
import io.pontoon.common.protocol.archive.EntryFragment;
import io.pontoon.common.protocol.archive.LogMark;
import io.pontoon.ops.archive.ArchiveException;
import io.pontoon.ops.archive.Base;
import io.pontoon.ops.archive.LogEntry;
import io.pontoon.ops.archive.LogName;
import io.pontoon.ops.archive.LogObject;
import io.pontoon.ops.archive.Timeline;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Reads the log objects after a base in order, and checks their chain and their indexes. */
@NullMarked
public final class LogReader {
  private final Timeline timeline;
  private final Map<Integer, Long> indexes = new TreeMap<>();
  private final LogEntry.Assembler assembler = new LogEntry.Assembler();
  private String previous;
  private byte[] previousHash;

  /**
   * False while skipping the remaining fragments of an entry that began in the starting log object.
   * The base already has that entry.
   */
  private boolean hasBegun;

  /** Creates a reader that continues after the log object {@code start}. */
  public LogReader(Timeline timeline, LogObject start) {
    this.timeline = timeline;
    this.previous = start.name().toString();
    this.previousHash = start.hash();
    start.header().positions().forEach(position -> indexes.put(position.group(), position.index()));
  }

  public static void checkAnchor(Timeline timeline, Base base, LogObject anchor)
      throws ArchiveException {
    if (!Arrays.equals(anchor.hash(), base.manifest().anchorHash())) {
      throw ArchiveException.damaged(
          timeline.url(anchor.name()) + " is damaged: its hash is not the one in the manifest");
    }
  }

  /** Reads the next object, and passes on its complete entries. */
  public void read(LogObject object, Consumer<LogEntry> entries) throws IOException {
    LogName name = object.name();
    if (!object.header().previous().equals(previous)) {
      throw ArchiveException.damaged(
          timeline.url(object.header().previous()) + " is missing, and " + name + " follows it");
    }
    if (!Arrays.equals(object.header().previousHash(), previousHash)) {
      throw ArchiveException.damaged(
          timeline.url(previous) + " is damaged: its hash is not the one in " + name);
    }
    try {
      split(object.fragments().duplicate(), entries);
      object.header().cuts().forEach(this::checkCovered);
    } catch (IllegalArgumentException damaged) {
      throw ArchiveException.damaged(
          timeline.url(name) + " is damaged: " + damaged.getMessage(), damaged);
    }
    previous = name.toString();
    previousHash = object.hash();
  }

  private void split(ByteBuffer fragments, Consumer<LogEntry> entries) {
    while (fragments.hasRemaining()) {
      EntryFragment fragment = EntryFragment.read(fragments);
      long last = indexes.getOrDefault(fragment.group(), 0L);
      if (fragment.index() != last + 1) {
        throw new IllegalArgumentException(
            "entry "
                + fragment.index()
                + " of group "
                + fragment.group()
                + " follows entry "
                + last);
      }
      hasBegun |= fragment.offset() == 0;
      if (hasBegun) {
        assembler.add(fragment, entries);
      }
      if (fragment.end() == fragment.total()) {
        indexes.put(fragment.group(), fragment.index());
      }
    }
  }

  private void checkCovered(Cut cut) {
    for (LogMark mark : cut.marks()) {
      if (mark.index() > indexes.getOrDefault(mark.group(), 0L)) {
        throw new IllegalArgumentException(
            "a cut needs entry " + mark.index() + " of group " + mark.group());
      }
    }
  }
}
