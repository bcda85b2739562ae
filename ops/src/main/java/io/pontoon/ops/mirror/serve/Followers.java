package io.pontoon.ops.mirror.serve;

import io.netty.channel.EventLoop;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.Future;
import io.pontoon.common.rdb.RdbTarget;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The followers and their backlog. Owned by the event loop, except for {@link #onLoop}. */
@NullMarked
final class Followers {
  static final int COUNT_MAX = 64;

  private final EventLoop loop;
  private final MirrorStatus status;
  private final RdbTarget server;
  private final Backlog backlog = new Backlog();
  private final List<Feed> feeds = new ArrayList<>();
  private final FullSyncs fullSyncs;
  private long endAtLastTick;

  Followers(
      EventLoop loop,
      MirrorStatus status,
      ReplayThread replay,
      DumpWriter dumps,
      RdbTarget server) {
    this.server = server;
    this.loop = loop;
    this.status = status;
    this.fullSyncs = new FullSyncs(this, status, replay, dumps);
  }

  /** Runs an action on the event loop, and waits for its result. */
  <T> T onLoop(Callable<T> action) {
    return loop.submit(action).syncUninterruptibly().getNow();
  }

  EventLoop loop() {
    return loop;
  }

  /**
   * Makes a client a follower. Returns the error reply if that is not possible now. Replicas treat
   * every code except LOADING and NOMASTERLINK as a lack of PSYNC, and then forget their offset.
   *
   * @param history the replication ID of PSYNC; null for SYNC
   * @param offset the bytes of that history that the client has
   */
  @Nullable String add(Connection client, @Nullable String history, long offset) {
    boolean resumes = history != null && backlog.holds(history, offset);
    String diskProblem = status.diskProblem;
    if (feeds.size() >= COUNT_MAX) {
      return "NOMASTERLINK the mirror has " + COUNT_MAX + " followers; start another mirror";
    } else if (isAtRisk(client.options())) {
      return "NOMASTERLINK " + risk();
    } else if (!resumes && diskProblem != null) {
      return "NOMASTERLINK the mirror cannot write a dump: " + diskProblem;
    }
    Feed feed = new Feed(client, backlog, status, history != null);
    feeds.add(feed);
    client.becomeFollower(feed);
    client.channel().closeFuture().addListener(_ -> remove(feed));
    if (resumes) {
      status.partialSyncs.inc();
      client.note(
          "resumes at offset "
              + offset
              + (backlog.isInsideBatch(offset) ? ", inside a batch" : ""));
      feed.resume(offset);
    } else {
      client.note("needs a dump" + whyNotPartial(history, offset));
      fullSyncs.add(feed);
    }
    measure();
    return null;
  }

  /** A replica drops its keys before it loads a dump, and skips commands that it lacks. */
  private boolean isAtRisk(SyncOptions client) {
    // From Valkey 9 on, even an empty dump has a header that other servers refuse.
    boolean hasOwnHeader = server.isValkey() && server.hasFieldExpiry();
    return client.isReplica()
        && client.seemsUnlike(server)
        && (hasOwnHeader || status.state.isTargetSpecific());
  }

  private String risk() {
    return "the mirror writes for %s, and has values or commands that this server may lack; restart it with --for and --modules"
        .formatted(server.equals(RdbTarget.DEFAULT) ? "Pontoon" : server);
  }

  /** Ends the links of replicas that may be unable to load the next dump or batch. */
  void dropThoseAtRisk() {
    for (Feed feed : all()) {
      if (!isAtRisk(feed.options())) {
        continue;
      }
      if (feed.state() == Feed.State.WAIT_BGSAVE) {
        feed.refuse("NOMASTERLINK " + risk());
      } else {
        feed.drop(risk());
      }
    }
  }

  private String whyNotPartial(@Nullable String history, long offset) {
    if (history == null || history.equals("?")) {
      return "";
    }
    status.refusedPartialSyncs.inc();
    if (!history.equals(backlog.id())) {
      return ", because it has another replication ID";
    }
    return ", because its offset %d is outside the backlog, which has %d to %d"
        .formatted(offset, backlog.start(), backlog.end());
  }

  private void remove(Feed feed) {
    feeds.remove(feed);
    // This listener may run inside any call to the channel.
    loop.execute(fullSyncs::update);
    measure();
  }

  /** Makes a batch visible, and returns the files that the backlog no longer needs. */
  List<Path> commit(Path file, long position, long length, long backlogBytesMax) {
    dropThoseAtRisk();
    backlog.add(file, position, length);
    status.batches.inc();
    status.batchBytes.inc(length);
    List<Path> dropped = backlog.trim(backlogBytesMax, backlog.end(), file);
    pump();
    return dropped;
  }

  /** Drops the batches that all connected followers have got, and returns their files. */
  List<Path> dropUnneeded(@Nullable Path open) {
    long needed =
        feeds.stream().filter(Feed::needsStream).mapToLong(Feed::sent).min().orElse(backlog.end());
    List<Path> dropped = backlog.trim(0, needed, open);
    measure();
    return dropped;
  }

  /** Begins a new history, and returns the files of the old one. */
  List<Path> reset() {
    status.resets.inc();
    List<Path> dropped = backlog.reset();
    pump();
    return dropped;
  }

  /** Is called once a second. A stream without new batches gets a PING. */
  void tick() {
    if (backlog.end() == endAtLastTick && feeds.stream().anyMatch(Feed::needsStream)) {
      backlog.ping();
    }
    endAtLastTick = backlog.end();
    all().forEach(Feed::tick);
    pump();
    fullSyncs.update();
  }

  /** Ends each link once it has all batches. The result completes when all links are closed. */
  Future<Void> finish() {
    ChannelGroup links = new DefaultChannelGroup(loop);
    feeds.forEach(feed -> links.add(feed.channel()));
    fullSyncs.refuseWaiting("LOADING the mirror is stopping");
    pump();
    return links.newCloseFuture();
  }

  private void pump() {
    all().forEach(Feed::pump);
    measure();
  }

  private void measure() {
    status.backlogBytes = backlog.fileBytes();
    status.followers = all().size();
    status.followerLagBytes =
        feeds.stream()
            .filter(Feed::needsStream)
            .mapToLong(feed -> backlog.end() - feed.confirmed())
            .max()
            .orElse(0);
  }

  /** A copy of the list of followers, without those whose links are being closed. */
  List<Feed> all() {
    return feeds.stream().filter(feed -> feed.state() != Feed.State.ENDED).toList();
  }

  Backlog backlog() {
    return backlog;
  }
}
