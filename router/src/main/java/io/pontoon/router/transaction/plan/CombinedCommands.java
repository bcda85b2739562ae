package io.pontoon.router.transaction.plan;

import io.pontoon.common.link.LinkedCommands;
import io.pontoon.common.resp.ReplyScan;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Plans several commands of a pipeline as one combined call. If a group refuses the combined call,
 * the commands are planned one by one.
 */
@NullMarked
public final class CombinedCommands implements Procedure {
  private final LinkedCommands.Combined combined;
  private final KnownCommands separately;
  private boolean wasRefused;

  private CombinedCommands(LinkedCommands.Combined combined, KnownCommands separately) {
    this.combined = combined;
    this.separately = separately;
  }

  /**
   * Returns a procedure that combines these commands, or {@code separately} itself if they cannot
   * be combined. The reply of {@code separately} must be an array of its commands' replies.
   */
  public static Procedure of(KnownCommands separately) {
    List<KnownCommands.Command> commands = separately.commands();
    LinkedCommands.Combined combined =
        LinkedCommands.combine(
            commands.stream().map(KnownCommands.Command::spec).toList(),
            commands.stream().map(KnownCommands.Command::args).toList());
    return combined == null ? separately : new CombinedCommands(combined, separately);
  }

  @Override
  public void run(Planner planner, Consumer<byte[]> result) {
    if (wasRefused
        || planner.isOverMemory()
        || planner.clusterVersion() < combined.spec().clusterVersion()) {
      separately.run(planner, result);
      return;
    }
    planner.call(
        combined.spec(),
        separately.commands().getFirst().flags(),
        combined.args(),
        true,
        reply -> {
          if (ReplyScan.isError(reply, 0)) {
            wasRefused = true;
            planner.retry(0, "BUSY the pipeline was not planned within the deadline; not executed");
          } else {
            result.accept(reply);
          }
        });
  }
}
