package io.pontoon.router.cluster.reply;

import io.pontoon.common.protocol.LongReply;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The heap account of one request that collects replies, such as a transaction or a read over
 * several groups. Used on one loop.
 *
 * <p>Short replies arrive unasked and are counted by {@link #add}. Nodes hold the long ones and
 * announce their lengths. These are reserved all together, once every part has been announced, so
 * two requests never each hold a part and wait for the other's heap.
 */
@NullMarked
public final class HeldReplies {
  /** Shorter replies are not counted, since a request has only a few of them at a time. */
  private static final int UNCOUNTED_MAX = 1 << 10;

  /** Announced replies up to this total never queue behind longer ones. */
  private static final int SMALL_MAX = 64 << 10;

  private static final int RESERVED_FROM = 1 << 20;

  private final LargeLimits limits;
  private final ReplyConsumer consumer;
  private final ParkedBytes parked;
  private int copies;

  /** The heap in use. Whatever {@link #reserved} does not cover is {@link #parked}. */
  private long heap;

  private long reserved;

  /** The total length of the announced replies for which no heap is reserved yet. */
  private long announced;

  /** The bytes that count as coming output; see {@link LargeLimits#outputChanged}. */
  private long output;

  /** The number of times that heap has been reserved for announced replies. */
  private int round;

  private boolean awaitsParts;
  private boolean isReleased;
  private @Nullable Failure refusal;

  /** {@code copies} is the heap that is needed for each byte of a reply. */
  public HeldReplies(LargeLimits limits, ReplyConsumer consumer, int copies) {
    this.limits = limits;
    this.consumer = consumer;
    this.parked = new ParkedBytes(limits);
    this.copies = copies;
  }

  /** Creates the account for the parts from which a reply to {@code consumer} is composed. */
  public static HeldReplies forParts(LargeLimits limits, ReplyConsumer consumer) {
    return new HeldReplies(limits, consumer, ReplyComposer.copiesFor(consumer));
  }

  /** Returns a reply in an array of its own, without copying one that fills its array already. */
  public static byte[] keep(byte[] from, int offset, int length) {
    return length == from.length ? from : Arrays.copyOfRange(from, offset, offset + length);
  }

  /** Sets the heap for each byte. It must be called before the first reply is counted. */
  public void copies(int count) {
    copies = count;
  }

  /** Sets whether parts are outstanding. While they are, no announced reply is fetched. */
  public void awaitsParts(boolean awaits) {
    awaitsParts = awaits;
  }

  /** Whether the announced replies wait for the other parts of their request. */
  public boolean awaitsParts() {
    return awaitsParts;
  }

  /** Counts a reply that has arrived. Returns the failure if it cannot be kept, and else null. */
  public @Nullable Failure add(int length) {
    return length <= UNCOUNTED_MAX ? null : resize(heap + (long) length * copies);
  }

  /** The heap in use. */
  public long heap() {
    return heap;
  }

  /**
   * Sets the heap in use, and keeps the reservation for later replies. Returns the failure, and
   * changes nothing, if the router has no room.
   */
  public @Nullable Failure resize(long total) {
    if (total > heap && total > reserved && !isReleased && !mayGrowTo(total)) {
      refusal = limits.failure(total);
      return refusal;
    }
    use(total);
    return null;
  }

  /** Like {@link #resize}, for large arrays that must not be parked. Returns whether they fit. */
  public boolean reserveMore(long more) {
    long total = heap + more;
    boolean fits = isReleased || total <= reserved || reserve(total);
    if (fits) {
      use(total);
    }
    return fits;
  }

  private boolean mayGrowTo(long total) {
    boolean prefersReserving = !awaitsParts && total - reserved > RESERVED_FROM;
    return limits.couldTake(total)
        && ((prefersReserving && reserve(total))
            || mayPark(total - reserved - parked.bytes())
            || reserve(total));
  }

  /** The copies of a long reply are large arrays, even if its parts are not. */
  private boolean mayPark(long more) {
    return limits.mayPark(more) && (more <= RESERVED_FROM || limits.hasRoom(more));
  }

  /** Like {@link #resize}, but also gives back the part of the reservation that is not in use. */
  public @Nullable Failure trimTo(long total) {
    expectOutput(0);
    if (reserved > total) {
      limits.giveBack(reserved - total);
      reserved = total;
    }
    return resize(total);
  }

  /** Lets the next replies use the reservation again, because they replace the present ones. */
  public void reuseReservation() {
    use(parked.bytes());
  }

  private void use(long total) {
    heap = total;
    parked.set(Math.max(0, total - reserved));
  }

  private boolean reserve(long total) {
    boolean isTaken = limits.take(total - reserved, parked.bytes());
    reserved = isTaken ? total : reserved;
    return isTaken;
  }

  /** Whether other requests have parked so much that this one should not park more. */
  public boolean isCrowdedByOthers() {
    return limits.isCrowded(parked.bytes());
  }

  /** Records a reply that a node holds. Returns the round in which its heap will be reserved. */
  public int announce(int length) {
    announced += length;
    consumer.onAnnounced(length);
    return round;
  }

  public boolean isReserved(int ofRound) {
    return ofRound != round;
  }

  /** Removes an announced reply, which has arrived and is about to be added, or has failed. */
  public void withdraw(int length, int ofRound) {
    if (isReserved(ofRound)) {
      use(Math.max(0, heap - (long) length * copies));
    } else {
      announced -= length;
    }
  }

  /** Whether the announced replies must queue for heap in the order of their arrival. */
  public boolean mustQueue() {
    return announced > SMALL_MAX && reserved == 0 && consumer.isReady();
  }

  /** See {@link ReplyConsumer#isBehind}. */
  public boolean isBehind() {
    return consumer.isBehind();
  }

  /** Whether the request holds a reservation, and so may keep others waiting while it waits. */
  public boolean hasReservation() {
    return reserved > 0;
  }

  /**
   * Tries to reserve heap for all announced replies, and returns whether it could.
   *
   * @param isStalled whether waiting has not helped, because clients do not read or because the
   *     earlier replies of this client wait for this one
   */
  public boolean reserveAnnounced(boolean isStalled) {
    long total = heap + announced * copies;
    if (!limits.couldTake(total)) {
      refuse();
      return false;
    }
    if (total > reserved && !admits(total, isStalled)) {
      return false;
    }
    use(total);
    announced = 0;
    round++;
    return true;
  }

  private boolean admits(long total, boolean isStalled) {
    long more = total - reserved - parked.bytes();
    if (!consumer.isReady()) {
      return limits.mayFetchEarly(more, isStalled);
    } else if (announced <= SMALL_MAX) {
      return limits.hasRoomForShort(more);
    } else if (announced > LongReply.FROM) {
      return reserve(total);
    }
    // A reply of this size counts for maxmemory-clients, so it waits for the output to drain rather
    // than have a client evicted.
    boolean isAdmitted =
        isStalled
            ? reserve(total) || limits.hasRoom(more)
            : limits.hasOutputRoom(announced)
                && (reserve(total) || limits.mayFetchEarly(more, false));
    if (isAdmitted) {
      expectOutput(announced);
    }
    return isAdmitted;
  }

  private void expectOutput(long bytes) {
    if (bytes != output) {
      limits.outputChanged(bytes - output);
      output = bytes;
    }
  }

  /** Ends the wait for heap. All announced replies of the request then fail. */
  public void refuse() {
    refusal = limits.failure(heap + announced * copies);
  }

  /** Why a reply could not be held; null if all could. The text says that nothing was executed. */
  public @Nullable Failure refusal() {
    return refusal;
  }

  /** Whether the request no longer needs any reply. */
  public boolean isDiscarded() {
    return isReleased || consumer.isDiscarded();
  }

  /** Gives all heap back. Later replies are not counted. */
  public void release() {
    isReleased = true;
    parked.close();
    expectOutput(0);
    if (reserved > 0) {
      limits.giveBack(reserved);
      reserved = 0;
    }
  }

  /** Returns a sink that passes its result on to {@code sink}, and then releases this account. */
  public ReplySink releasedAfter(ReplySink sink) {
    return new ReplySink() {
      @Override
      public void onReply(byte[] from, int offset, int length) {
        sink.onReply(from, offset, length);
        release();
      }

      @Override
      public void onError(Failure failure) {
        release();
        sink.onError(failure);
      }

      @Override
      public ReplyConsumer consumer() {
        return sink.consumer();
      }
    };
  }
}
