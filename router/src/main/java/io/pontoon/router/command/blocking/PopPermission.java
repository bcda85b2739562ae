package io.pontoon.router.command.blocking;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.StoredPop;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.RouterLoop;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Tracks who may pop for a {@link BlockedCommand} over several groups: the router, a lane that has
 * the command's token, or the one group at which the router has claimed an element.
 *
 * <p>While a group may pop, the router must neither pop nor reply nil. Events that could lead to
 * either are deferred until the lane has returned the token, or the groups have confirmed that
 * their {@linkplain StoredPop stored pops} are revoked.
 */
@NullMarked
final class PopPermission {
  /** Every part carries a copy of the command, so larger commands are not stored. */
  private static final int COMMAND_BYTES_MAX = 2 << 10;

  private static final long RETRY_NANOS = 50_000_000;

  private final BlockingCommands blocking;
  private final BlockedCommand owner;
  private final Request request;
  private final RouterLoop loop;

  /** The parts whose groups may pop, or may have popped. */
  private final Set<BlockedPart> permitted = new LinkedHashSet<>();

  /** The latest deferred event of each part, and under {@link #owner} the end of the wait. */
  private final LinkedHashMap<Object, Runnable> deferred = new LinkedHashMap<>();

  private boolean hasOffered;

  /** Whether the parts in {@link #permitted} have a token, as opposed to a claim. */
  private boolean isWithLane;

  /** Counts the times that the permission has returned, so that old timers do nothing. */
  private int returns;

  PopPermission(BlockingCommands blocking, BlockedCommand owner, Request request) {
    this.blocking = blocking;
    this.owner = owner;
    this.request = request;
    this.loop = request.client().loop();
  }

  /**
   * Adds stored pops to a command's first parts before they are sent, and a token if one lane leads
   * their groups. Where rounds are short, the round that this saves is not worth the work.
   */
  void offer(List<BlockedPart> parts) {
    ClusterClient cluster = loop.clusterClient();
    boolean isFirst = !hasOffered;
    hasOffered = true;
    if (!isFirst
        || cluster.table().map().effectiveVersion() < ClusterVersion.STORED_POPS
        || parts.stream().noneMatch(this::isSlow)
        || CommandCodec.sizeBound(request.args()) > COMMAND_BYTES_MAX) {
      return;
    }
    long lane = laneOf(parts.getFirst());
    isWithLane = lane != 0 && parts.stream().allMatch(part -> laneOf(part) == lane);
    long token = isWithLane ? blocking.newToken() : 0;
    for (BlockedPart part : parts) {
      part.store(new StoredPop(token, parts.size(), popOf(part)));
      if (isWithLane) {
        permit(part);
      }
    }
  }

  private int groupOf(BlockedPart part) {
    return loop.clusterClient().table().groupOf(Await.keys(part.request().args()).getFirst());
  }

  /** A number for the lane that leads a part's group; 0 if it is unknown. */
  private long laneOf(BlockedPart part) {
    int group = groupOf(part);
    GroupLink link = loop.clusterClient().link(group);
    return link == null ? 0 : loop.clusterClient().nodes().laneOf(link.leader(), group);
  }

  private boolean isSlow(BlockedPart part) {
    GroupLink link = loop.clusterClient().link(groupOf(part));
    return link != null && link.writeRound().isSlow();
  }

  /** Encodes the client's command with one of the part's keys in the place of all other keys. */
  private byte[] popOf(BlockedPart part) {
    CommandSpec spec = request.spec();
    Args command = request.args();
    List<byte[]> own = Await.keys(part.request().args());
    List<byte[]> words =
        new ArrayList<>(IntStream.range(0, command.count()).mapToObj(command::bytes).toList());
    KeyCursor keys = new KeyCursor();
    for (keys.reset(spec, command); keys.next(); ) {
      byte[] key = words.get(keys.index());
      if (own.stream().noneMatch(each -> Arrays.equals(each, key))) {
        words.set(keys.index(), own.getFirst());
      }
    }
    Args pop = Args.of(words);
    byte[] encoded = new byte[CommandCodec.sizeBound(pop)];
    int flags = request.client().state().resp3 ? CommandCodec.RESP3 : 0;
    return Arrays.copyOf(encoded, CommandCodec.write(encoded, 0, spec.id(), flags, pop));
  }

  private void permit(BlockedPart part) {
    permitted.add(part);
    PopForm form = PopForm.of(request.spec(), request.args(), request.session().database());
    part.mayPop(blocking.putBacks().track(form));
  }

  /** Whether a group may pop, or may have popped. */
  boolean isAway() {
    return !permitted.isEmpty();
  }

  /**
   * Lets a part's group pop if a push that it is replicating makes it the part's turn. The
   * revocation follows at once, and its reply says whether the group has popped.
   */
  void claim(BlockedPart part, GroupWait wait, byte[] key) {
    permit(part);
    Args claim = Args.of(List.of(idOf(wait), key));
    blocking.late().write(wait.group(), blocking.claimPop, claim, ReplySink.IGNORED);
    new Revocation(part).send();
  }

  private static byte[] idOf(GroupWait wait) {
    return ByteBuffer.allocate(Long.BYTES).putLong(wait.id()).array();
  }

  /** Runs a part's event once the router has the permission again. */
  void defer(BlockedPart part, Runnable event) {
    if (isWithLane) {
      recall();
    }
    deferred.put(part, event);
  }

  /** Ends the client's wait once the router has the permission again. */
  void deferEnd(Runnable end) {
    if (isWithLane) {
      recall();
    } else if (!deferred.containsKey(owner)) {
      failAtDeadline();
    }
    deferred.putIfAbsent(owner, end);
  }

  private void recall() {
    if (deferred.isEmpty()) {
      permitted.forEach(part -> new Revocation(part).send());
      failAtDeadline();
    }
  }

  /** A silent group may have popped, so the client can get neither nil nor another element. */
  private void failAtDeadline() {
    int before = returns;
    loop.later(
        loop.clusterClient().deadline(),
        () -> {
          if (returns == before && isAway()) {
            int group = groupOf(permitted.iterator().next());
            owner.fail(blocking.late().cancelledError(group, request.client().state().resp3));
          }
        });
  }

  /** Called when it is certain that no lane has used the token, or ever will. */
  void onTokenVoid() {
    if (isWithLane) {
      List.copyOf(permitted).forEach(this::onUnused);
    }
  }

  /** Called when it is certain that a part's group has not popped, and never will. */
  void onUnused(BlockedPart part) {
    if (!permitted.remove(part)) {
      return;
    }
    part.mayPop(null);
    if (permitted.isEmpty()) {
      isWithLane = false;
      returns++;
      while (!deferred.isEmpty()) {
        deferred.pollFirstEntry().getValue().run();
      }
    }
  }

  /** Called when a part has popped, so that the others have nothing to put back. */
  void onPopped(BlockedPart popped) {
    permitted.remove(popped);
    permitted.forEach(part -> part.mayPop(null));
    close();
  }

  /** Called when the command is over. Its parts put back whatever their groups still pop. */
  void close() {
    permitted.clear();
    deferred.clear();
    isWithLane = false;
  }

  /** Revokes a part's stored pop, and retries for as long as the answer matters. */
  private final class Revocation implements ReplySink {
    private final BlockedPart part;

    Revocation(BlockedPart part) {
      this.part = part;
    }

    void send() {
      if (!permitted.contains(part)) {
        return;
      }
      GroupWait wait = part.currentWait();
      boolean isSent =
          wait != null
              && wait.isBlocked()
              && blocking
                  .late()
                  .write(wait.group(), blocking.revokePop, Args.of(List.of(idOf(wait))), this);
      if (!isSent) {
        onMoved();
      }
    }

    /** After the reply 1, the part gets its late reply. */
    @Override
    public void onReply(byte[] from, int offset, int length) {
      if (from[offset] != ':') {
        onMoved();
      } else if (from[offset + 1] == '0') {
        onUnused(part);
      }
    }

    @Override
    public void onError(Failure failure) {
      onMoved();
    }

    @Override
    public void onMoved() {
      loop.later(RETRY_NANOS, this::send);
    }

    @Override
    public boolean isForClient() {
      return false;
    }
  }
}
