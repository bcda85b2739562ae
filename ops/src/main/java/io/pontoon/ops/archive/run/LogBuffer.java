package io.pontoon.ops.archive.run;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.protocol.archive.Cut;
import io.pontoon.common.protocol.archive.EntryFragment;
import io.pontoon.common.protocol.archive.LogMark;
import io.pontoon.ops.archive.LogEntry;
import io.pontoon.ops.archive.LogHeader;
import io.pontoon.ops.archive.LogHeader.Position;
import io.pontoon.ops.archive.LogName;
import io.pontoon.ops.archive.Pause;
import io.pontoon.ops.archive.Timeline;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Collects entries and cuts into log objects, each of which names its predecessor. */
@NullMarked
final class LogBuffer {
  private static final int ENTRY_BYTES_MAX = 8 << 20;

  /**
   * The maximum number of log positions in one object's header, which keeps the header far below
   * the size limit of a message.
   */
  private static final int MARKS_MAX = 30_000;

  /**
   * The maximum number of option changes in one object's header, which bounds the header's size.
   */
  private static final int OPTION_CHANGES_MAX = 16;

  /**
   * The tolerance for a late cut. If two cuts are further apart than two cut intervals plus this
   * tolerance, the time between them is recorded as a {@link Pause}.
   */
  private static final long PAUSE_MILLIS = 1_000;

  /** A finished object that is not known to be stored. */
  @SuppressWarnings("ArrayRecordComponent") // These records are never compared.
  record Finished(RunState.Head head, byte[] content) {}

  private final RunState state;
  private final SortedMap<Integer, Position> positions = new TreeMap<>();
  private final List<Cut> cuts = new ArrayList<>();
  private final List<Pause> pauses = new ArrayList<>();
  private final List<LogHeader.Options> optionChanges = new ArrayList<>();
  private ClusterSettings options = ClusterSettings.DEFAULTS;
  private final ArrayDeque<Finished> finished = new ArrayDeque<>();
  private final ByteWriter fragments = new ByteWriter(1 << 10);
  private FlushIndex flushes = new FlushIndex(List.of(), 0);
  private @Nullable LogName previous;
  private byte[] previousHash = {};
  private int range;
  private long loggedBytes;
  private long cutTime;
  private int cutMarks;

  /**
   * The newest consistent cut. It may be missing from the log objects, because a cut without new
   * writes is usually not stored.
   */
  private Cut point = new Cut(0, true, List.of());

  /** Whether {@code point} comes from an earlier run. */
  private boolean isResumed;

  /** Creates a buffer that continues after the timeline's newest log object, if there is one. */
  LogBuffer(RunState state) {
    this.state = state;
    RunState.Head head = state.head;
    if (head != null) {
      previous = head.name();
      previousHash = head.hash();
      range = head.name().range();
      cutTime = head.name().time();
      point = head.header().lastPoint(cutTime);
      isResumed = true;
      head.header().options().reversed().stream().limit(1).forEach(optionChanges::add);
      loggedBytes = head.header().loggedBytes();
      head.header().positions().forEach(position -> positions.put(position.group(), position));
      flushes = new FlushIndex(head.header().pending(), cutTime);
    }
  }

  /**
   * Whether a range is open, so that entries can be added. Otherwise the next cut must begin a new
   * range.
   */
  boolean hasRange() {
    return !positions.isEmpty();
  }

  void beginRange(Cut cut) {
    range++;
    optionChanges.clear();
    cut.marks()
        .forEach(mark -> positions.put(mark.group(), new Position(mark.group(), mark.index(), 0)));
    flushes = new FlushIndex(List.of(), cut.time());
    point = cut;
    add(cut);
    finish();
  }

  /** Whether the entries that have been added end exactly at this cut. */
  boolean isAt(Cut cut) {
    return cut.marks()
        .equals(
            positions.values().stream().map(at -> new LogMark(at.group(), at.index())).toList());
  }

  /** The time of the newest consistent cut. */
  long time() {
    return point.time();
  }

  /**
   * Records a consistent cut whose entries have all been added. Returns whether the cut ends a
   * pause, in which case the caller must pass it to {@link #add(Cut)}.
   */
  boolean reach(Cut cut) {
    long apart = cut.time() - point.time();
    long usual = isResumed ? 0 : 2 * state.schedule.interval() + PAUSE_MILLIS;
    boolean endsPause =
        apart > Pause.LONGEST_IDLE_MILLIS || (apart > usual && !cut.marks().equals(point.marks()));
    if (endsPause) {
      pauses.add(new Pause(point.time(), cut.time()));
    }
    point = cut;
    isResumed = false;
    return endsPause;
  }

  void endRange() {
    if (!isEmpty()) {
      finish();
    }
    positions.clear();
  }

  /**
   * The last archived entry of a group. A group that was added during the range is archived from
   * its first entry.
   */
  Position position(int group) {
    return positions.getOrDefault(group, new Position(group, 0, 0));
  }

  Set<Integer> groups() {
    return positions.keySet();
  }

  void add(LogEntry entry) {
    int offset = 0;
    do {
      if (fragments.length() >= ENTRY_BYTES_MAX) {
        finish();
      }
      EntryFragment fragment =
          EntryFragment.of(
              entry.group(),
              entry.index(),
              entry.term(),
              entry.payload(),
              offset,
              ENTRY_BYTES_MAX - fragments.length());
      fragment.write(fragments);
      offset = fragment.end();
    } while (offset < entry.payload().length);
    loggedBytes += entry.payload().length;
    positions.put(entry.group(), new Position(entry.group(), entry.index(), entry.checksum()));
    flushes.scan(entry);
  }

  /** Sets the options of the cuts that follow; returns whether they have changed. */
  boolean useOptions(ClusterSettings next) {
    boolean changed = !next.equals(options);
    options = next;
    return changed;
  }

  /** Adds a cut whose entries have all been added. */
  void add(Cut cut) {
    if (optionChanges.isEmpty() || !optionChanges.getLast().settings().equals(options)) {
      optionChanges.add(new LogHeader.Options(cut.time(), options));
    }
    cuts.add(cut);
    cutMarks += cut.marks().size() + 1;
    if (cut.consistent()) {
      cutTime = cut.time();
      positions.keySet().retainAll(cut.indexes().keySet());
      flushes.onCut(cut);
    }
    if (cutMarks + flushes.marks() > MARKS_MAX || optionChanges.size() == OPTION_CHANGES_MAX) {
      finish();
    }
  }

  boolean isEmpty() {
    return cuts.isEmpty() && fragments.length() == 0;
  }

  /** Turns the entries and cuts that have been added into a finished log object. */
  void finish() {
    LogHeader header =
        new LogHeader(
            previous == null ? "" : previous.toString(),
            previousHash,
            loggedBytes,
            List.copyOf(positions.values()),
            List.copyOf(cuts),
            flushes.take(),
            flushes.pending(),
            true,
            List.copyOf(pauses),
            List.copyOf(optionChanges));
    byte[] content = Timeline.content(state.facts.clusterVersion(), header, fragments);
    previous =
        new LogName(
            previous == null ? 1 : previous.sequence() + 1,
            cutTime,
            state.run,
            range,
            !header.flushes().isEmpty());
    previousHash = Timeline.hash(content);
    finished.add(new Finished(new RunState.Head(previous, previousHash, header), content));
    cuts.clear();
    pauses.clear();
    optionChanges.subList(0, Math.max(0, optionChanges.size() - 1)).clear();
    cutMarks = 0;
    fragments.clear();
  }

  /** The objects to store, the oldest first; the caller removes them. */
  ArrayDeque<Finished> finished() {
    return finished;
  }
}
