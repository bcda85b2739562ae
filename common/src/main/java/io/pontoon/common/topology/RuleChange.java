package io.pontoon.common.topology;

import io.pontoon.common.codec.WhenAbsent;
import io.pontoon.common.ring.PrefixRules;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The latest change of a cluster's prefix rules: a two-phase commit among all groups, with the map
 * as its commit record. No slot starts to move while it is in progress.
 *
 * @param number counts the changes, refused ones too
 * @param next the rules that it introduces
 * @param done the groups that have completed the phase
 * @param keys how many of their keys change their slot
 * @param bytes the size of those keys and their values
 * @param refusal why it was aborted; empty if it was not
 */
@NullMarked
public record RuleChange(
    long number,
    Phase phase,
    PrefixRules next,
    List<Integer> done,
    long keys,
    long bytes,
    String refusal) {
  /**
   * The most keys that one rule change may move, because a group stores all the keys that it
   * receives in one log entry.
   */
  public static final int KEYS_MAX = 100_000;

  /**
   * The most bytes that one rule change may move, because commands wait while the keys are copied.
   */
  public static final int BYTES_MAX = 32 << 20;

  /** How long the groups may take to find the keys whose slot changes. */
  public static final long SURVEY_MILLIS = 60_000;

  /**
   * How long the groups may be frozen before the change is aborted: half of the routers' default
   * deadline.
   */
  public static final long COPY_MILLIS = 2_500;

  @WhenAbsent public static final RuleChange NONE = begin(0, Phase.OVER, PrefixRules.NONE);

  /** The ordinals are encoded, so the order must not change. */
  public enum Phase {
    /** Complete, or aborted. */
    OVER,
    /** The groups find the keys that change their slot, and keep serving commands. */
    SURVEY,
    /**
     * The groups stop serving commands, and copy the keys whose slot changes into the logs of their
     * new groups.
     */
    COPY,
    /**
     * The change is committed. Routers use the new rules, and each group uses them as soon as it
     * has switched.
     */
    SWITCH
  }

  public RuleChange {
    done = List.copyOf(done);
  }

  /** A change at the start of a phase. */
  public static RuleChange begin(long number, Phase phase, PrefixRules next) {
    return new RuleChange(number, phase, next, List.of(), 0, 0, "");
  }

  public boolean isInProgress() {
    return phase != Phase.OVER;
  }

  /** Whether the change is committed or aborted. */
  public boolean isDecided() {
    return phase == Phase.OVER || phase == Phase.SWITCH;
  }

  /** This change with one more group that has completed the phase. */
  public RuleChange doneBy(int group, long itsKeys, long itsBytes) {
    List<Integer> more = new ArrayList<>(done);
    more.add(group);
    return new RuleChange(number, phase, next, more, keys + itsKeys, bytes + itsBytes, "");
  }

  public RuleChange refused(String why) {
    return new RuleChange(number, Phase.OVER, next, List.of(), 0, 0, why);
  }

  /** The data groups that have not completed the phase. */
  public List<Integer> awaited(List<GroupInfo> groups) {
    return groups.stream()
        .map(GroupInfo::id)
        .filter(id -> id != GroupInfo.META && !done.contains(id))
        .toList();
  }
}
