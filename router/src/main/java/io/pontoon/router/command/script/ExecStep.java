package io.pontoon.router.command.script;

import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.message.ChannelKind;
import io.pontoon.common.script.Invocation;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.pipeline.StepTrait;
import io.pontoon.router.pipeline.StepTraits;
import io.pontoon.router.request.Request;
import io.pontoon.router.script.GroupRequest;
import io.pontoon.router.script.ScriptContext;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A pipeline step for a MULTI block that contains PUBLISH, or that its group may have to undo, such
 * as a block with scripts.
 */
@NullMarked
final class ExecStep extends ScriptStep {
  /** The scripts that its EVALs and FCALLs run; null until the router has all their sources. */
  private @Nullable List<Invocation> invocations;

  /**
   * The request that was built with the route table {@link #routedBy}; null if no single group can
   * run the block.
   */
  private @Nullable GroupRequest routed;

  private @Nullable RouteTable routedBy;

  private final BiConsumer<Request, ScriptResult.Remedy> fallback;

  ExecStep(
      ScriptCommands scripts, Request request, BiConsumer<Request, ScriptResult.Remedy> fallback) {
    super(scripts, request);
    this.fallback = fallback;
  }

  @Override
  int group(ScriptContext context) {
    if (invocations == null) {
      invocations =
          scripts.catalog().cachedIn(ScriptCommands.owner(request.client()), request.args());
    }
    if (invocations != null && routedBy != context.routes()) {
      routedBy = context.routes();
      routed = scripts.execRouting().request(request.args(), invocations, context);
    }
    return routed == null ? ALONE : routed.group();
  }

  private GroupRequest routed() {
    if (routed == null) {
      throw new IllegalStateException("the transaction has no group");
    }
    return routed;
  }

  @Override
  GroupRequest groupRequest(boolean reserved) {
    routedBy = null; // rebuild next time: a retry may have to include script sources
    return routed();
  }

  @Override
  boolean mayEverTravel(ScriptContext context) {
    return invocations != null
        && scripts.execRouting().mayEverTravel(request.args(), invocations, context);
  }

  @Override
  boolean needsChannels() {
    return scripts.execRouting().hasShardMessage(request.args());
  }

  /** No group runs a block in slices, even if it has all slots. */
  @Override
  void planSlices(GatheredRun run, Runnable refused) {
    refused.run();
  }

  @Override
  void plan(ScriptResult.Remedy remedy) {
    if (invocations != null) {
      routedBy = null; // A remedy may route it again with the same table.
      fallback.accept(request, remedy);
      return;
    }
    scripts
        .catalog()
        .resolveIn(
            ScriptCommands.owner(request.client()),
            request.args(),
            all -> {
              invocations = all;
              requeue();
            },
            () -> fallback.accept(request, remedy));
  }

  @Override
  protected Request keys() {
    return request.with(routed().row(), routed().args());
  }

  @Override
  protected int bytes() {
    return CommandCodec.sizeBound(routed().args());
  }

  @Override
  protected StepTraits describe() {
    return StepTraits.of(request.spec())
        .with(StepTrait.CERTAIN, isCertain())
        .with(StepTrait.ENDS_RUN, endsRun());
  }

  /**
   * Returns false if the block may publish and runs in the group that owns the pub/sub channels.
   * That group would deliver the message immediately. The message could then overtake the client's
   * earlier writes to other groups.
   */
  private boolean isCertain() {
    return routedBy != null
        && routed != null
        && scripts.execRouting().isExact(routed())
        && (routed().group() != routedBy.groupOf(ChannelKind.SLOT)
            || !scripts.execRouting().mayPublish(request.args()));
  }

  /**
   * A block with SPUBLISH must be the last step of its run. A group that does not own slot 0
   * returns the block's message to the router, which publishes it later. But the same group would
   * publish a later step's message immediately, so the two messages would be reordered.
   */
  private boolean endsRun() {
    return routedBy != null
        && routedBy.groups().length > 1
        && scripts.execRouting().hasShardMessage(request.args());
  }

  @Override
  protected Failure failure(Failure failure) {
    return failure.ofExec();
  }
}
