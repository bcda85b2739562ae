package io.pontoon.ops.transfer.promote;

import io.pontoon.common.command.option.Standby;
import io.pontoon.common.command.option.Standby.Phase;
import io.pontoon.ops.archive.Times;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.mirror.Origin;
import io.pontoon.ops.source.SourceServer;
import io.pontoon.ops.source.Timer;
import io.pontoon.ops.transfer.MirrorReader;
import io.pontoon.ops.transfer.key.Messages;
import io.pontoon.ops.transfer.key.Pipeline;
import io.pontoon.ops.transfer.key.TargetFailure;
import io.pontoon.ops.transfer.key.TransferException;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.ops.transfer.standby.StandbyRole;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * {@code pontoon promote}: makes a follower of a mirror independent, once it has the last cut.
 *
 * <p>A standby goes through these steps, each of which is one change of its {@link Standby} state:
 *
 * <ol>
 *   <li>The promotion asks for a hold, which ends by itself if the promotion is killed.
 *   <li>The import pauses at a whole cut, and says so.
 *   <li>The promotion fences the import with a run of its own, in the phase {@code PROMOTING}.
 *   <li>It writes the definitions, and stores the phase {@code PROMOTED}.
 * </ol>
 *
 * <p>The third step decides. A failure before it has changed nothing, and the import goes on. After
 * it no import may return, and the definitions are idempotent, so another promotion can finish.
 */
@NullMarked
public final class Promotion {
  private static final int POLL_MILLIS = 50;
  private static final int HOLD_MILLIS = 10_000;

  /**
   * What the user has asked for.
   *
   * @param mirror null if it is lost
   * @param cluster the mirror's cluster, if it is alive
   * @param isForced whether a standby is promoted even without a whole cut
   * @param compares whether a Redis or Valkey is compared first
   * @param waitMillis how long each step may take
   */
  public record Request(
      Endpoint follower,
      @Nullable Endpoint mirror,
      @Nullable Endpoint cluster,
      boolean isForced,
      boolean compares,
      long waitMillis) {}

  private final Request request;
  private final TransferReport report;
  private final Messages messages;

  public Promotion(Request request, TransferReport report, Consumer<String> out) {
    this.request = request;
    this.report = report;
    this.messages = new Messages(out, report);
  }

  /**
   * Returns once the follower is promoted. The report then lists the definitions that it refused.
   *
   * @throws IllegalStateException or {@link ServerException}, saying why it is not
   */
  public void run() {
    try (SourceServer follower = new SourceServer(request.follower);
        StandbyRole role = new StandbyRole(request.follower);
        MirrorReader mirror =
            request.mirror == null ? null : new MirrorReader(request.mirror, request.waitMillis)) {
      Reply info = follower.call("INFO", "server");
      if (info.isError()) {
        throw new ServerException(request.follower.place() + " answers INFO with", info.utf8());
      } else if (SourceServer.fields(info).containsKey("pontoon_version")) {
        promoteStandby(role, mirror);
      } else if (mirror == null || request.mirror == null) {
        throw new TransferException(
            "a Redis or Valkey is promoted with its mirror; name that with --from");
      } else {
        new WayBack(follower, mirror, request.mirror, request.waitMillis, messages)
            .run(() -> finalCut(mirror), report, request.compares);
      }
    }
  }

  private FinalCut finalCut(MirrorReader mirror) {
    messages.say("waiting for the mirror's last cut");
    return request.cluster == null
        ? FinalCut.atEndOfArchive(mirror, request.waitMillis, messages)
        : FinalCut.afterWritesOf(request.cluster, mirror, request.waitMillis);
  }

  private void promoteStandby(StandbyRole role, @Nullable MirrorReader mirror) {
    Standby state = role.change(request.waitMillis, same -> same);
    if (state.phase() == Phase.NONE) {
      throw new TransferException(
          request.follower.place()
              + " is no standby; check --server. An import before release 0.8.0 records no role");
    } else if (state.phase() == Phase.PROMOTED) {
      messages.say("it is already promoted, with the writes up to " + Times.shown(state.cutTime()));
      return;
    }
    FinalCut cut = null;
    if (mirror != null) {
      FinalCut first = FinalCut.now(mirror);
      requireFollowed(state, first.origin());
      cut = state.isStandby() ? finalCut(mirror) : null;
      requireDefinitions(state, (cut == null ? first : cut).origin(), mirror);
    }
    List<List<byte[]>> definitions;
    try {
      if (state.isStandby() && !request.isForced) {
        state = awaitPause(role, cut == null ? 0 : cut.origin().cutTime());
      }
      definitions = mirror == null ? List.of() : mirror.definitions();
    } catch (IllegalStateException | ServerException failed) {
      release(role);
      throw failed;
    }
    try {
      state = complete(role, decide(role, state), definitions, cut);
    } catch (TargetFailure | ServerException cutOff) {
      String outcome =
          role.known().isPromoted()
              ? "is promoted, but may lack definitions"
              : "may be promoted or not";
      throw new TransferException(
          cutOff.getMessage() + "; the standby " + outcome + ", so promote again", cutOff);
    }
    if (mirror == null) {
      messages.say(
          "warning: without the mirror, create the compaction rules and the newer search indexes"
              + " yourself");
    }
    resumeExpiry();
    messages.say("promoted, with the writes up to " + Times.shown(state.cutTime()));
  }

  private static void requireFollowed(Standby state, Origin origin) {
    if (!origin.equals(Origin.UNKNOWN) && !origin.timeline().equals(state.timeline())) {
      throw new TransferException(
          "the standby follows the timeline %s, but the mirror has %s; correct --from, or leave it out"
              .formatted(state.timeline(), origin.timeline()));
    }
  }

  /** The mirror's definitions replace the standby's, so they must be neither older nor fewer. */
  private static void requireDefinitions(Standby state, Origin origin, MirrorReader mirror) {
    requireFollowed(state, origin);
    if (!Origin.isForPontoon(mirror.info())) {
      throw new TransferException(
          "a mirror with --for is not a standby's; correct --from, or leave it out");
    } else if (!origin.equals(Origin.UNKNOWN) && origin.cutTime() < state.cutTime()) {
      throw new TransferException(
          "the standby is at %s, but the mirror only at %s; correct --from, or leave it out"
              .formatted(Times.shown(state.cutTime()), Times.shown(origin.cutTime())));
    }
  }

  /** Fences the import, unless it has moved on from {@code held}. */
  private Standby decide(StandbyRole role, Standby held) {
    if (held.isStandby() && held.phase() != Phase.PAUSED) {
      messages.say("warning: the keys may be no whole cut");
    }
    return role.change(
        request.waitMillis,
        state -> {
          if (state.isPromoted()) {
            return state;
          } else if (!request.isForced
              && (state.run() != held.run() || state.phase() != Phase.PAUSED)) {
            throw new TransferException("the import has resumed meanwhile; promote again");
          }
          return state.next(Phase.PROMOTING, role.newRun(), state.cutTime(), 0);
        });
  }

  private Standby complete(
      StandbyRole role, Standby decided, List<List<byte[]>> definitions, @Nullable FinalCut cut) {
    Endpoint follower = request.follower;
    try (Pipeline to =
        new Pipeline(new Endpoint(follower.place(), follower.access(), decided.run()))) {
      if (request.mirror != null) {
        Definitions.apply(Definitions.removals(definitions, to), null, to, report);
      }
      Definitions.apply(definitions, cut, to, report);
    }
    return role.change(
        request.waitMillis,
        state -> {
          if (state.run() != decided.run()) {
            throw new TransferException("an import with --accept-source has taken over");
          }
          return state.next(Phase.PROMOTED, state.run(), state.cutTime(), 0);
        });
  }

  /** Asks the import to pause once it has this cut, and waits until it has done so. */
  private Standby awaitPause(StandbyRole role, long cutTime) {
    for (Timer waited = new Timer(); ; Timer.pause(POLL_MILLIS)) {
      Standby state =
          role.change(
              request.waitMillis,
              current -> {
                boolean isReady =
                    current.isStandby()
                        && current.phase() != Phase.LOADING
                        && current.cutTime() >= cutTime;
                return isReady && current.heldUntil() < role.now() + HOLD_MILLIS / 2
                    ? current.next(
                        current.phase(), current.run(), current.cutTime(), role.now() + HOLD_MILLIS)
                    : current;
              });
      if (state.phase() == Phase.PAUSED && state.cutTime() >= cutTime) {
        return state;
      } else if (!state.isStandby()) {
        throw new TransferException("another tool has ended the standby; see INFO standby");
      } else if (waited.millis() > request.waitMillis) {
        throw new TransferException(obstacle(state, cutTime));
      }
      messages.progressIfDue(() -> "waiting for the import, which is " + state.phase().word());
    }
  }

  private static String obstacle(Standby state, long cutTime) {
    if (state.phase() == Phase.LOADING) {
      return "the standby holds no whole cut; let the import load a dump. --force promotes a"
          + " partial copy";
    } else if (state.cutTime() < cutTime) {
      return "the standby is at %s, and the mirror at %s; start the import or let it catch up. Without --from, the older cut is promoted"
          .formatted(Times.shown(state.cutTime()), Times.shown(cutTime));
    }
    return "the import does not answer, and may have been killed within a batch; start it again."
        + " --force promotes the keys as they are";
  }

  /** Lets the import go on at once after a failure. */
  private void release(StandbyRole role) {
    try {
      role.change(
          0,
          state ->
              state.heldUntil() == 0
                  ? state
                  : state.next(state.phase(), state.run(), state.cutTime(), 0));
    } catch (ServerException unavailable) {
      // The hold then ends by itself.
    }
  }

  private void resumeExpiry() {
    try (SourceServer server = new SourceServer(request.follower)) {
      server.call("CONFIG", "SET", "expiry-paused-until", "0");
    } catch (ServerException unavailable) {
      // The pause then ends by itself.
    }
  }
}
