package io.pontoon.common.net;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/**
 * Records which lanes of other nodes have announced a pause. A lane announces a pause before it
 * executes a large command, during which it sends nothing. Until the pause ends, the lane's silence
 * starts no election, and routers suspend their deadlines. This only delays elections and timeouts,
 * so it cannot affect safety. Thread-safe.
 */
@NullMarked
public final class PeerPauses {
  /** The longest pause that is honored, whatever was announced. */
  private static final int MILLIS_MAX = 10_000;

  /**
   * The approximate rate, in bytes per ms, at which a busy machine executes a command with many
   * small elements.
   */
  private static final int BYTES_A_MILLI = 2_000;

  /**
   * The body of a {@code PAUSE} frame.
   *
   * @param lane any number that distinguishes the sender's lanes
   * @param millis how long it may be silent; 0 when the pause is over
   * @param waitsForDisk whether the lane stays silent until its disk has space for cold values
   * @param waitsForMemory whether it stays silent until its machine has memory
   */
  public record Pause(long lane, int millis, boolean waitsForDisk, boolean waitsForMemory) {
    /** The pause for executing a command of this size. */
    public static Pause of(long lane, long bytes) {
      return new Pause(lane, (int) Math.min(MILLIS_MAX, bytes / BYTES_A_MILLI), false, false);
    }
  }

  private record Lane(int node, long lane) {}

  /** When each pause ends at the latest, in monotonic nanoseconds. */
  private final Map<Lane, Long> until = new ConcurrentHashMap<>();

  public void onPause(int node, Pause pause, long now) {
    until.values().removeIf(end -> now - end >= 0);
    Lane lane = new Lane(node, pause.lane());
    if (pause.millis() > 0) {
      until.put(lane, now + Math.min(pause.millis(), MILLIS_MAX) * 1_000_000L);
    } else {
      until.remove(lane);
    }
  }

  /** Called when a connection from the node breaks, since the node may be dead rather than busy. */
  public void onBroken(int node) {
    until.keySet().removeIf(lane -> lane.node() == node);
  }

  public boolean isEmpty() {
    return until.isEmpty();
  }

  public boolean isPaused(int node, long now) {
    return !until.isEmpty()
        && until.entrySet().stream()
            .anyMatch(each -> each.getKey().node() == node && now - each.getValue() < 0);
  }
}
