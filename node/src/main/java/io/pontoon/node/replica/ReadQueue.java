package io.pontoon.node.replica;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.protocol.ReadTerms;
import io.pontoon.common.protocol.ReplyBatch.Status;
import io.pontoon.node.replica.batch.BatchOrigin;
import io.pontoon.node.replica.batch.EncodedCommands;
import io.pontoon.node.replica.batch.ReadKind;
import io.pontoon.node.replica.machine.StateMachine;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Pending plain reads of one kind: those of one cycle are gathered in one set under one ticket, and
 * wait until the core grants the ticket. Bounded: above {@link #BYTES_MAX} waiting bytes no more
 * are accepted.
 */
final class ReadQueue {
  private static final int BYTES_MAX = 64 << 20;
  private static final int KEEP_MAX = 1 << 20;
  private static final int FIRST_BYTES = 256;

  private final ArrayDeque<Set> waiting = new ArrayDeque<>();
  private Set open = new Set();
  private Set spare;
  private long lastTicket;
  private long atLeast;
  private long waitingBytes;

  /** Serves each batch of a granted set. */
  interface Server {
    void serve(EncodedCommands commands, BatchOrigin batchOrigin);
  }

  /** The reads of one cycle. */
  static final class Set {
    private long ticket;

    /** When the set was closed. */
    long since;

    /** The newest epoch of the maps by which its batches were sent. */
    private long epoch;

    private long atLeast;
    private boolean limitsLag;
    private int commands;
    private byte[] bytes = new byte[FIRST_BYTES];
    private int length;
    private int batches;
    private int[] ends = new int[16];
    private int[] counts = new int[16];
    private final List<BatchOrigin> origins = new ArrayList<>();

    long epoch() {
      return epoch;
    }

    int commands() {
      return commands;
    }

    /** Whether any of its reads must see the log up to some index, or has a limit on lag. */
    boolean isBound() {
      return atLeast > 0 || limitsLag;
    }

    private int grownBytes() {
      return bytes.length - FIRST_BYTES;
    }

    private void clear() {
      epoch = 0;
      atLeast = 0;
      limitsLag = false;
      commands = 0;
      length = 0;
      batches = 0;
      origins.clear();
      if (bytes.length > KEEP_MAX) {
        bytes = new byte[FIRST_BYTES];
      }
    }
  }

  /** The queue's tickets contain {@code kind}. */
  ReadQueue(ReadKind kind) {
    lastTicket = kind.ordinal();
  }

  /**
   * Copies a batch out of the frame; returns false, and reads nothing, when too much is waiting
   * already.
   *
   * @throws IllegalArgumentException when it does not pass the state machine's check; nothing has
   *     been added then
   */
  boolean add(
      BatchOrigin batchOrigin,
      ReadTerms terms,
      int count,
      int bytes,
      ByteBuf commands,
      StateMachine machine) {
    if (waitingBytes + bytes > BYTES_MAX && waitingBytes > 0) {
      return false;
    }
    Set set = open;
    if (set.bytes.length - set.length < bytes) {
      set.bytes =
          Arrays.copyOf(
              set.bytes, Math.max(set.bytes.length * 2, Math.addExact(set.length, bytes)));
    }
    if (set.batches == set.ends.length) {
      set.ends = Arrays.copyOf(set.ends, set.batches * 2);
      set.counts = Arrays.copyOf(set.counts, set.batches * 2);
    }
    commands.readBytes(set.bytes, set.length, bytes);
    EncodedCommands reads = new EncodedCommands(set.bytes, set.length, set.length + bytes, count);
    machine.check(reads);
    machine.expectReads(reads);
    set.length += bytes;
    set.ends[set.batches] = set.length;
    set.counts[set.batches++] = count;
    set.origins.add(batchOrigin);
    set.commands += count;
    set.epoch = Math.max(set.epoch, batchOrigin.epoch());
    set.atLeast = Math.max(set.atLeast, terms.atLeast());
    set.limitsLag |= terms.maxLagMillis() != ReadTerms.NO_BOUND;
    waitingBytes += bytes;
    return true;
  }

  /** The heap that waiting reads and the buffers for the next ones take. */
  long heapBytes() {
    return waitingBytes + open.grownBytes() + (spare == null ? 0 : spare.grownBytes());
  }

  /** Frees the buffers that hold no reads. */
  void shrink() {
    spare = null;
    if (!hasOpen() && open.grownBytes() > 0) {
      open = new Set();
    }
  }

  boolean hasOpen() {
    return open.batches > 0;
  }

  /** Closes the open set; returns its ticket. Tickets count up. */
  long seal(long now) {
    lastTicket += ReadKind.TICKETS;
    open.ticket = lastTicket;
    open.since = now;
    atLeast = open.atLeast;
    waiting.add(open);
    open = spare != null ? spare : new Set();
    spare = null;
    return lastTicket;
  }

  /** The index that the reads of the set closed last must see. */
  long atLeast() {
    return atLeast;
  }

  /**
   * The ticket of the open set, or of the latest one: all reads that arrived so far are in sets up
   * to it.
   */
  long newest() {
    return hasOpen() ? lastTicket + ReadKind.TICKETS : lastTicket;
  }

  /** Whether all reads up to this ticket have got their replies. */
  boolean settled(long ticket) {
    return lastTicket >= ticket && (waiting.isEmpty() || waiting.peek().ticket > ticket);
  }

  /** Serves all batches of a set that was taken. */
  void serve(Set set, Server server) {
    int from = 0;
    for (int i = 0; i < set.batches; i++) {
      server.serve(
          new EncodedCommands(set.bytes, from, set.ends[i], set.counts[i]), set.origins.get(i));
      from = set.ends[i];
    }
    finish(set);
  }

  /** Refuses all batches of a set that was taken. */
  void refuse(Set set, Status status, int hint) {
    for (BatchOrigin batchOrigin : set.origins) {
      batchOrigin.reply(status, hint);
    }
    finish(set);
  }

  /** Refuses all waiting reads. */
  void refuseAll(Status status, int hint) {
    if (hasOpen()) {
      seal(0);
    }
    while (!waiting.isEmpty()) {
      refuse(waiting.poll(), status, hint);
    }
  }

  /**
   * Removes the set of a ticket from the queue, to be served or refused; null when there is none.
   */
  Set take(long ticket) {
    if (!waiting.isEmpty() && waiting.peek().ticket == ticket) {
      return waiting.poll();
    }
    for (Set set : waiting) {
      if (set.ticket == ticket) {
        waiting.remove(set);
        return set;
      }
    }
    return null;
  }

  private void finish(Set set) {
    waitingBytes -= set.length;
    set.clear();
    spare = set;
  }
}
