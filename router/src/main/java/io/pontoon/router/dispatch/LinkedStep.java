package io.pontoon.router.dispatch;

import io.pontoon.common.command.Trait;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.series.LinkedCall;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.Timing;
import io.pontoon.router.command.script.ScriptCommands;
import io.pontoon.router.request.Request;
import org.jspecify.annotations.NullMarked;

/**
 * A command, MULTI block or numbered write that may need the series at the other end of a
 * compaction rule. It travels like any other until its group refuses it, which also stops the steps
 * behind it. Then it is planned. Leaders reserve no linked series, so nothing overtakes it in
 * another group.
 */
@NullMarked
final class LinkedStep extends KeyStep {
  private final GroupRouting routing;
  private final ScriptCommands scripts;
  private boolean mustPlan;

  LinkedStep(GroupRouting routing, ScriptCommands scripts, Request request) {
    super(routing, request);
    this.routing = routing;
    this.scripts = scripts;
    mustPlan = LinkedCall.changesRules(request.spec());
  }

  /** A read travels alone, because its refusal would not stop the steps behind it. */
  @Override
  protected int route(RouteTable routes) {
    boolean sharesRun = !mustPlan && request.spec().isWrite() && routing.mayShareRun(request);
    return sharesRun && !suspectsRules() ? super.route(routes) : ALONE;
  }

  /** Without reservations, samples for several groups would take one round trip each. */
  private boolean suspectsRules() {
    return lacksReservation() && addsSamples(request) && scripts.expectsRules();
  }

  private static boolean addsSamples(Request request) {
    return request.spec().has(Trait.FOLLOWS_LINKS)
        && request.spec().isWrite()
        && !LinkedCall.changesRules(request.spec());
  }

  @Override
  protected Result take(byte[] from, int offset, int length) {
    mustPlan = Signal.of(from, offset, length) instanceof Signal.NeedsOtherKeys;
    return mustPlan ? Result.REFUSED : super.take(from, offset, length);
  }

  @Override
  protected void runAlone() {
    if (mustPlan || suspectsRules()) {
      plan();
    } else {
      routing.byKeys(request.part(request.spec(), request.args(), new UnlessRefused()));
    }
  }

  /** The samples behind it join its transaction, because some of them will end buckets too. */
  private void plan() {
    if (addsSamples(request)) {
      scripts.planSamples(withFollowing(LinkedStep::addsSamples));
    } else {
      scripts.plan(request);
    }
  }

  private final class UnlessRefused implements ReplySink {
    @Override
    public Timing timing() {
      return request.reply().timing();
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      if (Signal.of(from, offset, length) instanceof Signal.NeedsOtherKeys) {
        mustPlan = true;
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
