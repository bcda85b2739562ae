package io.pontoon.ops.archive.run;

import io.pontoon.common.protocol.archive.ArchiveRun;
import io.pontoon.common.protocol.archive.Cut;
import io.pontoon.common.protocol.archive.EntryFragment;
import io.pontoon.common.protocol.archive.LogMark;
import io.pontoon.ops.archive.LogEntry;
import io.pontoon.ops.archive.LogHeader.Position;
import io.pontoon.ops.archive.LogName;
import io.pontoon.ops.archive.Times;
import io.pontoon.ops.client.ServerException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads the entries up to each cut, and stores them. It reads no further while an object waits for
 * the store: the nodes' logs are the buffer, so its memory does not depend on the backlog.
 */
@NullMarked
final class LogWriter implements Task {
  private static final long POLL_MILLIS = 20;
  private static final long IDLE_MILLIS = 60_000;

  /**
   * How many reads must fail before a gap is declared, because a briefly unreachable replica may
   * still have the entries.
   */
  private static final int GONE_TRIES = 3;

  private final RunState state;
  private final ClusterPort cluster;
  private final LogBuffer buffer;

  /**
   * The groups whose last archived entry must still be compared with the same entry in the
   * cluster's log.
   */
  private final Set<Integer> unverified = new TreeSet<>();

  private RunState.@Nullable Taken current;

  /** The last cut that was stored while the cluster was idle; null once a write has followed. */
  private @Nullable Cut idleCut;

  /** The newest cut, if it was not stored because nothing had changed. */
  private @Nullable Cut skipped;

  private List<LogMark> lastMarks = List.of();
  private int goneTries;

  LogWriter(RunState state, ClusterPort cluster) {
    this.state = state;
    this.cluster = cluster;
    this.buffer = new LogBuffer(state);
  }

  /**
   * Makes the writer store the next cut even if nothing was written, so that the archive is
   * restorable up to that cut's time.
   */
  void keepNextCut() {
    idleCut = null;
  }

  /** Whether everything up to the latest cut is stored. */
  boolean isDone() {
    return current == null
        && state.cuts.isEmpty()
        && buffer.isEmpty()
        && buffer.finished().isEmpty();
  }

  @Override
  public long step() throws IOException {
    store();
    RunState.Taken taken = current != null ? current : state.cuts.poll();
    if (taken == null) {
      return POLL_MILLIS;
    }
    RunState.Head head = state.head;
    if (head != null && head.name().sequence() <= state.lostUpTo) {
      keepNextCut();
    }
    current = taken;
    if (buffer.useOptions(taken.options())) {
      skipped = null;
      keepNextCut();
    }
    if (state.disturbed.getAndSet(false)) {
      unverified.addAll(buffer.groups());
    }
    if (follow(taken.cut())) {
      current = null;
      if (state.cuts.isEmpty() && !buffer.isEmpty()) {
        finishObject();
      }
    }
    store();
    if (isDone()) {
      state.report(cluster);
    }
    LogName own = ownHead();
    if (own != null) {
      state.marker.storeIfDue(own, state.millis(), idleCut != null);
    }
    return 0;
  }

  /**
   * Finishes the current log object. If the newest cut was skipped because the cluster was idle,
   * that cut is added first. It is not added if entries have followed it.
   */
  private void finishObject() {
    if (skipped != null && buffer.isAt(skipped)) {
      buffer.add(skipped);
    }
    skipped = null;
    if (!buffer.isEmpty()) {
      buffer.finish();
    }
  }

  /**
   * The name of the newest log object, or null until this run has stored one. Before that, it is
   * not proven that the cluster continues the timeline's history.
   */
  private @Nullable LogName ownHead() {
    RunState.Head head = state.head;
    return head != null && head.name().run().equals(state.run) ? head.name() : null;
  }

  /**
   * Stores the data that needs no connection to the cluster: the last cut of an idle period, and
   * the marker.
   */
  void finish() throws IOException {
    if (skipped != null && current == null && buffer.isEmpty()) {
      finishObject();
    }
    store();
    LogName own = ownHead();
    if (own != null) {
      state.marker.store(own, state.millis());
    }
  }

  private void store() throws IOException {
    while (!buffer.finished().isEmpty()) {
      LogBuffer.Finished next = buffer.finished().element();
      state.timeline.put(next.head().name().toString(), next.content());
      buffer.finished().remove();
      state.head = next.head();
      state.loggedTime = next.head().name().time();
      state.storedAt = state.millis();
      next.head().header().pauses().forEach(state.marker::add);
    }
  }

  /**
   * Reads the entries up to a cut. Returns false if an object must be stored before the cut is
   * complete.
   */
  private boolean follow(Cut cut) throws DivergedException {
    if (!buffer.hasRange()) {
      if (cut.consistent()) {
        buffer.beginRange(clamped(cut));
        skipped = null;
        idleCut = null;
      }
      return true;
    }
    for (LogMark mark : cut.marks()) {
      compare(mark, cut.consistent());
    }
    if (cut.consistent() && isSetBack(cut)) {
      beginGap(
          "the archive ends at %s, which is in the future, so a clock was wrong"
              .formatted(Times.shown(buffer.time())));
      return true;
    }
    try {
      for (LogMark mark : cut.marks()) {
        while (buffer.position(mark.group()).index() < mark.index()) {
          read(mark.group(), buffer.position(mark.group()).index() + 1, mark.index())
              .forEach(buffer::add);
          goneTries = 0;
          if (!buffer.finished().isEmpty()) {
            return false;
          }
        }
      }
      record(clamped(cut));
    } catch (ServerException failed) {
      if (failed.error().startsWith(ArchiveRun.LOG_GONE) && ++goneTries >= GONE_TRIES) {
        beginGap(failed.error().substring(failed.error().indexOf(' ') + 1));
      } else if (!failed.error().startsWith(ArchiveRun.GROUP_GONE)) {
        throw failed; // A cut with a removed group is skipped: later cuts do not need that group.
      }
    }
    return true;
  }

  private boolean isSetBack(Cut cut) {
    return buffer.time() - cut.time() > 2 * ArchiveClock.TOLERANCE_MILLIS;
  }

  /**
   * Keeps the times of cuts from decreasing. If the clock was set back a little, the cut gets the
   * time of the previous cut. If the clock was set back a lot, the cut keeps its time and begins a
   * new range.
   */
  private Cut clamped(Cut cut) {
    return cut.consistent() && isSetBack(cut)
        ? cut
        : new Cut(Math.max(cut.time(), buffer.time()), cut.consistent(), cut.marks());
  }

  /**
   * Records a cut. An idle cluster produces a series of cuts with identical log positions. The
   * first two of them are stored, because they show when the writes ended. After that, one per
   * minute is stored.
   */
  private void record(Cut cut) {
    Cut last = idleCut;
    if (!cut.consistent()) {
      if (!buffer.isEmpty()) {
        buffer.add(cut);
      }
    } else if (!buffer.reach(cut)
        && last != null
        && last.marks().equals(cut.marks())
        && cut.time() - last.time() < IDLE_MILLIS) {
      skipped = cut;
      if (buffer.isEmpty()) {
        state.loggedTime = cut.time();
      }
    } else {
      skipped = null;
      buffer.add(cut);
      idleCut = cut.marks().equals(lastMarks) ? cut : null;
      lastMarks = cut.marks();
    }
  }

  private void beginGap(String cause) {
    buffer.endRange();
    state.cuts.clear();
    state.gaps.incrementAndGet();
    goneTries = 0;
    state.events.accept("gap: " + cause + ". A new range begins, with a new base");
  }

  private void compare(LogMark mark, boolean isCurrent) throws DivergedException {
    Position archived = buffer.position(mark.group());
    if (mark.index() < archived.index()) {
      if (isCurrent) {
        throw new DivergedException(mark.group(), archived.index());
      }
      return;
    }
    try {
      if (unverified.contains(mark.group())
          && archived.checksum() != 0
          && read(mark.group(), archived.index(), archived.index()).getFirst().checksum()
              != archived.checksum()) {
        throw new DivergedException(mark.group(), archived.index());
      }
    } catch (ServerException failed) {
      // The cluster may no longer have the entry, because nodes truncate archived entries. The
      // comparison is then skipped.
      if (!failed.error().startsWith(ArchiveRun.LOG_GONE)
          && !failed.error().startsWith(ArchiveRun.GROUP_GONE)) {
        throw failed;
      }
    }
    unverified.remove(mark.group());
  }

  /** Reads entries from {@code first} to {@code last}. Returns at least the first one. */
  private List<LogEntry> read(int group, long first, long last) {
    LogEntry.Assembler assembler = new LogEntry.Assembler();
    List<LogEntry> entries = new ArrayList<>();
    while (entries.isEmpty()) {
      ByteBuffer reply =
          ByteBuffer.wrap(
              cluster
                  .ask(
                      "ARCHIVE",
                      "READ",
                      state.run,
                      Integer.toString(group),
                      Long.toString(first),
                      Long.toString(last),
                      Integer.toString(assembler.offset()))
                  .bytes());
      while (reply.hasRemaining()) {
        assembler.add(EntryFragment.read(reply), entries::add);
      }
    }
    return entries;
  }
}
