package io.pontoon.node.command;

import io.pontoon.common.ring.OwnedSlots;
import org.jspecify.annotations.NullMarked;

/**
 * What scripts need besides the keyspace: the group's sources and clock, and the budgets exceeded
 * in this batch.
 */
@NullMarked
public final class ScriptState {
  /** The {@link Work} that is counted for a script that exceeds its budget and is undone. */
  private static final long OVERRUN_STEPS = 2_000_000;

  private final Execution x;
  private ScriptSources sources = new ScriptSources();

  private ScriptClock scriptClock = new ScriptClock();

  private ScriptEffects effects = new ScriptEffects();
  private OwnedSlots slots = OwnedSlots.NONE;
  private boolean reachesAllKeys;
  private boolean overMemory;
  private boolean inReservedRun;

  private boolean calledByScript;
  private boolean isPlanned;

  /**
   * The count of {@link #overruns} for read-only scripts. Not all replicas run those scripts, so
   * their overruns must not affect the budgets of writing scripts.
   */
  private int readOverruns;

  private int writeOverruns;

  ScriptState(Execution x) {
    this.x = x;
  }

  void reset() {
    overMemory = false;
    inReservedRun = false;
    calledByScript = false;
    isPlanned = false;
    reachesAllKeys = false;
  }

  void beginBatch() {
    readOverruns = 0;
    writeOverruns = 0;
  }

  void beginCall() {
    calledByScript = true;
  }

  /** Sets the group's store of script source texts. */
  public void sources(ScriptSources kept) {
    sources = kept;
  }

  public ScriptSources sources() {
    return sources;
  }

  /**
   * Sets the object in which the group's leader records the effects of scripts, and from which
   * followers replay them.
   */
  public void effects(ScriptEffects ofGroup) {
    effects = ofGroup;
  }

  public ScriptEffects effects() {
    return effects;
  }

  /** Sets the group's slots. */
  public void slots(OwnedSlots ofGroup) {
    slots = ofGroup;
  }

  public OwnedSlots slots() {
    return slots;
  }

  /**
   * Lets the current command read keys that it does not name. The caller guarantees that this group
   * owns all slots and that no key is locked. Call it after {@link Execution#beginCall}.
   */
  public void reachAllKeys() {
    reachesAllKeys = true;
  }

  /** Whether the current command may read keys that it does not name. */
  public boolean reachesAllKeys() {
    return reachesAllKeys;
  }

  /** Sets the group's clock for scripts. */
  public void clock(ScriptClock ofGroup) {
    scriptClock = ofGroup;
  }

  public ScriptClock clock() {
    return scriptClock;
  }

  /**
   * Sets whether the leader was over its memory limit when it proposed the command. A script checks
   * this flag itself. Call it after {@link Execution#begin}.
   */
  public void overMemory(boolean isOver) {
    overMemory = isOver;
  }

  /**
   * Sets whether the connection's later commands are already executing in other groups. Call it
   * after {@link Execution#begin}.
   */
  public void inReservedRun(boolean isReserved) {
    inReservedRun = isReserved;
  }

  /**
   * Whether the client's later commands would still be executed if this script were refused. A
   * retry of the script would then run after those commands, out of order. This also applies to
   * read-only scripts, because only one replica executes them.
   */
  public boolean mayBeOvertaken() {
    return (x.isRead() || inReservedRun) && x.settings().hasUnbrokenRuns();
  }

  /** How many scripts before the current one have exceeded their budgets in this batch. */
  public int overruns() {
    return x.isRead() ? readOverruns : writeOverruns;
  }

  /** Records that the current script has exceeded its budget. */
  public void overrun() {
    x.work().add(OVERRUN_STEPS);
    if (x.isRead()) {
      readOverruns++;
    } else {
      writeOverruns++;
    }
  }

  /**
   * Marks the command as one call of a transaction that a router has planned. The reply of such a
   * call goes to the router, not to a client. Call this method after {@link Execution#begin}.
   */
  public void markPlanned() {
    isPlanned = true;
  }

  public boolean isPlanned() {
    return isPlanned;
  }

  public boolean isCalledByScript() {
    return calledByScript;
  }

  public boolean isOverMemory() {
    return overMemory;
  }
}
