package io.pontoon.ops.archive.run;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.ErrorText;
import io.pontoon.common.protocol.archive.ArchiveRun;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.ops.archive.ArchiveException;
import io.pontoon.ops.archive.BaseName;
import io.pontoon.ops.archive.Catalog;
import io.pontoon.ops.archive.LogHeader;
import io.pontoon.ops.archive.LogName;
import io.pontoon.ops.archive.LogObject;
import io.pontoon.ops.archive.Range;
import io.pontoon.ops.archive.Timeline;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.objectstore.ObjectStore;
import io.pontoon.ops.objectstore.Sealer;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One run of the archiver: three tasks, which may each have a thread or take turns on one. Their
 * failures are reported and retried, until the run has an {@link #ending}.
 */
@NullMarked
public final class Archiver {
  private static final long CLUSTER_RETRY_MILLIS = 250;
  private static final long STORE_RETRY_MILLIS = 1_000;

  /**
   * If the router does not know this archiver run for this long, the router is assumed to belong to
   * another cluster.
   */
  private static final long UNKNOWN_MILLIS = 10_000;

  /**
   * The limits on the cuts that wait to be stored, and on their total number of log positions.
   * Beyond them, the oldest cuts are dropped.
   */
  private static final int CUTS_MAX = 7_200;

  private static final int MARKS_MAX = 500_000;

  /**
   * The archiver's external dependencies.
   *
   * @param cluster opens a connection
   * @param events takes lines for the operator, from any task
   */
  public record Ports(
      Supplier<ClusterPort> cluster,
      ObjectStore store,
      Sealer sealer,
      Clock clock,
      Schedule schedule,
      Consumer<String> events) {}

  /** Why a run has ended. */
  public enum Reason {
    /** Stopped by {@code ARCHIVE STOP}. */
    STOPPED,
    /** Replaced by another archiver. */
    REPLACED,
    /** The cluster does not know the run. A new run can begin. */
    FORGOTTEN,
    /** The cluster's log does not continue the archived one. A run on a new timeline can begin. */
    DIVERGED,
    /**
     * The run lacks a permission that it needs to store its first restorable point, or had an
     * internal error.
     */
    FAILED
  }

  /** The end of a run; {@code cause} describes it. */
  public record Ending(Reason reason, Exception cause) {}

  private final RunState state;
  private final List<ClusterPort> connections;
  private final Cutter cutter;
  private final LogWriter log;
  private final BaseWriter bases;
  private volatile @Nullable Ending ending;

  private Archiver(RunState state, Ports ports) {
    this.state = state;
    this.connections = Stream.generate(ports.cluster()).limit(3).toList();
    this.cutter = new Cutter(state, connections.get(0));
    this.log = new LogWriter(state, connections.get(1));
    this.bases = new BaseWriter(state, connections.get(2));
  }

  /**
   * Begins an archiver run, which makes the cluster end the run of any other archiver. The store
   * and the encryption key are tested first, so that an archiver with wrong settings does not
   * replace one that works.
   *
   * @throws ServerException if the cluster cannot be reached, or refuses
   */
  public static Archiver start(Ports ports, boolean newTimeline) throws IOException {
    ClusterPort cluster = ports.cluster().get();
    try {
      String known = info(cluster, "archive_timeline");
      RunState.Head seen = null;
      for (Timeline timeline : Timeline.all(ports.store(), ports.sealer())) {
        if (timeline.id().equals(known)) {
          seen = head(Catalog.readNewest(timeline));
        }
      }
      Timeline.checkWritable(ports.store(), ports.sealer());
      List<Reply> begun =
          (newTimeline ? cluster.ask("ARCHIVE", "START", "NEW") : cluster.ask("ARCHIVE", "START"))
              .parts();
      Timeline timeline = new Timeline(ports.store(), ports.sealer(), begun.get(0).utf8());
      byte[] map = begun.get(2).bytes();
      int groups = MessageCodec.decode(ClusterMap.class, map).groups().size();
      RunState state =
          new RunState(
              timeline, begun.get(1).utf8(), map, Math.min(CUTS_MAX, MARKS_MAX / groups), ports);
      long end = seen != null && timeline.id().equals(known) ? seen.name().sequence() : 0;
      resume(state, Catalog.readNewest(timeline, end));
      return new Archiver(state, ports);
    } finally {
      cluster.close();
    }
  }

  /** A field of {@code INFO archive}; empty if there is none, or the user may not read it. */
  public static String info(ClusterPort cluster, String field) {
    try {
      return cluster.ask("INFO", "archive").lines().stream()
          .filter(line -> line.startsWith(field + ":"))
          .map(line -> line.substring(field.length() + 1))
          .findFirst()
          .orElse("");
    } catch (ServerException failed) {
      if (failed.error().startsWith("NOPERM")) {
        return "";
      }
      throw failed;
    }
  }

  /**
   * The newest log object, or null in an empty timeline. If that object is damaged, the result has
   * no log positions, so the archiver begins a new range after it.
   */
  private static RunState.@Nullable Head head(Catalog catalog) throws IOException {
    if (catalog.ranges().isEmpty()) {
      return null;
    }
    LogName name = catalog.ranges().getLast().logs().getLast();
    try {
      LogObject head = catalog.timeline().log(name);
      return new RunState.Head(name, head.hash(), head.header());
    } catch (IOException failed) {
      if (!ArchiveException.isDamage(failed)) {
        throw failed;
      }
      return new RunState.Head(
          name,
          new byte[0],
          new LogHeader(
              "",
              new byte[0],
              0,
              List.of(),
              List.of(),
              List.of(),
              List.of(),
              true,
              List.of(),
              List.of()));
    }
  }

  private static void resume(RunState state, Catalog catalog) throws IOException {
    RunState.Head head = head(catalog);
    state.head = head;
    catalog.marker().pauses().forEach(state.marker::add);
    List<BaseName> written = catalog.marker().bases();
    for (BaseName listed : state.timeline.finishedBases()) {
      if (!catalog.unusableByName().containsKey(listed)) {
        state.marker.add(listed);
      } else { // An unusable base may have been renamed, so the marker keeps its original name.
        written.stream()
            .filter(each -> each.sequence() == listed.sequence())
            .forEach(state.marker::add);
      }
    }
    for (Range range : catalog.ranges()) {
      if (!range.bases().isEmpty()) {
        state.base = range.bases().getLast();
        state.restorableAt(range.end());
      }
    }
    if (head == null) {
      return;
    }
    state.loggedTime = head.name().time();
    LogName marked = LogName.parse(catalog.marker().log());
    if (marked != null && marked.sequence() > head.name().sequence()) {
      state.events.accept(
          state.timeline.url(marked) + " is missing, so the log continues from " + head.name());
    }
    if (head.header().positions().isEmpty()) {
      state.gaps.incrementAndGet();
      state.events.accept(
          "gap: "
              + state.timeline.url(head.name())
              + " is damaged. A new range begins, with a new base");
    } else if (!catalog.ranges().getLast().bases().isEmpty()) {
      state.rangeWithBase = head.name().range();
    }
  }

  public Timeline timeline() {
    return state.timeline;
  }

  /** Whether the newest log object that this run has stored can be restored. Thread-safe. */
  public boolean isRestorable() {
    RunState.Head head = state.head;
    return head != null && head.name().run().equals(state.run) && state.isRestorable();
  }

  /** How the run ended, or null while it is running. Thread-safe. */
  public @Nullable Ending ending() {
    return ending;
  }

  /** A task that reports its own failures. */
  public interface Worker {
    /** Does one step, and returns the ms until the next is due. */
    long step();
  }

  /** The three workers, in this order: for cuts, for the log and for bases. */
  public List<Worker> tasks() {
    return List.of(new Guarded("cut", cutter), new Guarded("log", log), new Guarded("base", bases));
  }

  /** Archives all writes up to now. The workers for cuts and for the log must have stopped. */
  public void drain() throws IOException {
    log.keepNextCut();
    cutter.cut();
    while (!log.isDone()) {
      log.step();
    }
    log.finish();
  }

  /**
   * Stores what is still buffered after {@code ARCHIVE STOP}. The workers for cuts and for the log
   * must have stopped.
   */
  void finish() throws IOException {
    log.finish();
  }

  public void close() {
    connections.forEach(ClusterPort::close);
  }

  private final class Guarded implements Worker {
    private final String name;
    private final Task task;
    private long knownAt = state.millis();

    Guarded(String name, Task task) {
      this.name = name;
      this.task = task;
    }

    @Override
    public long step() {
      try {
        long pause = task.step();
        knownAt = state.millis();
        if (state.errors.remove(name) != null) {
          state.events.accept(name + ": working again");
        }
        return pause;
      } catch (DivergedException diverged) {
        ending = new Ending(Reason.DIVERGED, diverged);
        return 0;
      } catch (IOException failed) {
        state.storeErrors.incrementAndGet();
        note(ErrorText.of(failed));
        return STORE_RETRY_MILLIS;
      } catch (ServerException failed) {
        onClusterFailure(failed);
        return CLUSTER_RETRY_MILLIS;
      }
    }

    private void onClusterFailure(ServerException failed) {
      state.disturbed.set(true);
      String error = failed.error();
      if (!error.startsWith(ArchiveRun.UNKNOWN)) {
        knownAt = state.millis();
      }
      if (error.startsWith(ArchiveRun.STOPPED)) {
        ending = new Ending(Reason.STOPPED, failed);
      } else if (error.startsWith(ArchiveRun.REPLACED)) {
        ending = new Ending(Reason.REPLACED, failed);
      } else if (error.startsWith("NOPERM") && !isRestorable()) {
        ending = new Ending(Reason.FAILED, failed);
      } else if (state.millis() - knownAt > UNKNOWN_MILLIS) {
        ending = new Ending(Reason.FORGOTTEN, failed);
      } else {
        note(String.valueOf(failed.getMessage()));
      }
    }

    private void note(String error) {
      if (!error.equals(state.errors.put(name, error))) {
        state.events.accept(name + ": " + error + " (retrying)");
      }
    }
  }
}
