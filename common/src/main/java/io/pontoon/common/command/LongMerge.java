package io.pontoon.common.command;

import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterVersion;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A well-formed TDIGEST.MERGE or CMS.MERGE with so many sources that a router executes it in
 * slices. Each slice is the internal command {@code merge_read type step (key word)…}, and {@code
 * merge_store destination type state} ends the merge. A <i>state</i> is an encoded sketch.
 *
 * @param sources how many keys follow the destination and their count
 * @param hasWeights whether the keys are followed by WEIGHTS and a number for each
 * @param compression the value of the option COMPRESSION; 0 without it
 */
@NullMarked
public record LongMerge(int sources, boolean hasWeights, long compression, boolean overrides) {
  public static final int FIRST_SOURCE = 2;

  /**
   * The fewest sources for which a merge is split into slices. Fewer sketches of a usual size merge
   * in a few milliseconds, and fit in one fetch.
   */
  private static final int SOURCES_MIN = 32;

  private static final Pattern COUNT = Pattern.compile("[1-9]\\d{0,8}");

  /**
   * The operations of {@code merge_read}. The word after each source key is its weight, or the
   * requested compression.
   */
  public enum Step {
    /**
     * Checks the sources. Replies with the highest cost of merging one source, the largest size of
     * an encoded sketch in bytes, and the highest compression.
     */
    INSPECT,
    /**
     * Replies with the initial state of the merge. This step has three key-word pairs, and the key
     * of each is the destination. The words are the requested compression, the highest compression
     * among the sources, and 1 if the command has OVERRIDE.
     */
    BEGIN,
    /**
     * Replies with one encoded sketch for each source. Several sources may be combined into one of
     * these sketches; the sketches for the other combined sources are then empty.
     */
    EXPORT,
    /**
     * Continues the merge, and replies with its new state. The first word is the current state, and
     * each later key-word pair adds one source. If a word begins with {@link #STATE}, it is a
     * sketch from {@link #EXPORT}, and its key is ignored.
     */
    FOLD
  }

  /**
   * The first byte of an encoded sketch. No number begins with it, so a sketch cannot be mistaken
   * for a weight.
   */
  public static final byte STATE = 0;

  /**
   * Parses a long merge. Returns null for any other command, which one group then executes in one
   * piece.
   */
  public static @Nullable LongMerge of(CommandSpec spec, Args args, int clusterVersion) {
    if (!spec.has(Trait.MERGES)
        || clusterVersion < ClusterVersion.SLICED_MERGES
        || args.count() < FIRST_SOURCE + SOURCES_MIN) {
      return null;
    }
    int sources = count(args, 1);
    int end = FIRST_SOURCE + sources;
    if (sources < SOURCES_MIN || end > args.count()) {
      return null;
    } else if (spec.group().equals(ModuleType.T_DIGEST.commandGroup())) {
      return withOptions(args, sources);
    }
    boolean hasWeights = args.count() == end + 1 + sources && args.is(end, "WEIGHTS");
    return hasWeights || end == args.count() ? new LongMerge(sources, hasWeights, 0, false) : null;
  }

  private static @Nullable LongMerge withOptions(Args args, int sources) {
    long compression = 0;
    boolean overrides = false;
    for (int i = FIRST_SOURCE + sources; i < args.count(); i++) {
      if (args.is(i, "OVERRIDE")) {
        overrides = true;
      } else if (args.is(i, "COMPRESSION") && count(args, i + 1) > 0) {
        compression = count(args, ++i);
      } else {
        return null;
      }
    }
    return new LongMerge(sources, false, compression, overrides);
  }

  /** The argument as a count; 0 unless it is a positive integer. */
  private static int count(Args args, int i) {
    boolean isCount = i < args.count() && COUNT.matcher(args.text(i)).matches();
    return isCount ? Integer.parseInt(args.text(i)) : 0;
  }
}
