package io.pontoon.ops.mirror.serve;

import io.pontoon.ops.mirror.MirrorState;
import io.pontoon.ops.mirror.serve.SyncOptions.Content;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds or orders a dump for each follower that needs one, and deletes dumps that nobody reads.
 * Owned by the event loop, except for {@link #write}.
 */
@NullMarked
final class FullSyncs {
  /** While this many dumps are being sent, no further one is written. */
  static final int DUMPS_MAX = 3;

  /** A dump file, its place in the stream, and the number of batches before it. */
  private record Dump(Slice file, Content content, String history, long offset, long batches) {}

  private final Followers followers;
  private final MirrorStatus status;
  private final ReplayThread replay;
  private final DumpWriter writer;
  private final List<Dump> dumps = new ArrayList<>();
  private boolean isOrdered;

  FullSyncs(Followers followers, MirrorStatus status, ReplayThread replay, DumpWriter writer) {
    this.followers = followers;
    this.status = status;
    this.replay = replay;
    this.writer = writer;
  }

  void add(Feed feed) {
    if (feed.options().content == Content.NOTHING) {
      feed.load(writer.empty(), followers.backlog().end());
    } else {
      update();
    }
  }

  void update() {
    for (Feed feed : waiting()) {
      dumps.reversed().stream()
          .filter(dump -> suits(dump, feed.options()))
          .findFirst()
          .ifPresent(dump -> feed.load(dump.file, dump.offset));
    }
    for (Dump dump : List.copyOf(dumps)) {
      if (followers.all().stream().noneMatch(feed -> dump.file.equals(feed.dump()))) {
        dumps.remove(dump);
        writer.delete(dump.file);
      }
    }
    if (!isOrdered && dumps.size() < DUMPS_MAX && !waiting().isEmpty()) {
      isOrdered = true;
      var _ =
          replay
              .atCut(this::write)
              .whenCompleteAsync((_, failure) -> written(failure), followers.loop());
    }
  }

  /**
   * A follower can start from an older dump while the backlog has the batches after it. A client
   * that wants only the dump must get the current data.
   */
  private boolean suits(Dump dump, SyncOptions wanted) {
    return dump.content == wanted.content
        && followers.backlog().holds(dump.history, dump.offset)
        && (!wanted.wantsOnlyDump || dump.batches == status.batches.getCount());
  }

  /** Runs on the replay thread. Returns whether anybody still wanted a dump. */
  private boolean write(MirrorState state) throws IOException {
    if (followers.onLoop(this::waiting).isEmpty()) {
      return false;
    }
    Slice whole = writer.whole(state);
    replay.publishStatus();
    try {
      if (followers.onLoop(this::areFunctionsWanted)) {
        Slice functions = writer.functionsOf(whole);
        followers.onLoop(() -> offer(functions, Content.FUNCTIONS));
      }
    } finally {
      followers.onLoop(() -> offer(whole, Content.ALL));
    }
    return true;
  }

  private boolean areFunctionsWanted() {
    return waiting().stream().anyMatch(feed -> feed.options().content == Content.FUNCTIONS);
  }

  private Dump offer(Slice file, Content content) {
    Backlog backlog = followers.backlog();
    Dump dump = new Dump(file, content, backlog.id(), backlog.end(), status.batches.getCount());
    dumps.add(dump);
    followers.dropThoseAtRisk();
    update();
    return dump;
  }

  private void written(@Nullable Throwable failure) {
    isOrdered = false;
    if (failure != null) {
      status.dumpErrors.inc();
      refuseWaiting("NOMASTERLINK the mirror cannot write a dump: " + Connection.describe(failure));
    }
    update();
  }

  void refuseWaiting(String error) {
    waiting().forEach(feed -> feed.refuse(error));
  }

  private List<Feed> waiting() {
    return followers.all().stream().filter(feed -> feed.state() == Feed.State.WAIT_BGSAVE).toList();
  }
}
