package io.pontoon.router.transaction.plan;

import io.pontoon.common.command.Calls;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.link.LinkedCommands;
import io.pontoon.common.resp.Args;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * A procedure whose commands are known in advance: those of a MULTI block or of a pipeline. Their
 * calls are prefetched in rounds, each of which resolves one more level of linked keys for all
 * commands. So the number of round trips does not depend on the number of commands.
 *
 * @param procedure executes the commands in their order
 */
@NullMarked
public record KnownCommands(List<Command> commands, Procedure procedure) implements Procedure {
  /**
   * The most rounds of prefetching. After them, each call whose reply is still unknown needs a
   * separate trial.
   */
  private static final int ROUNDS_MAX = 32;

  private static final byte[] OK = "+OK\r\n".getBytes(StandardCharsets.US_ASCII);

  /** The parameters of {@link Planner#call}. */
  public record Command(CommandSpec spec, int flags, Args args) {}

  @Override
  public void run(Planner planner, Consumer<byte[]> result) {
    prefetch(planner, commands.size() > 1 ? ROUNDS_MAX : 0, () -> procedure.run(planner, result));
  }

  private void prefetch(Planner planner, int rounds, Runnable then) {
    if (planner.isOver()) {
      return;
    } else if (rounds == 0) {
      then.run();
      return;
    }
    Prefetch prefetch = planner.prefetch();
    for (int i = 0; i < commands.size() && !prefetch.isFull(); i++) {
      Command each = commands.get(i);
      Calls ahead = new Ahead(planner, prefetch, each.flags);
      LinkedCommands.run(ahead, each.spec, each.args, true, _ -> {});
    }
    int left = prefetch.hasQuestions() ? rounds - 1 : 0;
    prefetch.send(() -> prefetch(planner, left, then));
  }

  /**
   * Adds a command's calls to a prefetch, and answers those whose replies are already known. The
   * command stops at the first call whose reply it needs and that is unknown.
   */
  private record Ahead(Planner planner, Prefetch prefetch, int flags) implements Calls {
    @Override
    public void call(CommandSpec spec, Args args, boolean isReplyUsed, Consumer<byte[]> then) {
      byte[] known = prefetch.add(spec, flags, args, isReplyUsed);
      if (known != null || !isReplyUsed) {
        then.accept(known != null ? known : OK);
      }
    }

    @Override
    public void expect(CommandSpec spec, Args args) {
      prefetch.add(spec, flags, args, true);
    }

    @Override
    public boolean mayUpdate(String key) {
      return planner.mayUpdate(key);
    }
  }
}
