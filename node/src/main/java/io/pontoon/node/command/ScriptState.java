package io.pontoon.node.command;

import io.pontoon.common.ring.OwnedSlots;
import org.jspecify.annotations.NullMarked;

/**
 * What scripts need besides the keyspace: the group's sources and clock, and the budgets exceeded
 * in this batch.
 */
@NullMarked
public final class ScriptState {
  /** The budget that a script has used up when it is undone. */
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

  /** See {@link #overruns}. Those that only read count apart, since not all replicas run them. */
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
   * After {@link Execution#beginCall}: the group has all keys of the cluster, and none is locked.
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
   * After {@link Execution#begin}: whether the leader was short of memory. A script decides what
   * follows.
   */
  public void overMemory(boolean isOver) {
    overMemory = isOver;
  }

  /** After {@link Execution#begin}: whether later commands execute in other groups meanwhile. */
  public void inReservedRun(boolean isReserved) {
    inReservedRun = isReserved;
  }

  /**
   * Whether a refusal of the current script would not stop the commands behind it. That of a read
   * never does, because only one replica executes it.
   */
  public boolean mayBeOvertaken() {
    return (x.isRead() || inReservedRun) && x.settings().hasUnbrokenRuns();
  }

  /** How many scripts before the current one have exceeded their budgets in this batch. */
  public int overruns() {
    return x.isRead() ? readOverruns : writeOverruns;
  }

  /** The current script has exceeded its budget. */
  public void overrun() {
    x.work().add(OVERRUN_STEPS);
    if (x.isRead()) {
      readOverruns++;
    } else {
      writeOverruns++;
    }
  }

  /** After {@link Execution#begin}: a router has planned the command, and reads its reply. */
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
