package io.pontoon.router.transaction.plan;

import io.pontoon.common.link.LinkedCommands;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.resp.RespWriter;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Plans several commands of a pipeline as one combined call. If a group refuses the combined call,
 * the commands are planned one by one.
 */
@NullMarked
public final class CombinedCommands implements Procedure {
  private final LinkedCommands.Combined combined;
  private final KnownCommands separately;

  /** The commands that {@link #combined} does not replace. */
  private final KnownCommands others;

  private boolean wasRefused;

  private CombinedCommands(
      LinkedCommands.Combined combined, KnownCommands separately, KnownCommands others) {
    this.combined = combined;
    this.separately = separately;
    this.others = others;
  }

  /**
   * Returns a procedure that combines these commands if it can, and whose reply is an array of
   * their replies.
   *
   * @param inOrder returns the procedure that executes some commands one by one, with such a reply
   */
  public static Procedure of(
      List<KnownCommands.Command> commands,
      Function<List<KnownCommands.Command>, KnownCommands> inOrder) {
    LinkedCommands.Combined combined =
        LinkedCommands.combine(
            commands.stream().map(KnownCommands.Command::spec).toList(),
            commands.stream().map(KnownCommands.Command::args).toList());
    if (combined == null) {
      return inOrder.apply(commands);
    }
    List<KnownCommands.Command> others =
        IntStream.range(0, commands.size())
            .filter(i -> !combined.replaced().get(i))
            .mapToObj(commands::get)
            .toList();
    return new CombinedCommands(combined, inOrder.apply(commands), inOrder.apply(others));
  }

  @Override
  public void run(Planner planner, Consumer<byte[]> result) {
    if (wasRefused
        || planner.isOverMemory()
        // Subscribers would see that the combined commands have overtaken the others.
        || (planner.hasKeyspaceEvents() && !others.commands().isEmpty())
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
            others.run(planner, rest -> result.accept(merge(reply, rest)));
          }
        });
  }

  /** Merges two arrays of replies into the order of the commands. */
  private byte[] merge(byte[] ofCombined, byte[] ofOthers) {
    byte[][] arrays = {ofCombined, ofOthers};
    int[] at = {ReplyScan.afterLine(ofCombined, 0), ReplyScan.afterLine(ofOthers, 0)};
    RespWriter merged = new RespWriter(ofCombined.length + ofOthers.length);
    merged.array(separately.commands().size());
    for (int i = 0; i < separately.commands().size(); i++) {
      int from = combined.replaced().get(i) ? 0 : 1;
      int end = ReplyScan.after(arrays[from], at[from]);
      merged.raw(arrays[from], at[from], end - at[from]);
      at[from] = end;
    }
    return merged.toBytes();
  }
}
