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
  private final RespWriter reply;
  private final Keyspace keyspace;
  private final Args args;
  private final Limits limits;
  private final Scratch scratch;
  private final BooleanSupplier isStrict;
  private final BooleanSupplier hasConstantCharges;

  /** What a reply counts for that may differ between replicas, from cluster version 9. */
  public static final int UNLIKE_CHARGE = 256;

  private static final int KEPT_ALWAYS = 128;
  private static final int ELEMENT_FRAME = 64 << 10;

  /** What an empty string takes in a reply. */
  private static final int ELEMENT_LEAST = 6;

  private int replyStart;

  private int keepMax;

  private long replyMax;

  /** Bytes that differ between replicas. Only entries before cluster version 9 use their number. */
  private int ownBytes;

  /** What the replies of the commands within this one count for. It only grows by their charges. */
  private int innerCharges;

  /** What the replies before this one count for, within the command that holds them. */
  private int outerCharge;

  private boolean isRefusedForRoom;
  private LongConsumer beforeLongWork = bytes -> {};
  private long announced;
  private int longFrom;
  private @Nullable LongStrings longStrings;

  /** On another replica the reply may hold the same in another order. */
  private boolean inAnyOrder;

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
    announced = start == 0 ? 0 : announced;
    keepMax = Integer.MAX_VALUE;
    replyMax = limits.replyMax();
    ownBytes = 0;
    innerCharges = 0;
    outerCharge = 0;
    inAnyOrder = false;
    isRefusedForRoom = false;
    longStrings = null;
  }

  /** Writes the whole reply of a command that returns one long string. */
  public interface LongStrings {
    /** Returns false when the reply is an error. */
    boolean write(long entry, int from, int count);
  }

  /** After {@link Execution#begin}: a string longer than {@code from} is left to {@code writer}. */
  public void longStrings(int from, LongStrings writer) {
    longFrom = from;
    longStrings = writer;
  }

  /** Limits this reply to what is left of the reply that contains it. */
  void beginWithin(ReplyBuilder outer) {
    int used = outer.charge();
    outerCharge = outer.outerCharge + used;
    keepMax = outer.keepMax == Integer.MAX_VALUE ? outer.keepMax : keepMax(outer.keepMax - used);
    replyMax = outer.replyMax - used;
  }

  void endWithin(ReplyBuilder inner) {
    innerCharges += inner.charge();
    ownBytes += inner.ownBytes;
    inAnyOrder |= inner.inAnyOrder;
  }

  /** Restores a limit that {@link #room} returned. */
  void restoreRoom(int room) {
    keepMax = room;
  }

  /**
   * After {@link Execution#begin}: the reply will be kept, and there is room for so many bytes. A
   * command that would answer with a longer value is refused; what is short always passes.
   */
  public void limit(int room) {
    keepMax = keepMax(room);
  }

  private static int keepMax(int room) {
    return Math.max(room, KEPT_ALWAYS);
  }

  /**
   * What the reply counts for against replicated bounds, which is the same on all replicas. From
   * cluster version 9 the length of a reply that is not {@link #isAlike} has no part in it.
   */
  public int charge() {
    if (!isAlike() && hasConstantCharges.getAsBoolean()) {
      return UNLIKE_CHARGE + innerCharges;
    }
    assert ownBytes <= reply.length() || !isStrict.getAsBoolean() : "a removed reply is counted";
    return reply.length() - replyStart - ownBytes;
  }

  /** As {@link #fits}, for the whole reply of a command that holds others. */
  public boolean fitsCharge() {
    return fits((long) charge() - (reply.length() - replyStart));
  }

  /** Whether the reply is the same on all replicas. */
  public boolean isAlike() {
    return ownBytes == 0 && !inAnyOrder;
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

  /** The room for the reply that {@link #limit} has left. */
  public int room() {
    return keepMax;
  }

  /** Writes a number that only this replica knows. */
  public void ownInteger(long number) {
    int before = reply.length();
    reply.integer(number);
    ownBytes += reply.length() - before;
  }

  /**
   * The reply holds that of a command which has waited, and may be another one on another replica.
   * It counts for as much as that did.
   */
  public void repliedAs(BlockedCommands.Command waited) {
    countsFor(waited.charge());
  }

  /** The reply may be another one on another replica, and counts for so many bytes on all. */
  public void countsFor(int bytes) {
    ownBytes = reply.length() - replyStart - bytes;
    inAnyOrder = true;
  }

  /** Another replica may answer the same in another order. */
  public void repliedInAnyOrder() {
    inAnyOrder = true;
  }

  /** Another replica may answer something else to this command. */
  public void repliedAtRandom() {
    ownBytes = reply.length() - replyStart;
  }

  /** Answers an error that another replica may not. */
  public void failOwn(String error) {
    int before = reply.length();
    reply.error(error);
    ownBytes += reply.length() - before;
  }

  /**
   * Writes a string value, or nil for no entry; false when it does not fit, or is {@link
   * Execution#WRONG_TYPE}: then the error is the reply.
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
    if (longStrings != null && count > longFrom && reply.length() == 0) {
      return longStrings.write(entry, from, count);
    }
    if (!fits(count, true)) {
      return false;
    }
    int at = reply.bulkSpace(count);
    keyspace.readValue(entry, from, reply.array(), at, count);
    return true;
  }

  /** Writes the name of a field that was found; false when the error is the reply. */
  public boolean name(Hashes field) {
    if (!fits(field.nameLength())) {
      return false;
    }
    int at = reply.bulkSpace(field.nameLength());
    field.readName(reply.array(), at);
    return true;
  }

  /** Writes the value of a field that was found; false when the error is the reply. */
  public boolean value(Hashes field) {
    if (!fits(field.valueLength(), true)) {
      return false;
    }
    int at = reply.bulkSpace(field.valueLength());
    field.readValue(reply.array(), at);
    return true;
  }

  /** Writes stored bytes; false when the error is the reply. */
  public boolean bulk(long address, int length) {
    if (!fits(length, true)) {
      return false;
    }
    int at = reply.bulkSpace(length);
    NativeMemory.copyOut(address, reply.array(), at, length);
    return true;
  }

  /** Writes an element that was sought; false when the error is the reply. */
  public boolean element(Lists element) {
    if (!fits(element.length(), true)) {
      return false;
    }
    int at = reply.bulkSpace(element.length());
    element.read(reply.array(), at);
    return true;
  }

  /** Writes a member that was found; false when the error is the reply. */
  public boolean member(Sets member) {
    if (!fits(member.length())) {
      return false;
    }
    int at = reply.bulkSpace(member.length());
    member.read(reply.array(), at);
    return true;
  }

  /** Writes a member that was found; false when the error is the reply. */
  public boolean member(SortedSets member) {
    if (!fits(member.length())) {
      return false;
    }
    int at = reply.bulkSpace(member.length());
    member.read(reply.array(), at);
    return true;
  }

  /** As {@link #member}, with the score behind it; {@code asPair}: both in an array. */
  public boolean scored(SortedSets member, boolean asPair) {
    if (asPair) {
      reply.array(2);
    }
    double score = member.score();
    boolean fitted = member(member);
    if (fitted) {
      number(score);
    }
    return fitted;
  }

  /** Writes the key that argument {@code i} names, as the client knows it. */
  public void key(int i) {
    int prefix = Database.prefixLength(args.array(), args.offset(i), args.length(i));
    reply.bulk(args.array(), args.offset(i) + prefix, args.length(i) - prefix);
  }

  /** Writes the key of an entry as the client knows it; false when it does not fit. */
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
   * Whether {@code more} bytes of content may be added to this command's reply; if not, the error
   * replaces all of it.
   */
  public boolean fits(long more) {
    return fits(more, false);
  }

  /** {@code isElement}: whether the bytes go straight from the keyspace into the reply. */
  private boolean fits(long more, boolean isElement) {
    keyspace.effort().spend(Work.STEPS_OF_VISIT);
    long length = reply.length() - replyStart + more;
    // Without a limit for keeping it, such a reply is too long whenever it is sent.
    if (length > keepMax && (keepMax < Integer.MAX_VALUE || !hasConstantCharges.getAsBoolean())) {
      fail(Errors.NOT_KEPT);
      isRefusedForRoom = true;
      return false;
    }
    if (length + 32 <= replyMax || (isElement && isOneElement(more))) {
      long all = reply.length() + more;
      if (all > LongReply.FROM && all > announced) {
        announced = 2 * all;
        beforeLongWork.accept(announced);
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

  /** Whether the reply is little else than one element: its buffer then grows only once. */
  private boolean isOneElement(long more) {
    int before =
        hasConstantCharges.getAsBoolean()
            ? outerCharge + reply.length() - replyStart
            : reply.length();
    return more <= limits.elementMax() && more > replyMax / 2 && before < ELEMENT_FRAME;
  }

  /**
   * As {@link #fits}, for so many elements of which nothing is known but that they are answered.
   */
  public boolean fitsElements(long count) {
    return fits(Math.min(count, Integer.MAX_VALUE) * ELEMENT_LEAST);
  }

  /** Whether a string may be so long; if not, the error is the reply. */
  public boolean stringFits(long length) {
    if (length <= limits.stringMax()) {
      return true;
    }
    reply.error(Errors.STRING_TOO_LONG);
    return false;
  }

  /** Removes whatever this command has answered so far. */
  public void discard() {
    reply.truncate(replyStart);
    ownBytes = 0;
    innerCharges = 0;
    inAnyOrder = false;
  }

  /**
   * Removes the reply that begins at {@code start}, to make room for another. Its own bytes differ
   * between replicas, so from cluster version 8 they do not reduce what the new reply counts for.
   */
  public void replaceFrom(int start) {
    reply.truncate(start);
    if (isStrict.getAsBoolean()) {
      inAnyOrder = !isAlike();
      ownBytes = 0;
      innerCharges = 0;
    }
  }

  /** Replaces whatever this command has answered so far by an error. */
  public void fail(String error) {
    replaceFrom(replyStart);
    reply.error(error);
  }

  /** Writes what was found as numbers: all in an array, or one, which may be nil. */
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

  /** Writes the names of the entries found as an array. */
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
