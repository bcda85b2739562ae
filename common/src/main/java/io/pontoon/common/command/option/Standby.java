package io.pontoon.common.command.option;

import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A cluster's role as a standby, as its {@link ClusterSettings} store it. Routers show and enforce
 * it, and groups enforce its run; {@code pontoon import} and {@code pontoon promote} change it, by
 * compare-and-set.
 *
 * @param serial grows by one with each change
 * @param cluster the ID of the cluster that the standby follows
 * @param run the one import or promotion that may write. A later one has a greater number
 * @param isReadOnly whether other clients may not write before the promotion
 * @param cutTime the standby has the source's writes up to this time, in ms since 1970
 * @param heldUntil until this time a promotion is under way, for which the import must pause
 */
@NullMarked
public record Standby(
    long serial,
    Phase phase,
    String cluster,
    String timeline,
    long run,
    boolean isReadOnly,
    long cutTime,
    long heldUntil) {
  /** The name under which the settings hold the {@link #text}; no option. */
  public static final String SETTING = "standby";

  /** The name under which the groups' settings hold the {@link #stamp} of the run; no option. */
  public static final String STAMP_SETTING = "standby-stamp";

  public static final String FENCED =
      "READONLY a newer import or a promotion has taken over this standby";

  public static final Standby NONE = new Standby(0, Phase.NONE, "none", "none", 0, false, 0, 0);

  private static final Pattern TEXT =
      Pattern.compile("[0-9]{1,12} [a-z]+( \\w{1,32}){2} [0-9]{1,18} [01]( [0-9]{1,18}){2}");

  /** What the keys of the cluster are. */
  public enum Phase {
    /** They are its own. */
    NONE,
    /** They are no whole cut: a dump is being loaded, or the import has failed. */
    LOADING,
    /** The import takes them from cut to cut. If it was killed, they may lie between two. */
    FOLLOWING,
    /** They are a whole cut, and the import has stopped or waits for a promotion. */
    PAUSED,
    /** They are its own, but a promotion has yet to write the definitions. */
    PROMOTING,
    /** They have been its own since a promotion. */
    PROMOTED;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public static Standby of(ClusterSettings settings) {
    return settings.find(SETTING).map(Standby::parse).orElse(NONE);
  }

  /**
   * Reads a {@link #text}.
   *
   * @throws IllegalArgumentException if it is none
   */
  public static Standby parse(String text) {
    if (!TEXT.matcher(text).matches()) {
      throw new IllegalArgumentException("not the state of a standby");
    }
    String[] words = text.split(" ", -1);
    return new Standby(
        Long.parseLong(words[0]),
        Phase.valueOf(words[1].toUpperCase(Locale.ROOT)),
        words[2],
        words[3],
        Long.parseLong(words[4]),
        words[5].equals("1"),
        Long.parseLong(words[6]),
        Long.parseLong(words[7]));
  }

  public String text() {
    return Stream.of(
            serial, phase.word(), cluster, timeline, run, isReadOnly ? 1 : 0, cutTime, heldUntil)
        .map(String::valueOf)
        .collect(Collectors.joining(" "));
  }

  public boolean isStandby() {
    return phase != Phase.NONE && !isPromoted();
  }

  /** Whether a promotion is decided, even if it is incomplete. */
  public boolean isPromoted() {
    return phase == Phase.PROMOTING || phase == Phase.PROMOTED;
  }

  /** Whether a {@link #text} is what a running import reports every few seconds. */
  public static boolean isRoutine(String text) {
    return text.contains(" " + Phase.FOLLOWING.word() + " ") && text.endsWith(" 0");
  }

  /** The short form of a run that batches carry. It is positive, or 0 for the run 0. */
  public static int stamp(long run) {
    return run == 0 ? 0 : (int) (run % Integer.MAX_VALUE) + 1;
  }

  /** Whether a client may not write. {@code own} is the run that it has named, or 0. */
  public boolean refuses(long own) {
    return own == 0 ? isReadOnly && (isStandby() || phase == Phase.PROMOTING) : own != run;
  }

  /** The next state, with the same source. */
  public Standby next(Phase newPhase, long newRun, long newCutTime, long newHeldUntil) {
    return new Standby(
        serial + 1, newPhase, cluster, timeline, newRun, isReadOnly, newCutTime, newHeldUntil);
  }
}
