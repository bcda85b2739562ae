package io.pontoon.router.request;

import io.pontoon.common.resp.Args;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/**
 * The clients of this router that are blocked in BLMOVE or BRPOPLPUSH, by source key. May be called
 * on any thread.
 */
@NullMarked
public final class BlockedMoves {
  private final Map<ByteBuffer, Map<Long, Move>> bySource = new ConcurrentHashMap<>();
  private final AtomicLong arrivals = new AtomicLong();
  private final AtomicInteger routerDriven = new AtomicInteger();

  /** One blocked client. */
  public final class Move {
    private final long arrival = arrivals.incrementAndGet();
    private final ByteBuffer source;
    private final ByteBuffer destination;
    private final boolean isRouterDriven;
    private volatile boolean over;

    private Move(Args command, boolean isRouterDriven) {
      this.source = ByteBuffer.wrap(command.bytes(0));
      this.destination = ByteBuffer.wrap(command.bytes(1));
      this.isRouterDriven = isRouterDriven;
    }

    public ByteBuffer destination() {
      return destination;
    }

    /**
     * Whether the router moves the element in a transaction, as opposed to the source key's group
     * moving it by itself.
     */
    public boolean isRouterDriven() {
      return isRouterDriven;
    }

    public boolean isOver() {
      return over;
    }

    /** Call it once, when the client is no longer blocked. */
    public void end() {
      over = true;
      routerDriven.addAndGet(isRouterDriven ? -1 : 0);
      bySource.computeIfPresent(
          source,
          (key, moves) -> {
            moves.remove(arrival);
            return moves.isEmpty() ? null : moves;
          });
    }
  }

  /** Registers a blocked client; {@code command} begins with its source and its destination. */
  public Move add(Args command, boolean isRouterDriven) {
    Move move = new Move(command, isRouterDriven);
    bySource.compute(
        move.source,
        (key, before) -> {
          Map<Long, Move> moves = before == null ? new ConcurrentSkipListMap<>() : before;
          moves.put(move.arrival, move);
          return moves;
        });
    routerDriven.addAndGet(isRouterDriven ? 1 : 0);
    return move;
  }

  public boolean anyRouterDriven() {
    return routerDriven.get() > 0;
  }

  /** The clients that have waited longest for a key. */
  public List<Move> first(ByteBuffer source, int limit) {
    Map<Long, Move> moves = bySource.get(source);
    return moves == null ? List.of() : moves.values().stream().limit(limit).toList();
  }
}
