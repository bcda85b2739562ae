package io.pontoon.common.command.wire;

/**
 * Why a group does not take part in a transaction over several groups, in place of the replies of
 * its commands. Nothing of them was done, and nothing will be. An error of RESP in that place is a
 * refusal, too, and meant for the client.
 */
public enum Refusal implements Signal {
  /** Others have its keys. */
  LOCKED,
  /** A watched key has changed, or a key is there that must not be. */
  CHANGED,
  /** A slot is not here any more, or not yet. */
  MOVED,
  /** The transaction has been given up, since its router was taken for dead. */
  ENDED;

  @Override
  public byte[] reply() {
    return Marker.REFUSAL.begin(0).put((byte) ordinal()).array();
  }
}
