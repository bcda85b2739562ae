package io.pontoon.common.command.wire;

import java.nio.charset.StandardCharsets;

/**
 * What a group says of a command whose router does not know what became of it, as a simple string
 * of RESP; {@link #DONE} has the reply behind it, where that is known.
 */
public enum Outcome {
  /** It was carried out. */
  DONE,
  /** It was not carried out, and never will be. */
  NEVER,
  /** It may be carried out yet. */
  OPEN,
  /** That was so long ago that the group has forgotten it. */
  FORGOTTEN;

  private static final Outcome[] ALL = values();

  private final byte[] word = ("+" + name() + "\r\n").getBytes(StandardCharsets.US_ASCII);

  /** Must not be modified. */
  public byte[] word() {
    return word;
  }

  /** Null when what a group has said is none of these. */
  public static Outcome of(byte[] said, int offset, int length) {
    for (Outcome each : ALL) {
      int end = each.word.length;
      if (length >= end && java.util.Arrays.equals(said, offset, offset + end, each.word, 0, end)) {
        return each;
      }
    }
    return null;
  }
}
