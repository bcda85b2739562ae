package io.pontoon.node.placement;

import io.pontoon.common.protocol.ZoneUsage;
import io.pontoon.common.topology.ClusterMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the zone whose routers have sent most commands for a sustained time. Times are in
 * milliseconds.
 */
@NullMarked
public final class ZoneHistory {
  /** The length of a window, as a multiple of {@code placement.load-after}. */
  private static final int WINDOW_DELAYS = 15;

  /** The number of consecutive windows that must agree. */
  private static final int WINDOWS = 5;

  /** The share of the commands with which a zone gets the leaders. */
  private static final double SHARE_TO_GAIN = 2.0 / 3;

  /** The share with which it keeps them. It is lower, so that noise moves nothing. */
  private static final double SHARE_TO_KEEP = 0.5;

  private final long windowMillis;
  private final int commandsMin;
  private final TreeMap<String, Long> commands = new TreeMap<>();
  private long total;
  private long windowStart;

  /** The zone that the map records; empty for none. */
  private String recorded = "";

  /** The zone that the latest {@link #agreeing} windows ask for; empty for none. */
  private String candidate = "";

  private int agreeing;

  public ZoneHistory(PlacementLimits.Thresholds thresholds, long now) {
    windowMillis = WINDOW_DELAYS * thresholds.afterMillis();
    commandsMin = thresholds.workMin();
    windowStart = now;
  }

  /** Commands from a zone without nodes count only towards the total, which bounds the memory. */
  public void add(ZoneUsage usage, ClusterMap map) {
    total += usage.commands();
    if (map.nodes().stream().anyMatch(node -> node.zone().equals(usage.zone()))) {
      commands.merge(usage.zone(), (long) usage.commands(), Long::sum);
    }
  }

  /** Ends the window if it is due. Each change of the recorded zone restarts the history. */
  public void tick(ClusterMap map, long now) {
    if (!recorded.equals(map.settings().loadZone())) {
      recorded = map.settings().loadZone();
      clear(now);
    } else if (now - windowStart >= windowMillis) {
      boolean isLight = 1000.0 * total / (now - windowStart) < commandsMin;
      String choice = isLight ? recorded : choice();
      agreeing = choice.equals(candidate) ? Math.min(WINDOWS, agreeing + 1) : 1;
      candidate = choice;
      beginWindow(now);
    }
  }

  private String choice() {
    for (Map.Entry<String, Long> zone : commands.entrySet()) {
      double needed = zone.getKey().equals(recorded) ? SHARE_TO_KEEP : SHARE_TO_GAIN;
      if (zone.getValue() >= needed * total) {
        return zone.getKey();
      }
    }
    return "";
  }

  public void clear(long now) {
    agreeing = 0;
    beginWindow(now);
  }

  private void beginWindow(long now) {
    commands.clear();
    total = 0;
    windowStart = now;
  }

  /** See {@link Load#wantedZone}. */
  public String wantedZone() {
    if (commandsMin == 0) {
      return "";
    }
    return agreeing == WINDOWS ? candidate : recorded;
  }
}
