package io.pontoon.common.series;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.resp.Args;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Combines the TS.ADD commands of a pipeline into the internal command {@code series_add (key time
 * value policy)…}. Sent separately, each out-of-order sample would make the compaction rules read
 * its bucket again.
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

  private static final Set<String> GROUPS_THAT_SEE_SAMPLES =
      Set.of("timeseries", "generic", "server", "internal");

  private SampleRun() {}

  /**
   * The arguments for {@link #ROW}; null if the commands cannot or need not be combined.
   *
   * @param adds receives the indexes of the TS.ADD commands
   */
  public static @Nullable Args combine(List<CommandSpec> specs, List<Args> commands, BitSet adds) {
    IntStream.range(0, specs.size()).filter(i -> specs.get(i).equals(ADD)).forEach(adds::set);
    List<Args> samples = adds.stream().mapToObj(commands::get).toList();
    Set<String> series = samples.stream().map(args -> args.text(0)).collect(Collectors.toSet());
    if (samples.isEmpty()
        || series.size() * SAMPLES_OF_SERIES_MIN > samples.size()
        || !IntStream.range(0, specs.size())
            .allMatch(i -> adds.get(i) || commutes(specs.get(i), commands.get(i), series))) {
      return null;
    }
    List<byte[]> words = new ArrayList<>();
    for (Args args : samples) {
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

  /**
   * Whether samples for these series may overtake a command without changing any result. The
   * command must not read samples, even those of a rule's destination, nor remove these series.
   */
  private static boolean commutes(CommandSpec spec, Args args, Set<String> series) {
    if (spec.name().equals("expire") || spec.name().equals("pexpire")) {
      return new SeriesArguments(spec, args, 1).number(1) > 0;
    }
    KeyCursor keys = new KeyCursor();
    for (keys.reset(spec, args); keys.next(); ) {
      if (series.contains(args.text(keys.index()))) {
        return false;
      }
    }
    return !GROUPS_THAT_SEE_SAMPLES.contains(spec.group());
  }
}
