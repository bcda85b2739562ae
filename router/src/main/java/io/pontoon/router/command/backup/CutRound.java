package io.pontoon.router.command.backup;

import io.pontoon.common.env.Clock;
import io.pontoon.common.protocol.archive.ArchiveReply;
import io.pontoon.common.protocol.archive.ArchiveReply.Leader;
import io.pontoon.common.protocol.archive.ArchiveRequest;
import io.pontoon.common.protocol.archive.ArchiveRequest.Kind;
import io.pontoon.common.protocol.archive.Cut;
import io.pontoon.common.protocol.archive.ReplaySettings;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.router.cluster.ArchiveRequests;
import io.pontoon.router.request.RouterLoop;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to find a cut: one log index for each group, all from the same instant. A probe first
 * finds a leader for every group, so that no write is delayed needlessly. Then all leaders are
 * asked to pause their logs, and are released when the last one has answered. The pauses overlap,
 * so the cut contains everything that its writes depend on.
 */
@NullMarked
final class CutRound {
  private static final long PROBE_NANOS = 400_000_000;
  private static final long CONFIRM_NANOS = 1_000_000_000;

  /**
   * How an attempt has ended.
   *
   * @param cut the log ends that the probe found, if the attempt failed
   * @param failure why it failed; empty if it did not
   * @param holdExpired whether a longer hold might have succeeded
   */
  record Result(Cut cut, ReplaySettings settings, String failure, boolean holdExpired) {}

  private final RouterLoop loop;
  private final Clock clock;
  private final ArchiveRequests requests;
  private final ClusterMap map;
  private final int[] groups;
  private final long holdNanos;
  private final Consumer<Result> then;
  private final SortedMap<Integer, Long> ends = new TreeMap<>();
  private final Map<Integer, Leader> held = new TreeMap<>();
  private final Set<Integer> awaited = new TreeSet<>();
  private ReplaySettings settings = ReplaySettings.NONE;
  private long id;
  private long time;

  /** The request whose replies are awaited; null when the attempt is over. */
  private @Nullable Kind step;

  CutRound(RouterLoop loop, Clock clock, long holdNanos, Consumer<Result> then) {
    this.loop = loop;
    this.clock = clock;
    this.requests = loop.clusterClient().admin().archive();
    this.map = loop.clusterClient().table().map();
    this.groups = loop.clusterClient().table().groups();
    this.holdNanos = groups.length > 1 ? holdNanos : 0;
    this.then = then;
  }

  void begin() {
    id = requests.open(this::onReply);
    ask(Kind.PROBE, PROBE_NANOS, "no leader has answered for groups ");
  }

  private void ask(Kind kind, long patience, String timeout) {
    step = kind;
    Arrays.stream(groups).forEach(awaited::add);
    sendAll(kind);
    loop.later(
        patience,
        () -> {
          if (step == kind) {
            fail(timeout + awaited.stream().limit(10).toList());
          }
        });
  }

  private void sendAll(Kind kind) {
    ArchiveRequest request = ArchiveRequest.of(id, kind, holdNanos);
    map.nodes().forEach(node -> requests.send(node.id(), request));
  }

  private void onReply(ArchiveReply reply) {
    if (reply.status() != ArchiveReply.Status.DONE) {
      fail("a leader has changed, or its hold has expired");
    } else if (reply.nextGroup() > map.nextGroup()) {
      fail("a group has been added");
    } else if (reply.kind() == step) {
      settings = step == Kind.PROBE ? reply.settings() : settings;
      reply.leaders().stream()
          .filter(leader -> awaited.contains(leader.group()))
          .forEach(this::take);
      if (awaited.isEmpty()) {
        advance();
      }
    }
  }

  private void take(Leader leader) {
    if (step == Kind.PROBE) {
      ends.put(leader.group(), leader.index());
    } else if (step == Kind.HOLD) {
      held.put(leader.group(), leader);
    } else if (!leader.equals(held.get(leader.group()))) {
      return; // A new leader's pause may not have overlapped the other groups' pauses.
    }
    awaited.remove(leader.group());
  }

  private void advance() {
    if (step == Kind.PROBE) {
      ask(
          Kind.HOLD,
          holdNanos == 0 ? PROBE_NANOS : holdNanos,
          "the hold has expired without groups ");
    } else if (step == Kind.HOLD) {
      time = nowRoundedUp();
      ask(Kind.RELEASE, CONFIRM_NANOS, "no confirmation was received from groups ");
    } else {
      SortedMap<Integer, Long> indexes = new TreeMap<>();
      held.forEach((group, leader) -> indexes.put(group, leader.index()));
      end(new Result(Cut.of(time, true, indexes), settings, "", false));
    }
  }

  private long nowRoundedUp() {
    return clock.wallMillis() + 1;
  }

  private void fail(String why) {
    if (step == Kind.HOLD) {
      sendAll(Kind.RELEASE);
    }
    end(new Result(Cut.of(nowRoundedUp(), false, ends), settings, why, step != Kind.PROBE));
  }

  private void end(Result result) {
    step = null;
    requests.close(id);
    then.accept(result);
  }
}
