package io.pontoon.node.command;

import io.pontoon.common.ring.OwnedSlots;
import org.jspecify.annotations.NullMarked;

/**
 * What scripts need besides the keyspace: the group's sources and clock, and the budgets exceeded
 * in this batch.
 */
@NullMarked
public final class ScriptState {
  /** The steps that are counted for a script that exceeds its budget and is undone. */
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
   * See {@link #overruns}. Read-only scripts are counted separately, because not all replicas run
   * them.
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

  /** Sets the sources of scripts that the group keeps. */
  public void sources(ScriptSources kept) {
    sources = kept;
  }

  public ScriptSources sources() {
    return sources;
  }

  /** Sets where the group's scripts record their effects, or find them. */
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
   * Declares that this group has all keys of the cluster and that none is locked. Call it after
   * {@link Execution#beginCall}.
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
   * Sets whether the leader was over its memory limit, which a script checks for itself. Call it
   * after {@link Execution#begin}.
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
   * Whether the connection's later commands would be executed even if this script were refused.
   * That always holds for a read, because only one replica executes it.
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
   * Marks the command as part of a router's plan, so its reply goes to that router. Call it after
   * {@link Execution#begin}.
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
