package io.pontoon.router.dispatch;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.KeyReach;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.Timing;
import io.pontoon.router.dispatch.CommandPath.Fixed;
import io.pontoon.router.dispatch.CommandPath.OneGroup;
import io.pontoon.router.dispatch.CommandPath.Planned;
import io.pontoon.router.dispatch.CommandPath.Transaction;
import io.pontoon.router.dispatch.PathChooser.Origin;
import io.pontoon.router.pipeline.Step;
import io.pontoon.router.pipeline.StepTrait;
import io.pontoon.router.pipeline.StepTraits;
import io.pontoon.router.read.Level;
import io.pontoon.router.request.Request;
import org.jspecify.annotations.NullMarked;

/**
 * A command or a MULTI block without scripts that never blocks, as a step of a pipeline. A step
 * that may touch linked keys is first sent like any other step. If a group refuses it, the router
 * plans it.
 */
@NullMarked
final class KeyStep extends Step {
  private static final CompoundCommand COMPOUND = new CompoundCommand(CommandTable.standard());

  private final PathChooser paths;
  private final PathRunner runner;
  private final boolean mayReach;
  private final boolean needsNoValues;
  private final StepTraits ofCommand;
  private CommandPath path;

  /** The table by which {@link #path} was chosen. */
  private RouteTable routedBy;

  KeyStep(
      Request request,
      CommandPath path,
      RouteTable routedBy,
      PathChooser paths,
      PathRunner runner) {
    super(request);
    this.path = path;
    this.routedBy = routedBy;
    this.paths = paths;
    this.runner = runner;
    this.mayReach = path == Planned.LINKS || path.fallback() == Planned.LINKS;
    this.needsNoValues = noCommandNeedsValues();
    this.ofCommand = traitsOfCommand();
    if (path == Planned.LINKS) {
      fallBack();
    }
  }

  static Origin originOf(Request request) {
    return request.session().consistency().level() == Level.STRONG ? Origin.STRONG : Origin.RELAXED;
  }

  /** Whether this path was chosen because the command's keys are in several groups. */
  static boolean spansGroups(CommandPath path) {
    return path instanceof Transaction || path == Fixed.SNAPSHOT_READ || path == Fixed.SPLIT;
  }

  @Override
  protected int route(RouteTable routes) {
    if (routedBy != routes) {
      routedBy = routes;
      path = paths.of(request.spec(), request.args(), originOf(request), routes);
    }
    if (mayReach && !maySharePlainRun()) {
      return ALONE;
    }
    return path instanceof OneGroup one ? one.group() : spansGroups(path) ? SEVERAL : ALONE;
  }

  /**
   * Whether the step may share an ordinary run with other steps. Numbered writes, parts of other
   * commands and reads for followers may not. They are in the pipeline only because their group may
   * refuse them.
   */
  private boolean maySharePlainRun() {
    return !request.spec().equals(COMPOUND.once())
        && request.reply().parts() == null
        && (request.spec().isWrite() || readsAtLeader());
  }

  @Override
  protected void runAlone() {
    route(request.client().clusterClient().table());
    if (!mayReach) {
      runner.run(request, path);
    } else if (needsPlan()) {
      runner.plan(request);
    } else {
      runner.run(request.part(request.spec(), request.args(), new UnlessRefused()), path);
    }
  }

  @Override
  protected Result take(byte[] from, int offset, int length) {
    if (!needsPlan() && Signal.of(from, offset, length) instanceof Signal.NeedsOtherKeys) {
      fallBack();
      return Result.REFUSED;
    }
    return super.take(from, offset, length);
  }

  /**
   * A read that may need linked keys ends its run. If the group refused the read, it would still
   * execute the later steps.
   */
  private StepTraits traitsOfCommand() {
    CommandSpec spec = request.spec();
    return StepTraits.of(spec)
        .with(StepTrait.PLAIN, true)
        .with(StepTrait.CERTAIN, KeyReach.STANDARD.isExact(spec, request.args()))
        .with(StepTrait.REACHES_LINKS, mayReach)
        .with(StepTrait.ENDS_RUN, mayReach && !spec.isWrite());
  }

  @Override
  protected StepTraits describe() {
    return ofCommand
        .with(StepTrait.READ, isRead())
        .with(StepTrait.JOINS_TRANSACTION, needsNoValues && request.client().tracking() == null)
        .with(StepTrait.JOINS_PLAN, mayBePlanned());
  }

  private boolean isRead() {
    return !request.spec().isWrite()
        && readsAtLeader()
        && (!spansGroups(path) || request.spec().across() == Across.SPLIT);
  }

  private boolean readsAtLeader() {
    Level level = request.session().consistency().level();
    return level == Level.STRONG || level == Level.QUORUM;
  }

  private boolean noCommandNeedsValues() {
    if (!COMPOUND.isTransaction(request.spec())) {
      return needsNoValues(request.spec());
    }
    Args args = request.args();
    for (int i = COMPOUND.firstCommand(args); i < args.count(); i++) {
      if (!needsNoValues(COMPOUND.command(args, i))) {
        return false;
      }
    }
    return true;
  }

  private boolean mayBePlanned() {
    CommandSpec spec = request.spec();
    boolean isSuitable =
        mayReach
            ? spec.has(Trait.FOLLOWS_LINKS)
            : needsNoValues(spec) && (spec.isWrite() || readsAtLeader());
    return isSuitable
        && request.reply().parts() == null
        && (spec.isWrite() || request.client().tracking() == null);
  }

  /** Whether each group can execute its part of the command without the others. */
  private static boolean needsNoValues(CommandSpec spec) {
    return (spec.across() == Across.NONE || spec.across() == Across.SPLIT)
        && spec.hasKeys()
        && !spec.has(CommandSpec.Flag.BLOCKING)
        && spec.has(Trait.NAMED_KEYS);
  }

  /**
   * Receives the reply to a step that was sent outside a run, and has the step planned if its group
   * reports that it needs other keys.
   */
  private final class UnlessRefused implements ReplySink {
    @Override
    public Timing timing() {
      return request.reply().timing();
    }

    @Override
    public ReplyConsumer consumer() {
      return request.reply().consumer();
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      if (Signal.of(from, offset, length) instanceof Signal.NeedsOtherKeys) {
        fallBack();
        requeue();
      } else {
        request.reply().onReply(from, offset, length);
      }
    }

    @Override
    public void onError(Failure failure) {
      request.reply().onError(failure);
    }
  }
}
