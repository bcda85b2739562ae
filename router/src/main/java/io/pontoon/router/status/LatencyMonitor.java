package io.pontoon.router.status;

import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * {@code LATENCY}: of each kind of event the last seconds in which it took long at one router.
 * Thread-safe.
 */
public final class LatencyMonitor {
  /** As many as Redis keeps. */
  private static final int SPIKES_MAX = 160;

  private static final int GRAPH_ROWS = 4;

  /** The longest event within a second of Unix time. */
  private record Spike(long second, long millis) {}

  /** {@code highest}: ms, also of spikes that are forgotten. */
  private record Series(List<Spike> spikes, long highest) {
    Series with(Spike spike) {
      List<Spike> next = new ArrayList<>(spikes);
      long before = next.getLast().second == spike.second ? next.removeLast().millis : 0;
      next.add(new Spike(spike.second, Math.max(before, spike.millis)));
      if (next.size() > SPIKES_MAX) {
        next.removeFirst();
      }
      return new Series(next, Math.max(highest, spike.millis));
    }

    LongSummaryStatistics summary() {
      return spikes.stream().mapToLong(Spike::millis).summaryStatistics();
    }
  }

  private final Map<String, Series> events = new ConcurrentSkipListMap<>();

  public void add(String event, long second, long millis) {
    Spike spike = new Spike(second, millis);
    events.merge(event, new Series(List.of(spike), millis), (known, first) -> known.with(spike));
  }

  /** {@code LATENCY HISTORY}. */
  public void history(String event, RespWriter to) {
    Series series = events.get(event);
    ReplyValue.write(
        to,
        series == null
            ? List.of()
            : series.spikes.stream().map(spike -> List.of(spike.second, spike.millis)).toList());
  }

  /** {@code LATENCY GRAPH}. */
  public void graph(String event, RespWriter to) {
    graph(event, events.get(event), to);
  }

  /** {@code LATENCY RESET}. */
  public void reset(Args args, RespWriter to) {
    Stream<String> names =
        args.count() == 1
            ? events.keySet().stream()
            : IntStream.range(1, args.count()).mapToObj(args::text);
    to.integer(names.filter(name -> events.remove(name) != null).count());
  }

  /** {@code LATENCY LATEST}. */
  public void latest(RespWriter to) {
    List<Object> all = new ArrayList<>();
    events.forEach((event, series) -> {
      Spike last = series.spikes.getLast();
      all.add(List.of(event, last.second, last.millis, series.highest));
    });
    ReplyValue.write(to, all);
  }

  private static void graph(String event, Series series, RespWriter to) {
    if (series == null) {
      to.error("ERR No samples available for event '" + event + "'");
      return;
    }
    long high = series.summary().getMax();
    StringBuilder text =
        new StringBuilder(event + " - high " + high + " ms, low " + series.summary().getMin());
    text.append(" ms (all time high " + series.highest + " ms)\n").append("-".repeat(80));
    for (int row = GRAPH_ROWS - 1; row >= 0; row--) {
      text.append('\n');
      for (Spike spike : series.spikes) {
        text.append(spike.millis * GRAPH_ROWS > high * row ? '#' : ' ');
      }
    }
    to.verbatim("txt", text + "\n");
  }

  public String doctor() {
    if (events.isEmpty()) {
      return "No latency spikes were recorded. To record them, use CONFIG SET"
          + " latency-monitor-threshold <milliseconds>.\n";
    }
    StringBuilder text = new StringBuilder();
    events.forEach((event, series) ->
        text.append(event + ": " + series.spikes.size() + " latency spikes, ")
            .append(Math.round(series.summary().getAverage()) + " ms on average, ")
            .append(series.highest + " ms at worst.\n"));
    return text + "These are times of execution; SLOWLOG GET names the commands.\n";
  }
}
