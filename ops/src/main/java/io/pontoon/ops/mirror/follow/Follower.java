package io.pontoon.ops.mirror.follow;

import io.pontoon.common.command.CatalogKey;
import io.pontoon.common.env.Disk;
import io.pontoon.common.env.ErrorText;
import io.pontoon.common.protocol.archive.Cut;
import io.pontoon.common.rdb.RdbWriter;
import io.pontoon.common.ring.Database;
import io.pontoon.node.replica.OfflineReplica;
import io.pontoon.ops.archive.ArchiveException;
import io.pontoon.ops.archive.Base;
import io.pontoon.ops.archive.BaseName;
import io.pontoon.ops.archive.LogObject;
import io.pontoon.ops.archive.Timeline;
import io.pontoon.ops.archive.Times;
import io.pontoon.ops.archive.restore.BaseFiles;
import io.pontoon.ops.disk.ScratchDisk;
import io.pontoon.ops.mirror.BatchSink;
import io.pontoon.ops.mirror.FollowerProfile;
import io.pontoon.ops.mirror.MirrorState;
import io.pontoon.ops.mirror.Origin;
import io.pontoon.ops.objectstore.StoreException;
import java.io.IOError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The state of a mirror: it loads a base, follows the log, and begins again when it must. */
@NullMarked
public final class Follower implements MirrorState {
  /**
   * After so many polls without a new object, a missing object counts as lost and a skipped cut as
   * the last one. A replicated bucket receives objects out of order, so a hole may still be filled.
   */
  public static final int PATIENCE_POLLS = 50;

  /** The marker, the bases and the timelines are read at one of so many idle polls. */
  private static final int RARE_POLLS = 10;

  /** More waiting entries would only enlarge the heap, which is slow to shrink. */
  private static final long WAITING_BYTES_MAX = 16 << 20;

  private final Timeline timeline;
  private final FollowerFeatures features;
  private final MemoryBound memory;
  private final CutCheck check;
  private final SentDefinitions dumped = new SentDefinitions();
  private final long heapShare;
  private final Scratch scratch;
  private final Consumer<String> progress;

  /** The bases to try if the current one cannot be read. */
  private final ArrayDeque<Base> fallbacks = new ArrayDeque<>();

  private @Nullable Disk disk;
  private @Nullable ReplayedCluster cluster;
  private @Nullable BaseLoad load;
  private @Nullable CutFeed feed;

  /** The bases of which none could be used; null unless the mirror waits for another. */
  private @Nullable List<BaseName> uselessBases;

  private @Nullable Set<String> timelines;
  private Cut sent = new Cut(0, true, List.of());
  private boolean isReady;
  private boolean isSent;
  private long idlePolls;

  /** The object whose successor has caused the last reload, so that it causes no second one. */
  private long reloadedAfter = -1;

  /** Decides whether the followers may get a cut. */
  public interface CutCheck {
    /**
     * Throws to stop the mirror.
     *
     * @param followsFlush whether a flush or a reload lies between the last cut and this one
     */
    void beforeCut(long time, long keys, boolean followsFlush) throws IOException;
  }

  /** Opens the disk for downloads, which the follower closes. */
  public interface Scratch {
    Disk open() throws IOException;
  }

  /**
   * Creates a state that has loaded nothing.
   *
   * @param tempDir needs room for the snapshot of one group
   * @param progress receives lines for the operator, on the replay thread
   */
  public Follower(
      Timeline timeline,
      FollowerProfile profile,
      MemoryBound memory,
      CutCheck check,
      Path tempDir,
      Consumer<String> progress) {
    this(
        timeline,
        profile,
        memory,
        check,
        Runtime.getRuntime().maxMemory() / 8,
        () -> ScratchDisk.lock(tempDir.resolve("replay")),
        progress);
  }

  /** {@code heapShare} bounds the entries that wait for a cut, and also the notes for a batch. */
  public Follower(
      Timeline timeline,
      FollowerProfile profile,
      long memoryLimitBytes,
      long heapShare,
      Scratch scratch,
      Consumer<String> progress) {
    this(
        timeline,
        profile,
        new MemoryBound(memoryLimitBytes, 0, null),
        (_, _, _) -> {},
        heapShare,
        scratch,
        progress);
  }

  private Follower(
      Timeline timeline,
      FollowerProfile profile,
      MemoryBound memory,
      CutCheck check,
      long heapShare,
      Scratch scratch,
      Consumer<String> progress) {
    this.timeline = timeline;
    this.features = new FollowerFeatures(profile);
    this.memory = memory;
    this.check = check;
    this.heapShare = heapShare;
    this.scratch = scratch;
    this.progress = progress;
  }

  @Override
  public boolean advance(BatchSink sink) throws IOException {
    try {
      boolean hasWorked =
          load != null
              ? load(load)
              : feed != null ? follow(feed, sink) : awaitBase(_ -> true, sink);
      idlePolls = hasWorked ? 0 : idlePolls + 1;
      return hasWorked;
    } catch (IOError failed) {
      throw new IOException(
          "cannot keep cold values in data-dir: "
              + Objects.requireNonNull(failed.getCause()).getMessage()
              + "; enlarge its disk",
          failed);
    } catch (StoreException failed) {
      if (failed.kind() == StoreException.Kind.MISSING) { // Repeating the call would not help.
        throw new IOException(failed.getMessage(), failed);
      }
      throw failed;
    }
  }

  private boolean isRarePoll() {
    return idlePolls % RARE_POLLS == RARE_POLLS - 1;
  }

  /** Begins to load a base that {@code isNew} accepts, once there is one. */
  private boolean awaitBase(Predicate<Base> isNew, BatchSink sink) throws IOException {
    if (uselessBases != null && !isRarePoll()) {
      return false;
    }
    List<BaseName> bases = timeline.finishedBases();
    if (!bases.equals(uselessBases) && reload(isNew, "the archive has a gap", sink)) {
      return true;
    }
    if (uselessBases == null) {
      progress.accept("waiting for the archiver to take a base from which its log continues");
    }
    uselessBases = bases;
    return false;
  }

  /** Begins to load a base that {@code isNew} accepts. Returns false if there is none. */
  private boolean reload(Predicate<Base> isNew, String reason, BatchSink sink) throws IOException {
    List<Base> bases = BaseLoad.candidates(timeline).stream().filter(isNew).toList();
    if (bases.isEmpty()) {
      return false;
    }
    if (isReady) {
      sink.reset(reason);
    }
    uselessBases = null;
    fallbacks.clear();
    fallbacks.addAll(bases);
    beginLoad();
    return true;
  }

  private void beginLoad() throws IOException {
    unload();
    if (disk == null) {
      disk = scratch.open();
    }
    Base base = fallbacks.remove();
    BaseFiles files = BaseFiles.in(disk, timeline, base, memory.tier());
    cluster = new ReplayedCluster(base, files, features, memory, heapShare);
    load = new BaseLoad(timeline, files, cluster, memory, progress);
  }

  private boolean load(BaseLoad current) throws IOException {
    try {
      LogObject anchor = current.step();
      if (anchor != null) {
        load = null;
        feed = new CutFeed(timeline, anchor, cluster(), Math.min(heapShare, WAITING_BYTES_MAX));
      }
    } catch (IOException failed) {
      if (!ArchiveException.isUnusable(failed)) {
        throw failed;
      } else if (timeline.isPruned(cluster().base().name())) {
        unload();
      } else if (fallbacks.isEmpty()) {
        throw failed;
      } else {
        progress.accept("falling back to an older base: " + ErrorText.of(failed));
        beginLoad();
      }
    }
    return true;
  }

  private boolean follow(CutFeed log, BatchSink sink) throws IOException {
    CutFeed.Step step;
    try {
      step = log.step(!isReady || isRarePoll(), log.sequence() != reloadedAfter);
      if (step == CutFeed.Step.HOLE && idlePolls >= PATIENCE_POLLS) {
        throw log.missing();
      }
    } catch (IOException failed) {
      isSent &= cluster().cut() != null;
      if (ArchiveException.isDamage(failed)) {
        return recover(log.sequence() + 2, failed, sink);
      }
      throw failed;
    }
    isSent &= step != CutFeed.Step.CUT && cluster().cut() != null;
    return switch (step) {
      case READ -> true;
      case CUT -> {
        if (isReady) {
          send(sink);
        } else {
          progress.accept(
              "replaying the log: " + Times.shown(Objects.requireNonNull(cluster().cut()).time()));
        }
        yield true;
      }
      case END -> onEnd(sink);
      case HOLE -> false;
      case GAP -> awaitBase(log::precedes, sink);
      case RELOAD -> {
        reloadedAfter = log.sequence();
        if (isReady) {
          sink.reset("the log does not continue the replayed state");
        }
        unload();
        yield true;
      }
    };
  }

  /** Continues from a base after a damaged object, or fails if there is none. */
  private boolean recover(long from, IOException damage, BatchSink sink) throws IOException {
    try {
      if (reload(
          base -> base.name().sequence() >= from,
          ErrorText.of(damage).replaceFirst("; .*", ""),
          sink)) {
        return true;
      }
    } catch (StoreException outage) {
      if (outage.kind() != StoreException.Kind.MISSING) {
        // The feed may have passed the damaged object, so the next call must not use it.
        if (isReady) {
          sink.reset("the log cannot be read");
        }
        unload();
      }
      throw outage;
    }
    throw damage;
  }

  private boolean onEnd(BatchSink sink) throws IOException {
    if (!isSent && send(sink)) {
      return true;
    }
    if (isRarePoll()) {
      cluster().tidy(false);
    }
    if (timelines == null || idlePolls % PATIENCE_POLLS == PATIENCE_POLLS - 1) {
      noteTimelines();
    }
    return false;
  }

  /** A new timeline may belong to another cluster, or to an empty one, so it is only reported. */
  private void noteTimelines() throws IOException {
    Set<String> known = timelines == null ? new HashSet<>() : timelines;
    for (Timeline other : Timeline.all(timeline.store(), timeline.sealer())) {
      if (known.add(other.id()) && timelines != null) {
        progress.accept(
            "the archive has the new timeline %s, and the mirror still follows %s; to follow the new one, restart the mirror with --timeline %s"
                .formatted(other.id(), timeline.id(), other.id()));
      }
    }
    timelines = known;
  }

  /** Sends the batch of the current cut. Returns false if the cut is skipped. */
  private boolean send(BatchSink sink) throws IOException {
    ReplayedCluster state = cluster();
    Cut cut = state.cut();
    if (cut == null || isBeforeSent(cut) || !state.plan()) {
      return false;
    }
    if (state.needsFinish()) {
      if (idlePolls < PATIENCE_POLLS) {
        return false;
      }
      state.finish();
    }
    String loss =
        state.read(() -> {
          check.beforeCut(cut.time(), state.keys(), state.batch().mayHaveFlush());
          if (!isReady) {
            new CutExport(state, features).checkTypes();
          }
          return Objects.requireNonNullElse(
              new BatchWriter(state, features, sink, progress).write(), "");
        });
    state.batch().clear();
    if (loss.isEmpty()) {
      sink.commit();
    } else if (isReady) {
      sink.reset(loss);
    }
    sent = cut;
    isReady = true;
    isSent = true;
    return true;
  }

  /** Whether a cut lacks entries that the followers have, as it can after a reload. */
  private boolean isBeforeSent(Cut cut) {
    Map<Integer, Long> indexes = sent.indexes();
    return cut.marks().stream()
        .anyMatch(mark -> mark.index() < indexes.getOrDefault(mark.group(), 0L));
  }

  private ReplayedCluster cluster() {
    return Objects.requireNonNull(cluster);
  }

  @Override
  public boolean isAtCut() {
    return isReady && isSent;
  }

  private <T> T export(Function<CutExport, T> work) throws IOException {
    if (!isAtCut()) {
      throw new IllegalStateException("the mirror is not at a cut");
    }
    return cluster().read(() -> work.apply(new CutExport(cluster(), features)));
  }

  @Override
  public long dump(RdbWriter to) throws IOException {
    to.about(Origin.FIELD, origin().text());
    return export(keys -> {
      dumped.add(keys.searchDefinitions());
      return keys.dump(to);
    });
  }

  @Override
  public long scan(long cursor, int count, RdbWriter to) throws IOException {
    return export(keys -> keys.scan(cursor, count, to));
  }

  @Override
  public void dumpKeys(int database, List<byte[]> keys, RdbWriter to) throws IOException {
    export(all -> all.dumpNames(named(database, keys), to));
  }

  @Override
  public void dumpFunctions(RdbWriter to) throws IOException {
    export(all -> all.dumpNames(List.of(CatalogKey.name()), to));
  }

  @Override
  public List<Boolean> hasKeys(int database, List<byte[]> keys) throws IOException {
    return export(all -> named(database, keys).stream().map(all::has).toList());
  }

  private static List<byte[]> named(int database, List<byte[]> keys) {
    return keys.stream().map(key -> Database.named(database, key)).toList();
  }

  @Override
  public List<List<byte[]>> definitions() {
    try {
      return export(keys -> keys.definitions(dumped));
    } catch (IOException impossible) { // Definitions involve no I/O and no check of types.
      throw new UncheckedIOException(impossible);
    }
  }

  /** The cut of the last batch. */
  public Cut cut() {
    return sent;
  }

  /** The replicas by group, for checks. It is empty unless they are exactly at {@link #cut}. */
  public Map<Integer, OfflineReplica> replicas() {
    Map<Integer, OfflineReplica> replicas = new TreeMap<>();
    if (isAtCut() && !cluster().isFinished()) {
      cluster().groups().forEach((id, group) -> replicas.put(id, group.replica()));
    }
    return replicas;
  }

  @Override
  public Status status() {
    return new Status(
        isReady,
        sent.time(),
        origin(),
        cluster == null ? 0 : cluster.keys(),
        cluster == null ? 0 : cluster.residentBytes(),
        features.skippedKeys(),
        features.isTargetSpecific());
  }

  private Origin origin() {
    return isReady
        ? new Origin(cluster().id(), timeline.id(), sent.time(), cluster().dataBytes())
        : Origin.UNKNOWN;
  }

  private void unload() {
    isReady = false;
    isSent = false;
    if (load != null) {
      load.close();
      load = null;
    }
    if (feed != null) {
      feed.close();
      feed = null;
    }
    if (cluster != null) {
      cluster.close();
      cluster = null;
    }
  }

  @Override
  public void close() {
    unload();
    try {
      if (disk != null) {
        disk.close();
      }
    } catch (IOException failed) {
      progress.accept("the directory for downloads was not released: " + ErrorText.of(failed));
    }
  }
}
