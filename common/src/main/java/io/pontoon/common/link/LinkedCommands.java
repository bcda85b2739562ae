package io.pontoon.common.link;

import io.pontoon.common.command.Calls;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.Trait;
import io.pontoon.common.resp.Args;
import io.pontoon.common.series.LinkedCall;
import io.pontoon.common.series.SampleRun;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What routers and leaders need to know about commands on linked keys. Only this class knows which
 * data types have links.
 */
@NullMarked
public final class LinkedCommands {
  private LinkedCommands() {}

  /** Whether a group may refuse the command because it needs keys that are linked to its own. */
  public static boolean mayReach(CommandSpec spec, Args args) {
    return spec.across().renames()
        || (spec.has(Trait.FOLLOWS_LINKS) && LinkedCall.needsLinks(spec, args));
  }

  /** Whether {@link #mayReach(CommandSpec, Args)} holds for some arguments. */
  public static boolean mayReach(CommandSpec spec) {
    return spec.across().renames() || spec.has(Trait.FOLLOWS_LINKS);
  }

  /** Whether the command creates or deletes a link, so that every group would refuse it. */
  public static boolean alwaysReaches(CommandSpec spec) {
    return spec.has(Trait.FOLLOWS_LINKS) && LinkedCall.changesRules(spec);
  }

  /**
   * One command that replaces several original commands, and is executed before the remaining ones.
   * Its reply is an array of the originals' replies. If they must be executed one by one, its reply
   * is an error instead, and the caller must abort the transaction.
   *
   * @param replaced the indexes of the original commands
   */
  public record Combined(CommandSpec spec, Args args, BitSet replaced) {}

  /** Combines some of these commands into one; returns null unless that makes them much cheaper. */
  public static @Nullable Combined combine(List<CommandSpec> specs, List<Args> commands) {
    BitSet replaced = new BitSet();
    Args samples = SampleRun.combine(specs, commands, replaced);
    return samples == null ? null : new Combined(SampleRun.ROW, samples, replaced);
  }

  /** Like {@link #run}, for a read whose refusal has carried the links of its key. */
  public static void resume(
      Calls calls, CommandSpec spec, Args args, byte[] links, Consumer<byte[]> done) {
    new LinkedCall(calls, spec, args, done).resume(links);
  }

  /**
   * Executes a command through {@code calls}, and passes its reply to {@code done}. Most commands
   * need only one call.
   */
  public static void run(
      Calls calls, CommandSpec spec, Args args, boolean isReplyUsed, Consumer<byte[]> done) {
    if (mayReach(spec, args)) {
      new LinkedCall(calls, spec, args, done).run(isReplyUsed);
    } else {
      calls.call(spec, args, isReplyUsed, done);
    }
  }
}
