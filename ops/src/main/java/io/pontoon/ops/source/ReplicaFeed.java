package io.pontoon.ops.source;

import io.pontoon.common.env.ErrorText;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.ServerException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Receives the replication stream of one server on a thread of its own. After a broken connection
 * it resumes at the last received offset; if the source cannot continue from there, a new {@link
 * Sync} replaces the old one.
 */
@NullMarked
public final class ReplicaFeed implements AutoCloseable {
  private static final int RETRY_MILLIS = 200;

  /**
   * The interval between acknowledgements to the source. After a diskless snapshot, the source
   * sends no writes until it gets an acknowledgement. The source may miss the first
   * acknowledgement, so they are repeated.
   */
  private static final int ACKNOWLEDGE_MILLIS = 200;

  private static final String NO_HISTORY = "?";

  private final Path directory;
  private final long patienceMillis;
  private final boolean isMirror;
  private final LongSupplier applied;
  private final AtomicReference<@Nullable Sync> untaken = new AtomicReference<>();

  private final Timer uptime = new Timer();
  private volatile Endpoint from;
  private volatile @Nullable ReplicaLink link;
  private volatile @Nullable Sync sync;
  private volatile @Nullable SpoolFile download;
  private volatile String id = NO_HISTORY;
  private volatile boolean isStreaming;
  private volatile boolean isClosed;
  private volatile @Nullable String trouble;
  private volatile @Nullable String refusal;
  private volatile @Nullable Throwable failure;
  private boolean wasAccepted;

  /**
   * @param patienceMillis how long the source may stay unreachable
   * @param isMirror whether the source is {@code pontoon mirror}, which may be absent or loading
   *     for any time, and whose batches are passed on only when they are whole
   * @param applied the offset that is acknowledged to the source
   */
  public ReplicaFeed(
      Endpoint from, Path directory, long patienceMillis, boolean isMirror, LongSupplier applied) {
    this.from = from;
    this.directory = directory;
    this.patienceMillis = patienceMillis;
    this.isMirror = isMirror;
    this.applied = applied;
  }

  public void start() {
    Thread.ofPlatform()
        .name("receive " + from.place())
        .daemon()
        .uncaughtExceptionHandler((thread, e) -> failure = e)
        .start(this::run);
  }

  private void run() {
    Timer down = new Timer();
    while (!isClosed) {
      try (ReplicaLink opened = new ReplicaLink(from)) {
        link = opened;
        if (!isClosed) {
          receive(opened);
        }
      } catch (IOException | ServerException e) {
        if (e instanceof ReplicaLink.RefusedException && !wasAccepted) {
          refusal = e.getMessage();
          return;
        }
        if (trouble == null || (isMirror && !isRefusal(e))) {
          down.reset();
        }
        trouble = ErrorText.of(e);
        if (down.millis() > patienceMillis) {
          throw new SourceException(
              "no replication link to %s for %d s: %s; check the source%s"
                  .formatted(
                      from.place(),
                      patienceMillis / 1000,
                      trouble,
                      wasAccepted || isMirror ? ", or raise --retry-seconds" : ", or use --scan"),
              e);
        }
      } finally {
        isStreaming = false;
      }
      Timer.pause(RETRY_MILLIS);
    }
  }

  private static boolean isRefusal(Exception e) {
    return e instanceof ReplicaLink.RefusedException
        || (e instanceof ServerException failed && !failed.error().isEmpty());
  }

  private void receive(ReplicaLink source) throws IOException {
    Sync current = sync;
    boolean resumes = current != null && !current.isSuperseded();
    ReplicaLink.Start start =
        source.start(resumes ? id : NO_HISTORY, current == null ? 0 : current.received());
    wasAccepted = true;
    if (current != null && start.offset() >= 0) {
      requireSameHistory(start.id());
    }
    if (current == null || start.offset() >= 0) {
      current = download(source, start.offset());
    }
    id = start.id();
    trouble = null;
    uptime.reset();
    isStreaming = true;
    Thread.ofVirtual().name("acknowledge").start(() -> acknowledge(source));
    byte[] buffer = new byte[64 << 10];
    while (!isClosed && !current.isSuperseded()) {
      current.append(buffer, source.read(buffer, 0, buffer.length));
    }
  }

  /**
   * Fails if the source has a new replication history, as after a restart. The import would
   * otherwise replace Pontoon's keys with a new snapshot, although Pontoon may have the only
   * remaining copy of the old data. A mirror is exempt: it gets its data from an archive, and its
   * new history continues the old one.
   */
  private void requireSameHistory(String newId) {
    try (SourceServer server = new SourceServer(from)) {
      if (!newId.equals(id)
          && !(isMirror && server.isMirror())
          && !id.equals(server.info("replication").get("master_replid2"))) {
        throw new SourceException(
            from.place()
                + " has come back empty or with other data, as after a restart. Pontoon keeps its"
                + " keys; to replace them with the source's, import again with --flush");
      }
    }
  }

  private Sync download(ReplicaLink source, long offset) throws IOException {
    supersede();
    SpoolFile snapshot = new SpoolFile(directory);
    download = snapshot;
    try {
      source.download(snapshot);
    } catch (IOException | RuntimeException e) {
      snapshot.close();
      throw e;
    } finally {
      download = null;
    }
    Sync next = new Sync(directory, snapshot, offset, isMirror);
    sync = next;
    untaken.set(next);
    if (isClosed) {
      supersede();
    }
    return next;
  }

  private void supersede() {
    Sync old = sync;
    if (old != null) {
      old.supersede();
    }
    Sync unread = untaken.getAndSet(null);
    if (unread != null) {
      unread.close();
    }
  }

  private void acknowledge(ReplicaLink source) {
    try {
      while (!isClosed) {
        // Redis's FAILOVER promotes the first replica that has acknowledged everything. Acknowledge
        // one byte less than was applied, so that FAILOVER never chooses the importer.
        source.acknowledge(Math.max(0, applied.getAsLong() - 1));
        Timer.pause(ACKNOWLEDGE_MILLIS);
      }
    } catch (ServerException e) {
      source.close(); // the receiving thread reconnects
    }
  }

  /**
   * Returns the newest {@link Sync}, which the caller must close; null if none has begun since the
   * last call.
   */
  public @Nullable Sync take() {
    return untaken.getAndSet(null);
  }

  /** Closes the connection to the source. The feed then reconnects and resumes. */
  public void reconnect() {
    isStreaming = false;
    ReplicaLink open = link;
    if (open != null) {
      open.close();
    }
  }

  /** Resumes at another server, after a failover. */
  public void moveTo(Endpoint server) {
    from = server;
    reconnect();
  }

  public Endpoint server() {
    return from;
  }

  /** The replication id of the history that is being received. */
  public String id() {
    return id;
  }

  /** How long, in ms, the connection has been streaming writes; -1 if it is not streaming. */
  public long streamingMillis() {
    return isStreaming ? uptime.millis() : -1;
  }

  /** Bytes of a snapshot that is arriving; 0 if none is. */
  public long downloaded() {
    SpoolFile file = download;
    return file == null ? 0 : file.length();
  }

  /** Why the link is down. Returns null if it is up or a new snapshot is arriving. */
  public @Nullable String trouble() {
    return download == null ? trouble : null;
  }

  /**
   * The source's reason for refusing replication. Returns null if it has ever allowed it, or has
   * not answered yet.
   */
  public @Nullable String refusal() {
    return refusal;
  }

  /** The failure that ended the feed, or null. */
  public @Nullable Throwable failure() {
    return failure;
  }

  @Override
  public void close() {
    isClosed = true;
    reconnect();
    supersede();
  }
}
