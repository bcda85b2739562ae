package io.pontoon.router.script;

import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.ScriptRefusal;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.script.Invocation;
import io.pontoon.router.transaction.plan.Planner;
import io.pontoon.router.transaction.plan.Procedure;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A long script as its group runs it: one slice for each request of the router, within a
 * transaction. So it can be stopped at any time, and its group undoes it if the router is lost. If
 * the group cannot finish it, the router runs it. Owned by one loop.
 */
@NullMarked
public final class SlicedProcedure implements Procedure {
  /** The most slices of one script. Each slice executes two million Lua instructions. */
  private static final int SLICES_MAX = 1000;

  /**
   * After this many slices have stopped at a key that another transaction has locked, the script
   * locks all keys before it runs.
   */
  private static final int STALLS_MAX = 64;

  private static final String LATE =
      "BUSY the script could not be restarted within router.deadline; not executed";

  private final Invocation invocation;
  private final int database;
  private final ScriptCaller caller;
  private final RunningScripts running;
  private final Supplier<@Nullable GroupRequest> requests;
  private final Consumer<byte[]> refusals;
  private final Procedure inRouter;
  private boolean isRefused;

  /**
   * @param requests supplies the result of {@link ScriptRouting#sliced} for each attempt
   * @param refusals takes the reply with which the group gives the script up
   */
  public SlicedProcedure(
      Invocation invocation,
      int database,
      ScriptCaller caller,
      RunningScripts running,
      Supplier<@Nullable GroupRequest> requests,
      Consumer<byte[]> refusals,
      Procedure inRouter) {
    this.refusals = refusals;
    this.invocation = invocation;
    this.database = database;
    this.caller = caller;
    this.running = running;
    this.requests = requests;
    this.inRouter = inRouter;
  }

  @Override
  public void run(Planner planner, Consumer<byte[]> result) {
    GroupRequest request = isRefused ? null : requests.get();
    if (request == null) {
      inRouter.run(planner, result);
    } else if (planner.detach()) {
      Pass pass = new Pass(planner, request, result);
      planner.lockForSlices(request.group(), request.row(), request.args(), pass::begin);
    }
  }

  /** One attempt to run the script from its beginning. */
  private final class Pass {
    private final Planner planner;
    private final GroupRequest request;
    private final Consumer<byte[]> result;
    private final RunningScripts.Run run =
        running.inGroup(invocation, caller.permissions().keyspace(), caller.now());
    private int slices;
    private int stalls;

    Pass(Planner planner, GroupRequest request, Consumer<byte[]> result) {
      this.planner = planner;
      this.request = request;
      this.result = result;
      planner.onGiveUp(run::close);
    }

    void begin() {
      caller.runsInSlices(request);
      // Admit the script even if memory is full. The script's own checks decide whether it fails.
      int flags = CommandCodec.ALLOW_OOM | database << CommandCodec.DATABASE_SHIFT;
      planner.firstSlice(request.group(), request.row(), flags, request.args(), this::sliced);
    }

    private void sliced(byte[] reply) {
      if (!(Signal.of(reply) instanceof ScriptRefusal refusal)) {
        planner.onGiveUp(() -> {});
        run.close();
        if (slices == 0) {
          request.finished();
        }
        result.accept(reply);
      } else if (refusal == ScriptRefusal.TOO_LONG) {
        slices++;
        proceed();
      } else if (refusal != ScriptRefusal.LOCKED) {
        isRefused = true;
        refusals.accept(reply);
        request.refused(refusal, caller.now());
        planner.retry(0, LATE);
      } else if (++stalls < STALLS_MAX) {
        planner.later(this::proceed);
      } else {
        planner.lockAll();
      }
    }

    private void proceed() {
      String timeUp = planner.isOver() ? null : caller.timeUp();
      if (timeUp != null) {
        planner.cancel(timeUp);
      } else if (run.isKilled()) {
        planner.cancel(ScriptProcedure.KILLED);
      } else if (slices >= SLICES_MAX) {
        planner.cancel(ScriptProcedure.TOO_MANY_STEPS);
      } else {
        planner.nextSlice(request.group(), this::sliced);
      }
    }
  }
}
