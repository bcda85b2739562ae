package io.pontoon.common.command.wire;

/**
 * Why a group has not run a script, in place of its reply. Nothing of it was done. No client sees
 * this: the router sends the source, or runs the script itself.
 */
public enum ScriptRefusal implements Signal {
  /** The group does not have the source. */
  NO_SOURCE,
  /** A transaction holds a key that the script has not declared. */
  LOCKED,
  /**
   * It needs keys of another group or of a frozen slot, or something that only a router or a single
   * replica knows.
   */
  NOT_LOCAL,
  /** It needs more steps or memory than a script gets at apply. */
  OVER_BUDGET,
  /** It calls what its user may not. The router runs it, and so has the denial in its log. */
  DENIED,
  /** It has spent much of its budget on keys of the group, which can run it in slices. */
  TOO_LONG;

  @Override
  public byte[] reply() {
    return Marker.SCRIPT_REFUSAL.begin(0).put((byte) ordinal()).array();
  }
}
