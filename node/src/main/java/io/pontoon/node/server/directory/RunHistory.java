package io.pontoon.node.server.directory;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The latest runs of a node on one data directory, with the part of the WAL that each has written.
 * Every position that a run has reported as synced must be within these parts, or the directory is
 * an old copy. Only synced positions count, so neither a crash nor {@code wal.fsync} can make a
 * directory look old.
 */
@NullMarked
public record RunHistory(List<Run> runs) {
  static final RunHistory NONE = new RunHistory(List.of());

  /**
   * The number of runs that are kept. A peer that has seen none of them cannot detect an old copy.
   */
  static final int RUNS_MAX = 64;

  /** The end position of the current run. */
  private static final long OPEN = Long.MAX_VALUE;

  /**
   * One run of the node.
   *
   * @param number counts the runs from 1
   * @param id a random value, needed because a copy reuses the original's run numbers
   * @param start the WAL position that was synced when it began
   * @param end the WAL position that the next run found
   */
  record Run(long number, long id, long start, long end) {}

  /**
   * The progress of a data directory. Each node announces its own mark, and its peers remember it.
   *
   * @param run the run's number
   * @param position the position up to which the WAL is synced
   * @param epoch the epoch of the node's cluster map at that time
   */
  public record Mark(int node, long store, long run, long runId, long position, long epoch) {}

  public RunHistory {
    runs = List.copyOf(runs);
  }

  /** Whether the WAL is older than this history: it ends before the last run began. */
  boolean isAheadOf(long walEnd) {
    return !runs.isEmpty() && walEnd < runs.getLast().start();
  }

  /** Returns this history with the last run closed at {@code walEnd}, as found at a start. */
  RunHistory endedAt(long walEnd) {
    if (runs.isEmpty()) {
      return this;
    }
    List<Run> all = new ArrayList<>(runs);
    Run last = all.removeLast();
    all.add(new Run(last.number(), last.id(), last.start(), Math.min(last.end(), walEnd)));
    return new RunHistory(all);
  }

  /** Returns this history with a new, open run. */
  RunHistory begin(long id, long start) {
    List<Run> all = new ArrayList<>(runs);
    all.add(new Run(runs.isEmpty() ? 1 : runs.getLast().number() + 1, id, start, OPEN));
    return new RunHistory(all.subList(Math.max(0, all.size() - RUNS_MAX), all.size()));
  }

  /** Whether a mark of this directory proves that it has lost synced data. */
  boolean lacks(Mark mark) {
    for (Run run : runs) {
      if (run.number() == mark.run()) {
        return run.id() != mark.runId() || run.end() < mark.position();
      }
    }
    return runs.isEmpty() || mark.run() > runs.getLast().number();
  }
}
