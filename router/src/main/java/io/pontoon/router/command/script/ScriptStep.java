package io.pontoon.router.command.script;

import io.pontoon.common.command.wire.ScriptRefusal;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.message.ChannelKind;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.HeldReplies;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.locality.UsageObserver;
import io.pontoon.router.pipeline.Step;
import io.pontoon.router.read.Level;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.script.GroupRequest;
import io.pontoon.router.script.ScriptContext;
import io.pontoon.router.script.ScriptRouting;
import java.util.BitSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A pipeline step for a script, or for a MULTI block with scripts or PUBLISH. The step is sent to a
 * group if a single group can run it. If the group refuses the step and resending cannot help, the
 * router plans the step. If it exceeds a limit there, it becomes a {@link GatheredRun}.
 */
@NullMarked
abstract class ScriptStep extends Step {
  private static final byte[] NONE = {};

  private static final String OVERTAKEN =
      "TRYAGAIN the script needs more memory or steps than a pipeline allows; not executed. Send it"
          + " again: it then runs by itself";

  final ScriptCommands scripts;

  private @Nullable GroupRequest sent;

  /**
   * Whether the later steps of the run are executed even if the group refuses the request {@link
   * #sent}.
   */
  private boolean mayBeOvertaken;

  /** The group's reply, while its messages have yet to be published. */
  private byte[] reply = NONE;

  private @Nullable ScriptResult publisher;

  /** Whether a group has refused the step, and sending it again cannot help. */
  private boolean isRefused;

  /** Null unless the step has exceeded a limit of the router. */
  private @Nullable GatheredRun gathered;

  ScriptStep(ScriptCommands scripts, Request request) {
    super(request);
    this.scripts = scripts;
  }

  /** Returns the group that can execute this step, or {@link #ALONE}. */
  abstract int group(ScriptContext context);

  /** Returns the request for the group. For {@code reserved}, see {@link #command}. */
  abstract GroupRequest groupRequest(boolean reserved);

  /** As {@link #runAlone}, before any slots are gathered. */
  abstract void plan(ScriptResult.Remedy remedy);

  /** Runs it in slices in the group of its gathered slots, or else runs {@code refused}. */
  abstract void planSlices(GatheredRun run, Runnable refused);

  /** Whether a group could execute it if that group had all the slots. */
  abstract boolean mayEverTravel(ScriptContext context);

  /** Whether only the group of the pub/sub channels can execute it. */
  boolean needsChannels() {
    return false;
  }

  final ScriptContext context() {
    return context(request.client().clusterClient().table());
  }

  private ScriptContext context(RouteTable routes) {
    ClientContext client = request.client();
    RouterLoop loop = client.loop();
    return new ScriptContext(
        routes,
        loop.now(),
        loop.wallMicros(),
        client.state().permissions(),
        client.tracking() != null,
        request.session().consistency().level() != Level.STRONG,
        gathered == null ? ScriptRouting.ROUTER : gathered.group(routes));
  }

  @Override
  protected final int route(RouteTable routes) {
    return isRefused ? ALONE : group(context(routes));
  }

  @Override
  protected final void runAlone() {
    if (gathered == null) {
      plan(this::gatherInstead);
    } else {
      takeNextPath(gathered);
    }
  }

  private boolean gatherInstead(Failure failure, UsageObserver.ScriptUsage usage) {
    ScriptContext context = context();
    if (!failure.mayFitOneGroup() || !mayEverTravel(context)) {
      return false;
    }
    BitSet slots = usage.slots();
    if (needsChannels()) {
      slots.set(ChannelKind.SLOT);
    }
    int anchor = usage.latestSlot() < 0 ? slots.nextSetBit(0) : usage.latestSlot();
    gathered = new GatheredRun(request.client(), failure, slots, anchor);
    takeNextPath(gathered);
    return true;
  }

  private void takeNextPath(GatheredRun run) {
    run.advance();
    switch (run.path()) {
      case GATHER -> run.gather(areTogether -> gathered(run, areTogether));
      case SLICES -> planSlices(run, () -> takeNextPath(run));
      case ENTRY, NONE -> scripts.result(request).onError(run.failure());
    }
  }

  private void gathered(GatheredRun run, boolean areTogether) {
    if (areTogether) {
      isRefused = false;
      requeue();
    } else {
      scripts.result(request).onError(run.failure());
    }
  }

  @Override
  protected final Request command(boolean reserved) {
    GroupRequest its = groupRequest(reserved);
    sent = its;
    mayBeOvertaken = reserved || !its.row().isWrite();
    ClientContext client = request.client();
    client.loop().counters().scriptSent();
    if (client.isSubscribed()) {
      client.pushes().awaitReply(request.reply()); // the script's messages must follow its reply
    }
    return request.with(its.row(), its.args());
  }

  @Override
  protected final Result take(byte[] from, int offset, int length) {
    if (sent == null) {
      throw new IllegalStateException("a reply to a script that was not sent");
    }
    Signal signal = Signal.of(from, offset, length);
    if (signal instanceof ScriptRefusal refusal) {
      if (!sent.refused(refusal, request.client().now())) {
        isRefused = true;
      }
      if (gathered != null) {
        gathered.refused(from, offset, length);
      }
      if (mayBeOvertaken && isFollowed()) { // A retry would run after the later steps.
        byte[] error = failure(Failure.of(OVERTAKEN)).reply();
        answer(error, 0, error.length);
        return Result.ANSWERED;
      }
      return Result.REFUSED;
    }
    sent.finished();
    if (!(signal instanceof Signal.Publishes)) {
      answer(from, offset, length);
      return Result.ANSWERED;
    }
    reply = HeldReplies.keep(from, offset, length);
    request.client().replies().parked().add(length);
    return Result.EXECUTED;
  }

  @Override
  protected final void finish() {
    ScriptResult result = scripts.result(request);
    publisher = result;
    byte[] own = reply;
    reply = NONE;
    request.client().replies().parked().add(-own.length);
    result.onReply(own, 0, own.length);
  }

  /** A reply that carries messages is copied without them. */
  @Override
  public final ReplyConsumer consumer() {
    ReplyConsumer next = request.reply().consumer();
    return new ReplyConsumer() {
      @Override
      public int copies(boolean isString) {
        return Math.max(isString ? 1 : 2, next.copies(isString));
      }

      @Override
      public boolean isReady() {
        return next.isReady();
      }

      @Override
      public boolean isBehind() {
        return next.isBehind();
      }

      @Override
      public void onAnnounced(int bytes) {
        next.onAnnounced(bytes);
      }
    };
  }

  @Override
  protected final boolean hasUnsentMessages() {
    return publisher != null && publisher.hasUnsentMessages();
  }
}
