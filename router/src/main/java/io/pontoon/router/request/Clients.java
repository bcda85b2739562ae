package io.pontoon.router.request;

import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.router.health.HealthMonitor;
import io.pontoon.router.limit.Holdings;
import io.pontoon.router.locality.RuleSuggestions;
import io.pontoon.router.message.MessageMeters;
import io.pontoon.router.request.state.ClientState;
import io.pontoon.router.script.RunningScripts;
import io.pontoon.router.search.Cursors;
import io.pontoon.router.search.IndexUses;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

/** The clients of all loops: their number, ids, unread replies and descriptions. Any thread. */
public final class Clients {
  private final AtomicReference<ClusterSettings> settings =
      new AtomicReference<>(ClusterSettings.DEFAULTS);
  private final Monitors monitors = new Monitors();
  private final BlockedMoves blockedMoves = new BlockedMoves();
  private final AtomicLong ids = new AtomicLong();
  private final AtomicInteger count = new AtomicInteger();
  private final AtomicLong unsentBytes = new AtomicLong();
  private final List<RouterLoop> loops;
  private final BackupMeters backupMeters;
  private final MessageMeters messageMeters;
  private final RunningScripts scripts;
  private final Cursors cursors = new Cursors(Runtime.getRuntime().maxMemory() / 16);
  private final IndexUses indexUses = new IndexUses();
  private final Holdings holdings = new Holdings();
  private volatile int max;
  private volatile int silenceMax;
  private volatile Runnable whenEmpty = () -> {};
  private volatile BackupFiles backupFiles;
  private volatile HealthMonitor health;
  private volatile String refusal;

  public Clients(
      int max,
      long heapBytes,
      List<RouterLoop> loops,
      BackupMeters backupMeters,
      MessageMeters messageMeters) {
    this.scripts = new RunningScripts(heapBytes);
    this.messageMeters = messageMeters;
    this.max = max;
    this.loops = loops;
    this.backupMeters = backupMeters;
  }

  /** Those of all loops. */
  public List<RuleSuggestions> ruleSuggestions() {
    return loops.stream().map(RouterLoop::ruleSuggestions).toList();
  }

  public HealthMonitor health() {
    return health;
  }

  /** Called once, before the first client. */
  public void health(HealthMonitor monitor) {
    health = monitor;
  }

  /** The error for commands that need the cluster; null while the router may serve it. */
  public String refusal() {
    return refusal;
  }

  public void refuse(String error) {
    refusal = error;
  }

  public BlockedMoves blockedMoves() {
    return blockedMoves;
  }

  /** Counts one more, unless there are as many as there may be. */
  public boolean enter() {
    int limit = max;
    return count.getAndUpdate(now -> now < limit ? now + 1 : now) < limit;
  }

  public MessageMeters messageMeters() {
    return messageMeters;
  }

  Holdings holdings() {
    return holdings;
  }

  public IndexUses indexUses() {
    return indexUses;
  }

  public Cursors cursors() {
    return cursors;
  }

  public RunningScripts scripts() {
    return scripts;
  }

  public BackupMeters backupMeters() {
    return backupMeters;
  }

  /** Who saves backups for clients; null for nobody. */
  public BackupFiles backupFiles() {
    return backupFiles;
  }

  public void backupFiles(BackupFiles files) {
    backupFiles = files;
  }

  void left() {
    if (count.decrementAndGet() == 0) {
      whenEmpty.run();
    }
  }

  /** Runs {@code task} as soon as there is no client. */
  public void whenEmpty(Runnable task) {
    whenEmpty = task;
    if (count.get() == 0) {
      task.run();
    }
  }

  public int loopCount() {
    return loops.size();
  }

  int indexOf(RouterLoop loop) {
    return loops.indexOf(loop);
  }

  public int count() {
    return count.get();
  }

  /** Bytes of replies that clients have left unread, as far as their loops have told. */
  public long unsentBytes() {
    return unsentBytes.get();
  }

  public void unsentChanged(long by) {
    unsentBytes.addAndGet(by);
  }

  /**
   * Has ids begin at a number below 2^30 that the router's own id gives: an id that a client has
   * from another router, as for {@code REDIRECT}, should name nobody here.
   */
  public void numberFor(long router) {
    ids.set(router >>> 34);
  }

  long nextId() {
    return ids.incrementAndGet();
  }

  public int max() {
    return max;
  }

  public void max(int max) {
    this.max = max;
  }

  /** Seconds of silence after which a client is disconnected; 0: never. */
  public int silenceMax() {
    return silenceMax;
  }

  public void silenceMax(int seconds) {
    silenceMax = seconds;
  }

  /** Calls {@code then} on the loop {@code caller} with the lines of CLIENT LIST, ordered by id. */
  public void lines(RouterLoop caller, Predicate<ClientState> wanted, Consumer<String> then) {
    Map<Long, String> lines = new ConcurrentSkipListMap<>();
    onEachLoop(
        caller,
        loop -> loop.describeClients(wanted, lines),
        () -> then.accept(String.join("\n", lines.values())));
  }

  /**
   * Closes connections, that of {@code caller} behind its reply, and tells {@code then} how many.
   */
  public void kill(ClientContext caller, Predicate<ClientState> wanted, IntConsumer then) {
    AtomicInteger killed = new AtomicInteger();
    onEachLoop(
        caller.loop(),
        each -> killed.addAndGet(each.kill(wanted, caller)),
        () -> then.accept(killed.get()));
  }

  /** Holds back all commands of this router's clients for a time, or only their writes. */
  public void pause(RouterLoop caller, long millis, boolean all, Runnable then) {
    onEachLoop(caller, each -> each.pause().begin(millis, all), then);
  }

  /** Ends a pause before its time. */
  public void unpause(RouterLoop caller, Runnable then) {
    onEachLoop(caller, each -> each.pause().end(), then);
  }

  /** Has each loop do something on its own thread; then {@code caller} goes on. */
  public void onEachLoop(RouterLoop caller, Consumer<RouterLoop> task, Runnable then) {
    AtomicInteger missing = new AtomicInteger(loops.size());
    for (RouterLoop loop : loops) {
      loop.scheduler()
          .execute(() -> {
            task.accept(loop);
            if (missing.decrementAndGet() == 0) {
              caller.scheduler().execute(then);
            }
          });
    }
  }

  public Monitors monitors() {
    return monitors;
  }

  /**
   * Ends the wait of a client for a key, and tells {@code then} on the loop {@code caller} whether
   * it waited.
   */
  public void endWait(RouterLoop caller, long client, String error, Consumer<Boolean> then) {
    AtomicInteger ended = new AtomicInteger();
    onEachLoop(
        caller,
        loop -> ended.addAndGet(loop.endWait(client, error) ? 1 : 0),
        () -> then.accept(ended.get() > 0));
  }

  /**
   * Tells {@code then}, on the loop {@code caller}, the client with this id; null when there is
   * none.
   */
  public void find(RouterLoop caller, long client, Consumer<ClientContext> then) {
    AtomicReference<ClientContext> found = new AtomicReference<>();
    onEachLoop(
        caller, loop -> loop.find(client).ifPresent(found::set), () -> then.accept(found.get()));
  }

  public ClusterSettings settings() {
    return settings.get();
  }

  /** A loop has a new map; another loop may have had a newer one. */
  void configure(ClusterSettings found) {
    settings.updateAndGet(known -> found.revision() > known.revision() ? found : known);
  }
}
