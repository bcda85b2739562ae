package io.pontoon.router.request;

import io.pontoon.router.cluster.reply.LargeLimits;
import io.pontoon.router.cluster.reply.ParkedBytes;
import java.util.Arrays;

/**
 * The replies of one client, in the order of its commands. A reply that is next in order is written
 * from the receive buffer at the end of the tick; one that came early is copied, since that buffer
 * is reused. The heap of early replies counts as parked, and that of long ready ones as taken.
 */
public final class ReplyQueue {
  private static final byte[] OK = {'+', 'O', 'K', '\r', '\n'};

  private final LargeLimits limits;
  private final ParkedBytes parked;
  private PendingReply head;
  private PendingReply tail;

  /** The first without a reply; all before it can be written. */
  private PendingReply frontier;

  private int size;
  private long readyBytes;

  ReplyQueue(LargeLimits limits) {
    this.limits = limits;
    this.parked = new ParkedBytes(limits);
  }

  /** Counts all replies that wait for this client's other commands, wherever they are kept. */
  public ParkedBytes parked() {
    return parked;
  }

  /** Gives back the heap of all replies, because the client has left. */
  void close() {
    parked.close();
    for (PendingReply each = head; each != null; each = each.next) {
      limits.giveBack(each.takenHeap);
      each.takenHeap = 0;
      each.reply = null; // The loop's pool may still refer to the entry.
      each.rest = null;
    }
  }

  void add(PendingReply pendingReply) {
    pendingReply.next = null;
    pendingReply.answered = false;
    if (tail == null) {
      head = pendingReply;
    } else {
      tail.next = pendingReply;
    }
    tail = pendingReply;
    if (frontier == null) {
      frontier = pendingReply;
    }
    size++;
  }

  void answer(PendingReply pendingReply, byte[] from, int offset, int length) {
    assert !pendingReply.answered;
    pendingReply.answered = true;
    pendingReply.length = length;
    if (pendingReply == frontier) {
      pendingReply.reply = from;
      pendingReply.offset = offset;
      advance();
      return;
    }
    pendingReply.isParked = true;
    parked.add(pendingReply.heap());
    if (PendingReply.isLong(from, length)) {
      pendingReply.reply = from;
      pendingReply.offset = 0;
    } else if (length == OK.length
        && from[offset] == '+'
        && Arrays.equals(from, offset, offset + length, OK, 0, length)) {
      pendingReply.reply = OK;
      pendingReply.offset = 0;
    } else {
      pendingReply.reply = Arrays.copyOfRange(from, offset, offset + length);
      pendingReply.offset = 0;
    }
  }

  private void advance() {
    PendingReply at = frontier;
    while (at != null && at.answered) {
      if (!at.silent) {
        readyBytes += at.totalLength();
      }
      if (at.isLong()) {
        at.takenHeap = at.heap();
        limits.takeAnyway(at.takenHeap);
      }
      if (at.isParked) {
        at.isParked = false;
        parked.add(-at.heap());
      }
      at = at.next;
    }
    frontier = at;
  }

  /** Whether it is the first without a reply. */
  public boolean isNext(PendingReply pendingReply) {
    return pendingReply == frontier;
  }

  /** See {@link PendingReply#hasUnqueuedBefore}. */
  public boolean hasUnqueuedBefore(PendingReply later) {
    return frontier != null && frontier.hasUnqueuedBefore(later);
  }

  /** Null when all have their replies. */
  PendingReply firstUnanswered() {
    return frontier;
  }

  /** That of the newest command; null when there is none. */
  PendingReply last() {
    return tail;
  }

  /** Bytes of the replies that can be written now. */
  public long readyBytes() {
    return readyBytes;
  }

  /**
   * Of {@link #readyBytes}, those of {@linkplain PendingReply#isLong long} replies above a length.
   */
  public long readyLongBytes(int above) {
    long bytes = 0;
    for (PendingReply each = head; each != frontier; each = each.next) {
      bytes += !each.silent && each.isLong() && each.totalLength() > above ? each.totalLength() : 0;
    }
    return bytes;
  }

  /** Whether {@link #poll} would return a reply. */
  public boolean isReady() {
    return head != frontier;
  }

  /** Whether there are replies, and {@link #poll} would return all. */
  public boolean isComplete() {
    return head != null && frontier == null;
  }

  /** Removes the next reply that can be written; null when there is none. */
  public PendingReply poll() {
    PendingReply first = head;
    if (first == frontier) {
      return null;
    }
    head = first.next;
    if (head == null) {
      tail = null;
    }
    size--;
    if (!first.silent) {
      readyBytes -= first.totalLength();
    }
    return first;
  }

  /** Commands without a written reply. */
  public int size() {
    return size;
  }
}
