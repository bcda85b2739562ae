package io.pontoon.common.command;

import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import java.util.Arrays;

/**
 * A command that only reads and whose keys are in several groups, as it travels with their values
 * (the internal row {@code compute}): argument 0 is the command as {@link CommandCodec} writes it,
 * the others are what each of its keys holds (the internal row {@code gather}); nothing for a key
 * that is not there.
 */
public final class GatheredCommand {
  /** The most that all of it may take. */
  public static final int BYTES_MAX = 16 << 20;

  /**
   * Assigned to a key that the command has created and removed again, which WATCH must see as a
   * change. Every real value is longer.
   */
  public static final String TEMPORARY = "temporary";

  private final CommandTable table;
  private final KeyCursor keys = new KeyCursor();

  public GatheredCommand(CommandTable table) {
    this.table = table;
  }

  /** Begins a new array for it with the command, and room for {@code more} bytes behind it. */
  public static Args begin(CommandSpec spec, Args args, int more) {
    byte[] bytes = new byte[CommandCodec.sizeBound(args)];
    int length = CommandCodec.write(bytes, 0, spec.id(), 0, args);
    Args into = new Args();
    into.reset(Arrays.copyOf(bytes, length + more));
    into.add(0, length);
    return into;
  }

  /**
   * Reads the command that was gathered for, with its arguments, into {@code inner}; null when the
   * bytes are no such command with a value for each of its keys.
   */
  public CommandSpec read(Args args, Args inner) {
    int at = args.count() == 0 ? 0 : args.offset(0);
    int end = args.count() == 0 ? 0 : at + args.length(0);
    CommandSpec spec = end - at < 4 ? null : table.byId(CommandCodec.id(args.array(), at));
    if (spec == null || spec.combine() != CommandSpec.Combine.GATHER) {
      return null;
    }
    try {
      if (CommandCodec.readArgs(args.array(), at, end, inner) != end) {
        return null;
      }
    } catch (IllegalArgumentException damaged) {
      return null;
    }
    int count = 1;
    for (keys.reset(spec, inner); keys.next(); ) {
      count++;
    }
    return count == args.count() ? spec : null;
  }
}
