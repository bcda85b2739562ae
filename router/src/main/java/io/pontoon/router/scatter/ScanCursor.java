package io.pontoon.router.scatter;

import io.pontoon.common.command.wire.GroupCursor;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.reply.ReplyComposer;
import io.pontoon.router.read.WholeNumber;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Where a SCAN goes on before cluster version 7: one group after the other by id; a removed group
 * is skipped. As a number it holds the group in its upper 16 bits and the significant bits of the
 * {@link GroupCursor} in the lower 30. So it has at most 14 digits, which Lua's {@code tostring}
 * and {@code cjson} keep. Up to cluster version 5 it holds all 48 bits of the group's cursor; both
 * forms are read.
 *
 * <p>A call that begins a group asks the following groups too, so that small groups fill one page
 * together.
 */
public final class ScanCursor implements ScanCall {
  private static final int SHORT_BITS = GroupCursor.BITS - GroupCursor.ZERO_BITS;
  private static final long OWN = (1L << GroupCursor.BITS) - 1;
  private static final int COUNT_DEFAULT = 10;

  /** Pages behind the first full one are dropped, so a large COUNT asks fewer groups at once. */
  private static final int KEYS_AT_ONCE = 1 << 16;

  private static final int GROUPS_AT_ONCE_MIN = 16;
  private static final int GROUPS_AT_ONCE_MAX = 1024;

  private final Args args;
  private final int[] groups;
  private final int first;
  private final long own;
  private final long count;
  private final boolean isShort;
  private List<byte[]> taken = List.of();

  private ScanCursor(Args args, int[] groups, int first, long own, boolean isShort) {
    this.args = args.copy();
    this.groups = groups;
    this.first = first;
    this.own = own;
    this.count = count(args);
    this.isShort = isShort;
  }

  /**
   * Reads the arguments of a client's SCAN; null when its cursor is no number. At the end of the
   * last group there is nothing more to find.
   *
   * @param groups ascending, at least one
   * @param version the cluster version
   */
  public static ScanCursor of(Args args, int[] groups, int version) {
    Long given = parse(args.text(0));
    if (given == null) {
      return null;
    }
    long cursor = given;
    if (cursor >>> GroupCursor.BITS == 0) {
      cursor <<= GroupCursor.ZERO_BITS; // the long form never has group 0
    }
    int found = Arrays.binarySearch(groups, (int) (cursor >>> GroupCursor.BITS));
    int index = found >= 0 ? found : -found - 1;
    boolean isShort = version >= ClusterVersion.SHORT_CURSORS;
    return index == groups.length
        ? new ScanCursor(args, groups, index - 1, OWN, isShort)
        : new ScanCursor(args, groups, index, found >= 0 ? cursor & OWN : 0, isShort);
  }

  /** Reads a cursor as strtoul does; null if it is not a number. */
  static Long parse(String text) {
    if (!text.matches("([-+]?[0-9]+)?")) {
      return null;
    }
    try {
      long cursor = text.isEmpty() ? 0 : Long.parseUnsignedLong(text.replaceFirst("^[-+]", ""));
      return text.startsWith("-") ? -cursor : cursor;
    } catch (NumberFormatException e) {
      return null;
    }
  }

  /** The arguments of a SCAN with at least this COUNT. Those with an error keep it. */
  public static Args withCount(Args args, long least) {
    if (args.count() % 2 == 0 || count(args) >= least) {
      return args;
    }
    List<byte[]> words = new ArrayList<>();
    for (int i = 0; i < args.count(); i++) {
      words.add(args.bytes(i));
    }
    words.add("COUNT".getBytes(StandardCharsets.US_ASCII));
    words.add(Long.toString(least).getBytes(StandardCharsets.US_ASCII));
    return Args.of(words);
  }

  /** The groups reply with the error when it is not valid. */
  static long count(Args args) {
    long count = COUNT_DEFAULT;
    for (int i = 1; i + 1 < args.count(); i += 2) {
      if (args.is(i, "COUNT")) {
        long given = WholeNumber.of(args, i + 1);
        count = given == WholeNumber.NONE ? COUNT_DEFAULT : Math.max(1, given);
      }
    }
    return count;
  }

  /** The groups that this call asks, ascending. */
  public int[] groups() {
    return Arrays.copyOfRange(groups, first, end());
  }

  private int end() {
    return Math.min(groups.length, first + (own == 0 ? atOnce(count) : 1));
  }

  /** How many requests one round may have. */
  static int atOnce(long count) {
    return Math.clamp(KEYS_AT_ONCE / count, GROUPS_AT_ONCE_MIN, GROUPS_AT_ONCE_MAX);
  }

  @Override
  public List<Request> next(int most) {
    Args own = argsForGroups();
    return Arrays.stream(groups()).mapToObj(group -> new Request(group, own)).toList();
  }

  @Override
  public boolean take(List<byte[]> replies) {
    taken = replies;
    return false;
  }

  @Override
  public boolean isStalled() {
    return false;
  }

  @Override
  public void write(ReplyComposer to) {
    write(taken, to);
  }

  /** The arguments of SCAN as each of these groups is to get them. */
  public Args argsForGroups() {
    List<byte[]> words = new ArrayList<>();
    words.add(Long.toString(own).getBytes(StandardCharsets.US_ASCII));
    for (int i = 1; i < args.count(); i++) {
      words.add(args.bytes(i));
    }
    return Args.of(words);
  }

  /**
   * Writes one page of what the groups have replied: up to the first group that has more keys, or
   * until there are COUNT of them.
   */
  public void write(List<byte[]> replies, ReplyComposer to) {
    int used = 0;
    int keys = 0;
    long next = 0;
    while (used < replies.size() && next == 0 && (keys < count || isEmptyEnd(replies.get(used)))) {
      byte[] reply = replies.get(used++);
      next = ScanReply.cursor(reply);
      keys += ScanReply.keys(reply);
    }
    int index = next == 0 ? first + used : first + used - 1;
    to.writer().array(2);
    to.writer()
        .bulk(index == groups.length ? "0" : Long.toUnsignedString(encode(groups[index], next)));
    ScanReply.writeKeys(replies.subList(0, used), to);
  }

  /** Bits are never dropped: a scan that went back with each call might not end. */
  private long encode(int group, long next) {
    return isShort && Long.numberOfTrailingZeros(next) >= GroupCursor.ZERO_BITS
        ? (long) group << SHORT_BITS | next >>> GroupCursor.ZERO_BITS
        : (long) group << GroupCursor.BITS | next;
  }

  private static boolean isEmptyEnd(byte[] reply) {
    return ScanReply.cursor(reply) == 0 && ScanReply.keys(reply) == 0;
  }
}
