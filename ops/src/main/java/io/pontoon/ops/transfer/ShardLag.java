package io.pontoon.ops.transfer;

import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.source.ReplicaFeed;
import io.pontoon.ops.source.SourceServer;
import io.pontoon.ops.source.Timer;
import io.pontoon.ops.transfer.key.TransferReport;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Measures how far one {@link ShardFollower} is behind its source. Not thread-safe. */
@NullMarked
final class ShardLag implements AutoCloseable {
  /**
   * The replication connection is reopened if nothing arrives for this long although the source has
   * more writes.
   */
  private static final int STALLED_MILLIS = 5_000;

  /**
   * If the source does not allow INFO, the import counts as caught up after this long without a
   * write of data.
   */
  private static final int QUIET_MILLIS = 2_000;

  private static final int QUIET_BYTES = 32 << 10;

  private final ShardFollower follower;
  private SourceServer server;
  private final Timer measured = new Timer();
  private final Timer unchanged = new Timer();
  private long receivedThen = -1;
  private long dataWritesThen;
  private @Nullable StreamReplay replay;
  private long mark;
  private boolean hasOffsets = true;

  /** A position that {@link #sampled} has yet to reach. It stays while the mark moves on. */
  private SourceServer.@Nullable Position sample;

  private @Nullable StreamReplay sampled;
  private long cutTime;

  ShardLag(ShardFollower follower) {
    this.follower = follower;
    this.server = new SourceServer(follower.feed().server());
  }

  /** Records the source's current offset. Returns null, or why the offset is unknown. */
  @Nullable String mark() {
    ReplicaFeed feed = follower.feed();
    StreamReplay current = follower.replay();
    replay = current;
    String trouble = feed.trouble();
    if (trouble != null || (current != null && feed.streamingMillis() < 0)) {
      return "the link to "
          + follower.place()
          + " is down"
          + (trouble == null ? "" : ": " + trouble);
    } else if (current == null) {
      long bytes = feed.downloaded();
      return bytes == 0 ? "" : TransferReport.shown(bytes) + " bytes of a snapshot received";
    }
    if (!server.endpoint().equals(feed.server())) {
      server.close();
      server = new SourceServer(feed.server());
    }
    measured.reset();
    try {
      SourceServer.Position position = server.position();
      hasOffsets = position != null;
      return position == null ? markWhenQuiet(current) : mark(current, position);
    } catch (ServerException e) {
      return e.getMessage();
    }
  }

  private @Nullable String mark(StreamReplay current, SourceServer.Position position) {
    long received = current.sync().received();
    boolean isSameHistory = position.id().equals(follower.feed().id());
    if (received != receivedThen || (isSameHistory && received >= position.offset())) {
      receivedThen = received;
      unchanged.reset();
    } else if (unchanged.millis() > STALLED_MILLIS) {
      unchanged.reset();
      follower.feed().reconnect();
    }
    mark = position.offset();
    if (isSameHistory && !current.sync().isSuperseded() && (sample == null || sampled != current)) {
      sample = position;
      sampled = current;
    }
    if (position.hasLostMaster()) {
      return follower.place() + " is a replica that has lost its master";
    }
    return isSameHistory ? null : follower.place() + " is busy, or has a new replication id";
  }

  private @Nullable String markWhenQuiet(StreamReplay current) {
    mark = current.sync().received();
    if (current.dataWrites() != dataWritesThen || Math.abs(mark - receivedThen) > QUIET_BYTES) {
      dataWritesThen = current.dataWrites();
      receivedThen = mark;
      unchanged.reset();
    }
    boolean isQuiet =
        Math.min(unchanged.millis(), follower.feed().streamingMillis()) >= QUIET_MILLIS;
    return isQuiet
        ? null
        : "%s received bytes still to apply; the source does not allow INFO, so the lag is unknown until its writes pause"
            .formatted(TransferReport.shown(Math.max(0, mark - current.applied())));
  }

  /**
   * The bytes of the replication stream up to the last {@link #mark} that are not applied yet; at
   * least 1 if any work is left.
   */
  long behind() {
    StreamReplay marked = replay;
    if (marked == null || marked.sync().isSuperseded()) {
      return 1;
    }
    long bytes = mark - marked.applied();
    if (bytes > 0) {
      return bytes;
    }
    marked.wasLevelAt(measured);
    follower.hasCaughtUp();
    return marked.hasLateTtls() ? 1 : 0;
  }

  /** The time of a mirror's cut that Pontoon is known to have reached; 0 if there is none. */
  long cutTime() {
    if (sample != null && sampled != null && sampled.applied() >= sample.offset()) {
      cutTime = sample.cutTime();
      sample = null;
    }
    return cutTime;
  }

  /** The bytes up to the last {@link #mark} that the replay of that time has not applied. */
  long unapplied() {
    StreamReplay marked = replay;
    return marked == null ? mark : Math.max(0, mark - marked.applied());
  }

  /**
   * Reconnects if the source does not report its replication offset. Without the offset, an idle
   * source looks like a stalled connection, and only a new connection tells the two apart.
   */
  void distrustSilence() {
    if (!hasOffsets) {
      follower.feed().reconnect();
      unchanged.reset();
    }
  }

  @Override
  public void close() {
    server.close();
  }
}
