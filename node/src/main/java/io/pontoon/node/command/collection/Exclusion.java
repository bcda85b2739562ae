package io.pontoon.node.command.collection;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.TreeSet;

/**
 * Of a difference: the members of the first set that others have too. Gathered where the others are
 * small together, so that the members of a large set need not be looked for in each of thousands.
 */
public final class Exclusion {
  /** What a member takes on the heap beside its bytes. */
  private static final int OVERHEAD = 112;

  private final TreeSet<ByteBuffer> members = new TreeSet<>();
  private long room;

  /** {@code room}: how many bytes of heap it may take. */
  public Exclusion(long room) {
    this.room = room;
  }

  /** Whether it is less work to look at all members of the others than to ask each of them. */
  public static boolean pays(long first, int others, long membersOfOthers) {
    return membersOfOthers < first * others;
  }

  /** Returns whether there was room. */
  public boolean add(byte[] member, int length) {
    room -= OVERHEAD + length;
    if (room >= 0) {
      members.add(ByteBuffer.wrap(Arrays.copyOf(member, length)));
    }
    return room >= 0;
  }

  public boolean has(byte[] member, int length) {
    return members.contains(ByteBuffer.wrap(member, 0, length));
  }
}
