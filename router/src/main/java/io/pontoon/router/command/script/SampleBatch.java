package io.pontoon.router.command.script;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.request.Request;
import io.pontoon.router.transaction.plan.Planner;
import io.pontoon.router.transaction.plan.Prefetch;
import io.pontoon.router.transaction.plan.Procedure;
import io.pontoon.router.transaction.plan.Sequence;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Pipelined writes to time series that are planned as one transaction, with one trial in each
 * group.
 */
@NullMarked
final class SampleBatch implements Procedure, ReplySink {
  private final List<Request> requests;
  private final Consumer<Boolean> onRules;

  /** {@code onRules} learns whether any of the series had a rule. */
  SampleBatch(List<Request> requests, Consumer<Boolean> onRules) {
    this.requests = requests;
    this.onRules = onRules;
  }

  @Override
  public void run(Planner planner, Consumer<byte[]> result) {
    Prefetch prefetch = planner.prefetch();
    List<Procedure> steps = new ArrayList<>();
    for (Request each : requests) {
      if (planner.isOverMemory() && each.spec().denyOom()) {
        steps.add((_, reply) -> reply.accept(Failure.of(CommandErrors.OUT_OF_MEMORY).reply()));
      } else {
        prefetch.add(each.spec(), 0, each.args(), true);
        steps.add((_, reply) -> planner.call(each.spec(), 0, each.args(), true, reply));
      }
    }
    Consumer<byte[]> noted = _ -> onRules.accept(planner.hasMetRules());
    prefetch.send(() -> new Sequence(steps).run(planner, noted.andThen(result)));
  }

  @Override
  public void onReply(byte[] from, int offset, int length) {
    int at = ReplyScan.afterLine(from, offset);
    for (Request each : requests) {
      int end = ReplyScan.after(from, at);
      each.client().loop().cachedReads().wrote(each.spec(), each.args());
      each.reply().onReply(from, at, end - at);
      at = end;
    }
  }

  @Override
  public void onError(Failure failure) {
    requests.forEach(each -> each.reply().onError(failure));
  }
}
