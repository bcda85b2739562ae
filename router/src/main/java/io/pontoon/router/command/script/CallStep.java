package io.pontoon.router.command.script;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.script.Invocation;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.pipeline.StepTrait;
import io.pontoon.router.pipeline.StepTraits;
import io.pontoon.router.request.Request;
import io.pontoon.router.script.GroupRequest;
import io.pontoon.router.script.ScriptContext;
import io.pontoon.router.script.ScriptRouting;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** One EVAL or FCALL outside a transaction. */
@NullMarked
final class CallStep extends ScriptStep {
  /** The most bytes of script source that are counted in the size of a call's request. */
  private static final int SOURCE_BYTES_MAX = 4 << 10;

  private static final int HEADER_BYTES = 128;

  /** The script call; null until the router has the script's source. */
  private @Nullable Invocation invocation;

  private int target;
  private boolean isCertain;

  CallStep(ScriptCommands scripts, Request request) {
    super(scripts, request);
  }

  @Override
  int group(ScriptContext context) {
    if (invocation == null) {
      invocation =
          scripts
              .catalog()
              .cached(ScriptCommands.owner(request.client()), request.spec(), request.args());
    }
    if (invocation == null) {
      return ALONE;
    }
    target = scripts.routing().group(invocation, context);
    isCertain = scripts.routing().mayPipeline(invocation, context);
    return target == ScriptRouting.ROUTER ? ALONE : target;
  }

  private Invocation invocation() {
    if (invocation == null) {
      throw new IllegalStateException("the script has not been found yet");
    }
    return invocation;
  }

  @Override
  GroupRequest groupRequest(boolean reserved) {
    var calls = invocation().script().plainCalls();
    var tracking = request.client().tracking();
    if (tracking != null && (calls == null || !calls.stream().allMatch(CommandSpec::isWrite))) {
      tracking.sendsScript(request.spec(), request.args());
    }
    return scripts.routing().request(invocation(), request.args(), target, context(), reserved);
  }

  @Override
  boolean mayEverTravel(ScriptContext context) {
    return ScriptRouting.mayEverTravel(invocation(), context);
  }

  @Override
  void planSlices(GatheredRun run, Runnable refused) {
    scripts.planSlices(request, invocation(), this::context, run, refused);
  }

  @Override
  void plan(ScriptResult.Remedy remedy) {
    if (invocation != null) {
      scripts.plan(request, invocation, this::context, remedy);
      return;
    }
    scripts
        .catalog()
        .resolve(
            ScriptCommands.owner(request.client()),
            request.spec(),
            request.args(),
            found -> {
              invocation = found;
              requeue();
            },
            error -> scripts.result(request).onError(Failure.of(error)));
  }

  @Override
  protected int bytes() {
    int source = Math.min(invocation().script().source().length, SOURCE_BYTES_MAX);
    return super.bytes() + source + HEADER_BYTES;
  }

  @Override
  protected StepTraits describe() {
    return StepTraits.of(request.spec())
        .with(StepTrait.CERTAIN, isCertain)
        .with(StepTrait.ENDS_RUN, invocation != null && invocation.readOnly() && !isCertain);
  }
}
