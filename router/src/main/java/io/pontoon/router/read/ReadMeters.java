package io.pontoon.router.read;

import com.codahale.metrics.Gauge;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.metrics.SingleWriterCounter;
import io.pontoon.common.metrics.SingleWriterHistogram;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** One loop's counters of reads; written by the loop's thread only. */
public final class ReadMeters {
  private static final Level[] LEVELS = Level.values();
  private static final ServedBy[] SERVERS = ServedBy.values();
  private static final String LOCAL = "local";
  private static final String HEDGE = "hedge";
  private static final String HEDGE_WON = "hedge-won";
  private static final String PASSED_OVER = "passed-over";
  private static final String HIT = "hit";
  private static final String MISS = "miss";
  static final String EVICTED = "evicted";

  private final SingleWriterCounter[] reads =
      new SingleWriterCounter[LEVELS.length * SERVERS.length];
  private final SingleWriterHistogram[] took = new SingleWriterHistogram[LEVELS.length];
  private final SingleWriterCounter local;
  private final SingleWriterCounter hedges;
  private final SingleWriterCounter hedgesWon;
  private final SingleWriterCounter passedOver;
  private final SingleWriterCounter hits;
  private final SingleWriterCounter misses;
  private final SingleWriterHistogram age;

  public ReadMeters(Metrics metrics) {
    for (Level level : LEVELS) {
      took[level.ordinal()] = metrics.histogram(MetricName.READ, level.name());
      for (ServedBy by : SERVERS) {
        reads[place(level, by)] = metrics.counter(MetricName.READS, label(level, by));
      }
    }
    local = metrics.counter(MetricName.READ_EVENTS, LOCAL);
    hedges = metrics.counter(MetricName.READ_EVENTS, HEDGE);
    hedgesWon = metrics.counter(MetricName.READ_EVENTS, HEDGE_WON);
    passedOver = metrics.counter(MetricName.READ_EVENTS, PASSED_OVER);
    hits = metrics.counter(MetricName.NEAR_CACHE, HIT);
    misses = metrics.counter(MetricName.NEAR_CACHE, MISS);
    age = metrics.histogram(MetricName.NEAR_CACHE_AGE);
  }

  private static int place(Level level, ServedBy by) {
    return level.ordinal() * SERVERS.length + by.ordinal();
  }

  private static String label(Level level, ServedBy by) {
    return level.name() + "," + by.word();
  }

  /** A read got its reply {@code nanos} after it arrived. */
  public void read(Level level, ServedBy by, long nanos) {
    reads[place(level, by)].increment();
    took[level.ordinal()].record(nanos);
  }

  /** So many reads were served in the router's own zone. */
  public void local(int reads) {
    local.add(reads);
  }

  /** A read was hedged: sent to a second replica before the first replied. */
  public void hedge() {
    hedges.increment();
  }

  /** The second replica of a hedged read replied first. */
  public void hedgeWon() {
    hedgesWon.increment();
  }

  /** A replica could not meet the terms of a read, and another one was tried. */
  public void passedOver() {
    passedOver.increment();
  }

  /** The near cache had a reply that was {@code ageNanos} old. */
  void hit(long ageNanos) {
    hits.increment();
    age.record(ageNanos);
  }

  void miss() {
    misses.increment();
  }

  /** The lines of {@code INFO reads}, over all loops of {@code metrics}. Any thread. */
  public static void describe(Metrics metrics, StringBuilder to) {
    long total = 0;
    long[] by = new long[SERVERS.length];
    StringBuilder levels = new StringBuilder();
    for (Level level : LEVELS) {
      long all = 0;
      StringBuilder parts = new StringBuilder();
      for (ServedBy server : SERVERS) {
        long count = metrics.count(MetricName.READS, label(level, server));
        by[server.ordinal()] += count;
        all += count;
        parts.append(',').append(server.word()).append('=').append(count);
      }
      total += all;
      String name = "reads_" + level.name().toLowerCase(Locale.ROOT);
      levels.append(name).append(":total=").append(all).append(parts).append("\r\n");
    }
    line(to, "total_reads", total);
    line(to, "local_reads", metrics.count(MetricName.READ_EVENTS, LOCAL));
    for (ServedBy server : SERVERS) {
      line(to, server.word() + "_reads", by[server.ordinal()]);
    }
    to.append(levels);
    line(to, "hedged_reads", metrics.count(MetricName.READ_EVENTS, HEDGE));
    line(to, "hedged_reads_won", metrics.count(MetricName.READ_EVENTS, HEDGE_WON));
    line(to, "reads_passed_over", metrics.count(MetricName.READ_EVENTS, PASSED_OVER));
    nearCache(metrics, to);
  }

  /** The read counters of {@code STATS}. Raft replicas never need a read repair. */
  public static Map<String, Long> totals(Metrics metrics) {
    long total = 0;
    long quorum = 0;
    long leader = 0;
    for (Level level : LEVELS) {
      for (ServedBy server : SERVERS) {
        long count = metrics.count(MetricName.READS, label(level, server));
        total += count;
        quorum += level == Level.QUORUM ? count : 0;
        leader += server == ServedBy.LEADER ? count : 0;
      }
    }
    long local = metrics.count(MetricName.READ_EVENTS, LOCAL);
    Map<String, Long> totals = new LinkedHashMap<>();
    totals.put("total_reads", total);
    totals.put("local_reads", local);
    totals.put("remote_reads", Math.max(0, total - local));
    totals.put("quorum_reads", quorum);
    totals.put("leader_reads", leader);
    totals.put("stale_reads_detected", metrics.count(MetricName.READ_EVENTS, PASSED_OVER));
    totals.put("read_repairs", 0L);
    return totals;
  }

  private static void nearCache(Metrics metrics, StringBuilder to) {
    long hits = metrics.count(MetricName.NEAR_CACHE, HIT);
    long misses = metrics.count(MetricName.NEAR_CACHE, MISS);
    line(to, "near_cache_hits", hits);
    line(to, "near_cache_misses", misses);
    double rate = hits == 0 ? 0 : (double) hits / (hits + misses);
    to.append(String.format(Locale.ROOT, "near_cache_hit_rate:%.4f\r\n", rate));
    line(to, "near_cache_evictions", metrics.count(MetricName.NEAR_CACHE, EVICTED));
    Gauge<?> bytes = metrics.registry().getGauges().get(MetricName.NEAR_CACHE_BYTES.text());
    line(to, "near_cache_bytes", bytes == null ? 0 : ((Number) bytes.getValue()).longValue());
  }

  private static void line(StringBuilder to, String name, long value) {
    to.append(name).append(':').append(value).append("\r\n");
  }
}
