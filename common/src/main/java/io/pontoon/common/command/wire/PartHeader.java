package io.pontoon.common.command.wire;

import io.pontoon.common.resp.Args;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * What stands first in a part of a transaction over several groups (the internal row {@code
 * prepare}), before its keys and commands.
 *
 * @param flags see the constants
 * @param loop the router loop that leads the transaction
 * @param number of the attempt at that loop; each has its own
 * @param known an index of the group's log that the router knew when the attempt began
 * @param watches the ID of the watch of each watched key. Those keys are the last ones of the part
 * @param groups all groups that have a part
 */
public record PartHeader(
    int flags, long loop, long number, long known, List<Long> watches, List<Integer> groups) {
  /** It may wait for its keys; others are refused then. */
  public static final int WAITS = 1;

  /**
   * It is refused when one of its commands answers an error. With {@link #HOLDS}, in a group that
   * holds keys for it already, it also shows that the transaction is copying values.
   */
  public static final int NO_ERRORS = 2;

  /** It is refused when one of its keys is there. */
  public static final int NEW_KEYS = 4;

  /** It holds its keys, and another one with the same number brings what is to be done to them. */
  public static final int HOLDS = 8;

  /**
   * It needs all keys of the group. Its commands are not tried, since that would take as long as
   * doing them: they are carried out when it is committed, and that is when they are answered.
   */
  public static final int ALL_KEYS = 16;

  /**
   * It has held its keys, and is carried out by the time and chance that it had then: so its
   * commands answer what they answered before.
   */
  public static final int AS_HELD = 32;

  /**
   * With {@link #HOLDS}: it locks the group's undo journal too. Its planned commands, or a slice of
   * its script, are executed at once and undone if the transaction aborts. Since cluster version 6.
   */
  public static final int IN_PLACE = 64;

  /** It shares none of its keys with readers: a command changes more than its row says. */
  public static final int EXCLUSIVE = 128;

  private static final int FIXED = 1 + 4 * Long.BYTES + Integer.BYTES;

  public PartHeader {
    watches = List.copyOf(watches);
    groups = List.copyOf(groups);
  }

  /** The header of a part whose last {@code watched} keys have one watch; 0 for none. */
  public PartHeader(
      int flags,
      long loop,
      long number,
      long known,
      long watch,
      int watched,
      List<Integer> groups) {
    this(flags, loop, number, known, Collections.nCopies(watch == 0 ? 0 : watched, watch), groups);
  }

  /** Whether the watched keys belong to several watches; see {@code SHARED_WATCHES}. */
  public boolean hasSeveralWatches() {
    return watches.stream().anyMatch(each -> !each.equals(watches.getFirst()));
  }

  public boolean has(int flag) {
    return (flags & flag) != 0;
  }

  /** Whether the header that argument 0 holds has this flag. */
  public static boolean has(Args args, int flag) {
    return (args.array()[args.offset(0)] & flag) != 0;
  }

  /** Several watches are listed after their negated count; a single one precedes its count. */
  public byte[] encode() {
    int listed = hasSeveralWatches() ? watches.size() : 0;
    ByteBuffer to =
        ByteBuffer.allocate(FIXED + Long.BYTES * listed + Integer.BYTES * groups.size());
    to.put((byte) flags).putLong(loop).putLong(number).putLong(known);
    if (listed > 0) {
      watches.forEach(to.putLong(0).putInt(-listed)::putLong);
    } else {
      to.putLong(watches.isEmpty() ? 0 : watches.getFirst()).putInt(watches.size());
    }
    groups.forEach(to::putInt);
    return to.array();
  }

  /** Whether so many bytes can be a header. */
  public static boolean isLength(int bytes) {
    return bytes > FIXED && (bytes - FIXED) % Integer.BYTES == 0;
  }

  /** Reads the header that argument 0 holds. */
  public static PartHeader read(Args args) {
    ByteBuffer from = ByteBuffer.wrap(args.array(), args.offset(0), args.length(0));
    int flags = from.get();
    long loop = from.getLong();
    long number = from.getLong();
    long known = from.getLong();
    long watch = from.getLong();
    int watched = from.getInt();
    // The counts are limited so that a damaged header cannot make apply fail.
    List<Long> watches = new ArrayList<>();
    for (int i = 0; i > watched && from.remaining() > Long.BYTES; i--) {
      watches.add(from.getLong());
    }
    if (watch != 0 && watched > 0) {
      watches = Collections.nCopies(Math.min(watched, args.count()), watch);
    }
    Integer[] groups = new Integer[from.remaining() / Integer.BYTES];
    for (int i = 0; i < groups.length; i++) {
      groups[i] = from.getInt();
    }
    return new PartHeader(flags, loop, number, known, watches, List.of(groups));
  }
}
