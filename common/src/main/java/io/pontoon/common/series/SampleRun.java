package io.pontoon.common.series;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.resp.Args;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Combines consecutive TS.ADD commands into the internal command {@code series_add (key time value
 * policy)…}. Sent separately, each out-of-order sample would make the compaction rules read its
 * bucket again.
 *
 * <p>The reply is an array of the commands' replies. It is an error if a series does not exist or
 * is a rule's destination, because then the commands depend on being executed one by one.
 */
@NullMarked
public final class SampleRun {
  public static final CommandSpec ROW = CommandTable.standard().internal("series_add");

  /**
   * The number of arguments for one sample. The policy argument is NONE if the command had no
   * ON_DUPLICATE.
   */
  public static final int STEP = 4;

  private static final CommandSpec ADD = CommandTable.standard().find("ts.add");

  /** The fewest samples per series for which combining the commands pays off. */
  private static final int SAMPLES_OF_SERIES_MIN = 4;

  private SampleRun() {}

  /** The arguments for {@link #ROW}; null if the commands cannot or need not be combined. */
  public static @Nullable Args combine(List<CommandSpec> specs, List<Args> commands) {
    if (!specs.stream().allMatch(ADD::equals)
        || commands.stream().map(args -> args.text(0)).distinct().count() * SAMPLES_OF_SERIES_MIN
            > commands.size()) {
      return null;
    }
    List<byte[]> words = new ArrayList<>();
    for (Args args : commands) {
      DuplicatePolicy policy;
      try {
        policy =
            DuplicatePolicy.parse(
                new SeriesArguments(ADD, args, 1), "ON_DUPLICATE", DuplicatePolicy.NONE);
      } catch (SeriesException wrong) {
        return null;
      }
      byte[] code = Integer.toString(policy.code()).getBytes(StandardCharsets.US_ASCII);
      Collections.addAll(words, args.bytes(0), args.bytes(1), args.bytes(2), code);
    }
    return Args.of(words);
  }
}
