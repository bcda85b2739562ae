package io.pontoon.node.command;

import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.protocol.LongReply;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.ring.Database;
import io.pontoon.node.blocked.BlockedCommands;
import io.pontoon.node.store.Hashes;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.Lists;
import io.pontoon.node.store.Sets;
import io.pontoon.node.store.SortedSets;
import io.pontoon.node.store.memory.NativeMemory;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Writes stored values to the current command's reply within its size limits, and records which of
 * its bytes may differ between replicas. Short constant replies go straight to {@link
 * Execution#reply}.
 */
@NullMarked
public final class ReplyBuilder {
  /** Room beyond the limit on a reply, for the errors of a transaction's remaining commands. */
  private static final int LIMIT_MARGIN = 1 << 20;

  private final RespWriter reply;
  private final Keyspace keyspace;
  private final Args args;
  private final Limits limits;
  private final Scratch scratch;
  private final BooleanSupplier isStrict;
  private final BooleanSupplier hasConstantCharges;

  /**
   * Some replies differ in length between replicas, but all replicas must enforce size limits in
   * the same way. From cluster version 9, such a reply counts as this many bytes, whatever its real
   * length.
   */
  public static final int REPLICA_SPECIFIC_CHARGE = 256;

  private static final int KEEP_MIN = 128;
  private static final int ELEMENT_FRAMING_MAX = 64 << 10;

  /** The size of an empty string in a reply. */
  private static final int ELEMENT_BYTES_MIN = 6;

  private int replyStart;

  private int keepMax;

  private long replyMax;

  /**
   * The number of reply bytes that may differ between replicas. From cluster version 9, only the
   * difference between zero and nonzero matters.
   */
  private int replicaSpecificBytes;

  /**
   * The sum of the {@link #charge} values of the commands that are nested in the current command.
   */
  private int innerCharges;

  /**
   * The sum of the {@link #charge} values of the commands that ran before this one in the enclosing
   * transaction or script.
   */
  private int outerCharge;

  private boolean isRefusedForRoom;
  private LongConsumer beforeLongWork = bytes -> {};
  private long announcedBytes;
  private int longStringThreshold;
  private @Nullable LongStrings longStrings;

  /** Whether another replica may return the same elements in a different order. */
  private boolean orderMayDiffer;

  ReplyBuilder(
      RespWriter reply,
      Keyspace keyspace,
      Args args,
      Limits limits,
      Scratch scratch,
      BooleanSupplier isStrict,
      BooleanSupplier hasConstantCharges) {
    this.hasConstantCharges = hasConstantCharges;
    this.isStrict = isStrict;
    this.reply = reply;
    this.keyspace = keyspace;
    this.args = args;
    this.limits = limits;
    this.scratch = scratch;
  }

  /** Begins a reply at offset {@code start} of the buffer. */
  void reset(int start) {
    replyStart = start;
    announcedBytes = start == 0 ? 0 : announcedBytes;
    keepMax = Integer.MAX_VALUE;
    replyMax = limits.replyMax();
    replicaSpecificBytes = 0;
    innerCharges = 0;
    outerCharge = 0;
    orderMayDiffer = false;
    isRefusedForRoom = false;
    longStrings = null;
  }

  /** Writes the entire reply of a command that returns one long string. */
  public interface LongStrings {
    /**
     * Writes {@code count} bytes of the string from offset {@code from} as the reply. Returns false
     * after writing an error reply.
     */
    boolean write(long entry, int from, int count);
  }

  /**
   * Delegates strings longer than {@code from} to {@code writer}. Call it after {@link
   * Execution#begin}.
   */
  public void longStrings(int from, LongStrings writer) {
    longStringThreshold = from;
    longStrings = writer;
  }

  /**
   * Limits this nested command's reply to the space that is left in the reply of the enclosing
   * command.
   */
  public void beginWithin(ReplyBuilder outer) {
    int used = outer.charge();
    outerCharge = outer.outerCharge + used;
    keepMax = outer.keepMax == Integer.MAX_VALUE ? outer.keepMax : keepMax(outer.keepMax - used);
    replyMax = outer.replyMax - used;
  }

  /** Counts the reply of a nested command as a part of this one. */
  public void endWithin(ReplyBuilder inner) {
    innerCharges += inner.charge();
    replicaSpecificBytes += inner.replicaSpecificBytes;
    orderMayDiffer |= inner.orderMayDiffer;
  }

  /** Restores a limit that {@link #room} returned. */
  void restoreRoom(int room) {
    keepMax = room;
  }

  /**
   * Limits the reply to {@code room} bytes, because the group has to store it. A command with a
   * longer reply is refused, but very short replies always pass. Call it after {@link
   * Execution#begin}.
   */
  public void limit(int room) {
    keepMax = keepMax(room);
  }

  private static int keepMax(int room) {
    return Math.max(room, KEEP_MIN);
  }

  /**
   * The size in bytes that this reply counts against replicated limits. The result is the same on
   * all replicas. From cluster version 9, a reply that may differ between replicas counts as {@link
   * #REPLICA_SPECIFIC_CHARGE} instead of its length.
   */
  public int charge() {
    if (!isAlike() && hasConstantCharges.getAsBoolean()) {
      return REPLICA_SPECIFIC_CHARGE + innerCharges;
    }
    assert replicaSpecificBytes <= reply.length() || !isStrict.getAsBoolean()
        : "a removed reply is counted";
    return reply.length() - replyStart - replicaSpecificBytes;
  }

  /** Like {@link #fits}, for the complete reply of a command that contains other commands. */
  public boolean fitsCharge() {
    return fits((long) charge() - (reply.length() - replyStart));
  }

  /** Whether the reply is the same on all replicas. */
  public boolean isAlike() {
    return replicaSpecificBytes == 0 && !orderMayDiffer;
  }

  /** Whether the command was not executed because its reply exceeds the {@link #limit}. */
  public boolean isRefusedForRoom() {
    return isRefusedForRoom;
  }

  /** Whether the command was not executed because it reaches keys that it does not name. */
  public boolean needsOtherKeys() {
    return Signal.of(reply.array(), replyStart, reply.length() - replyStart)
        instanceof Signal.NeedsOtherKeys;
  }

  /** The size limit that {@link #limit} has set. */
  public int room() {
    return keepMax;
  }

  /** Writes an integer that may differ between replicas. */
  public void replicaSpecificInteger(long number) {
    int before = reply.length();
    reply.integer(number);
    replicaSpecificBytes += reply.length() - before;
  }

  /**
   * Called when this reply contains the reply of {@code waited}, a command that was blocked
   * earlier. The length of the contained reply may differ between replicas. So this reply takes the
   * {@link #charge} that was recorded for {@code waited}.
   */
  public void repliedAs(BlockedCommands.Command waited) {
    countsFor(waited.charge());
  }

  /**
   * Marks the reply as possibly different between replicas. Every replica then uses {@code bytes}
   * as the reply's {@link #charge}.
   */
  public void countsFor(int bytes) {
    replicaSpecificBytes = reply.length() - replyStart - bytes;
    orderMayDiffer = true;
  }

  /** Marks the order of the reply's elements as possibly different between replicas. */
  public void repliedInAnyOrder() {
    orderMayDiffer = true;
  }

  /** Marks the entire reply as possibly different between replicas. */
  public void repliedAtRandom() {
    replicaSpecificBytes = reply.length() - replyStart;
  }

  /** Writes an error that other replicas might not produce. */
  public void replicaSpecificError(String error) {
    int before = reply.length();
    reply.error(error);
    replicaSpecificBytes += reply.length() - before;
  }

  /**
   * Writes a string value, or nil for a missing key. Returns false if the value does not fit or the
   * entry is {@link Execution#WRONG_TYPE}; the reply is then an error.
   */
  public boolean value(long entry) {
    if (entry == Execution.WRONG_TYPE) {
      return false;
    }
    if (entry == Keyspace.ABSENT) {
      reply.nil();
      return true;
    }
    int length = keyspace.valueLength(entry);
    return part(entry, 0, length);
  }

  public boolean part(long entry, int from, int count) {
    if (longStrings != null && count > longStringThreshold && reply.length() == 0) {
      return longStrings.write(entry, from, count);
    }
    if (!fits(count, true)) {
      return false;
    }
    int at = reply.bulkSpace(count);
    keyspace.readValue(entry, from, reply.array(), at, count);
    return true;
  }

  /** Writes the current field's name. Returns false after writing an error reply. */
  public boolean name(Hashes field) {
    if (!fits(field.nameLength())) {
      return false;
    }
    int at = reply.bulkSpace(field.nameLength());
    field.readName(reply.array(), at);
    return true;
  }

  /** Writes the current field's value. Returns false after writing an error reply. */
  public boolean value(Hashes field) {
    if (!fits(field.valueLength(), true)) {
      return false;
    }
    int at = reply.bulkSpace(field.valueLength());
    field.readValue(reply.array(), at);
    return true;
  }

  /** Writes bytes from native memory. Returns false after writing an error reply. */
  public boolean bulk(long address, int length) {
    if (!fits(length, true)) {
      return false;
    }
    int at = reply.bulkSpace(length);
    NativeMemory.copyOut(address, reply.array(), at, length);
    return true;
  }

  /** Writes the current list element. Returns false after writing an error reply. */
  public boolean element(Lists element) {
    if (!fits(element.length(), true)) {
      return false;
    }
    int at = reply.bulkSpace(element.length());
    element.read(reply.array(), at);
    return true;
  }

  /** Writes the current member. Returns false after writing an error reply. */
  public boolean member(Sets member) {
    if (!fits(member.length())) {
      return false;
    }
    int at = reply.bulkSpace(member.length());
    member.read(reply.array(), at);
    return true;
  }

  /** Writes the current member. Returns false after writing an error reply. */
  public boolean member(SortedSets member) {
    if (!fits(member.length())) {
      return false;
    }
    int at = reply.bulkSpace(member.length());
    member.read(reply.array(), at);
    return true;
  }

  /** Writes the current member and its score; with {@code asPair}, as an array of two. */
  public boolean scored(SortedSets member, boolean asPair) {
    if (asPair) {
      reply.array(2);
    }
    double score = member.score();
    boolean written = member(member);
    if (written) {
      number(score);
    }
    return written;
  }

  /** Writes the key in argument {@code i} without its database prefix. */
  public void key(int i) {
    int prefix = Database.prefixLength(args.array(), args.offset(i), args.length(i));
    reply.bulk(args.array(), args.offset(i) + prefix, args.length(i) - prefix);
  }

  /** Writes an entry's key without its database prefix. Returns false if it does not fit. */
  public boolean key(long entry) {
    byte[] name = scratch.bytes(keyspace.keyLength(entry));
    int length = keyspace.keyLength(entry);
    keyspace.readKey(entry, name, 0);
    int prefix = Database.prefixLength(name, 0, length);
    if (!fits(length - prefix)) {
      return false;
    }
    reply.bulk(name, prefix, length - prefix);
    return true;
  }

  public void number(double value) {
    keyspace.effort().spend(Work.STEPS_OF_ELEMENT);
    reply.number(Doubles.text(value));
  }

  /**
   * Whether {@code more} bytes may be added to this command's reply. If not, the reply is replaced
   * by an error.
   */
  public boolean fits(long more) {
    return fits(more, false);
  }

  /**
   * {@code isElement} is true if the bytes are copied directly from the keyspace into the reply.
   */
  private boolean fits(long more, boolean isElement) {
    keyspace.effort().spend(Work.STEPS_OF_VISIT);
    long length = reply.length() - replyStart + more;
    // NOT_KEPT means that the group has no room to store the reply, so a retry may succeed. A reply
    // that need not be stored gets the size error below instead.
    if (length > keepMax && (keepMax < Integer.MAX_VALUE || !hasConstantCharges.getAsBoolean())) {
      fail(Errors.NOT_KEPT);
      isRefusedForRoom = true;
      return false;
    }
    if (length + 32 <= replyMax || (isElement && isOneElement(more))) {
      long all = reply.length() + more;
      if (all > LIMIT_MARGIN) {
        reply.expectAtMost(replyStart + replyMax + LIMIT_MARGIN);
      }
      if (all > LongReply.FROM && all > announcedBytes) {
        announcedBytes = 2 * all;
        beforeLongWork.accept(announcedBytes);
      }
      return true;
    }
    String remedy = limits.elementMax() == 0 ? "" : ", a quarter of a node's heap (-Xmx)";
    fail("ERR reply exceeds maximum allowed size (" + limits.replyMax() + " bytes)" + remedy);
    return false;
  }

  void beforeLongWork(LongConsumer listener) {
    beforeLongWork = listener;
  }

  /**
   * Whether an element of {@code more} bytes would make up almost the entire reply. Such a reply
   * may be longer than others, because its buffer grows only once.
   */
  private boolean isOneElement(long more) {
    int before =
        hasConstantCharges.getAsBoolean()
            ? outerCharge + reply.length() - replyStart
            : reply.length();
    return more <= limits.elementMax() && more > replyMax / 2 && before < ELEMENT_FRAMING_MAX;
  }

  /** Like {@link #fits}, for {@code count} elements of the smallest possible size. */
  public boolean fitsElements(long count) {
    return fits(Math.min(count, Integer.MAX_VALUE) * ELEMENT_BYTES_MIN);
  }

  /** Whether a string may have this length. If not, writes an error reply. */
  public boolean stringFits(long length) {
    if (length <= limits.stringMax()) {
      return true;
    }
    reply.error(Errors.STRING_TOO_LONG);
    return false;
  }

  /** Removes the reply that this command has written so far. */
  public void discard() {
    reply.truncate(replyStart);
    replicaSpecificBytes = 0;
    innerCharges = 0;
    orderMayDiffer = false;
  }

  /**
   * Removes the reply that begins at {@code start}, so that another reply can replace it. The
   * removed reply's length may differ between replicas. From cluster version 8, that length
   * therefore has no effect on the new reply's {@link #charge}.
   */
  public void replaceFrom(int start) {
    reply.truncate(start);
    if (isStrict.getAsBoolean()) {
      orderMayDiffer = !isAlike();
      replicaSpecificBytes = 0;
      innerCharges = 0;
    }
  }

  /** Replaces the reply that this command has written so far with an error. */
  public void fail(String error) {
    replaceFrom(replyStart);
    reply.error(error);
  }

  /**
   * Writes the numbers collected in {@link Scratch}: as an array if {@code all} is set, and
   * otherwise as one integer or nil.
   */
  public void foundNumbers(boolean all) {
    if (all) {
      reply.array(scratch.foundCount());
    } else if (scratch.foundCount() == 0) {
      reply.nil();
    }
    for (int i = 0; i < scratch.foundCount(); i++) {
      reply.integer(scratch.found(i));
    }
  }

  /** Writes the keys of the entries collected in {@link Scratch} as an array. */
  public boolean foundKeys() {
    reply.array(scratch.foundCount());
    for (int i = 0; i < scratch.foundCount(); i++) {
      if (!key(scratch.found(i))) {
        return false;
      }
    }
    return true;
  }
}
