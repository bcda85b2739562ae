package io.pontoon.common.series;

import io.pontoon.common.rdb.ModuleInput;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds the state of a series' rules, which no command of Redis returns, from their results and
 * the series' samples. The samples alone are not enough: an open bucket has counted samples that
 * have expired since, and has not counted those that are older than its rule.
 */
@NullMarked
public final class RuleRecovery implements SampleSink {
  /** The most samples that are kept in memory to find the first sample that a rule has counted. */
  private static final int RECENT_MAX = 1 << 22;

  private final List<ShownRule> shown;

  /** The state that the rules would have if they had counted all samples. */
  private final List<Rule> replayed;

  /** The samples of the longest open bucket. */
  private final Samples recent = new Samples(16);

  private final long recentFrom;

  RuleRecovery(List<ShownRule> shown, long lastTime) {
    this.shown = shown;
    replayed = shown.stream().map(RuleRecovery::unopened).toList();
    recentFrom = shown.stream().mapToLong(rule -> rule.buckets().start(lastTime)).min().orElse(0);
  }

  /**
   * Rebuilds the state of the rules that a server has shown, from the dump's samples. Adds the
   * rebuilt rules and {@code source} to the dump's links. Returns whether the open bucket of every
   * rebuilt rule has the result that the server has shown.
   */
  public static boolean addLinks(
      SeriesDump dump, ModuleInput chunks, @Nullable String source, List<ShownRule> shown) {
    RuleRecovery recovery = new RuleRecovery(shown, dump.last.time());
    DumpedChunk.readAll(dump, chunks, recovery);
    List<Rule> rules = recovery.rules();
    dump.links.source = source;
    dump.links.rules.addAll(rules);
    return IntStream.range(0, rules.size())
        .allMatch(i -> shown.get(i).shows(rules.get(i).latest()));
  }

  private static Rule unopened(ShownRule rule) {
    return new Rule(rule.destination(), rule.buckets(), Rule.NONE, new Aggregate(rule.type()));
  }

  /** Receives each sample of the series, in ascending order of time. */
  @Override
  public boolean accept(long time, double value) {
    for (Rule rule : replayed) {
      long start = rule.buckets.start(time);
      if (start > rule.open) {
        rule.aggregate.beginNext(start);
        rule.open = start;
      }
      rule.aggregate.add(time, value);
    }
    if (time >= recentFrom && recent.size() < RECENT_MAX) {
      recent.add(time, value);
    }
    return true;
  }

  /**
   * The rebuilt rules, in their original order. If a rule's state cannot be rebuilt, its result
   * differs from the one that the server has shown.
   */
  List<Rule> rules() {
    List<Rule> rules = new ArrayList<>();
    for (int i = 0; i < shown.size(); i++) {
      rules.add(recover(shown.get(i), replayed.get(i)));
    }
    return rules;
  }

  private Rule recover(ShownRule wanted, Rule ofAllSamples) {
    Sample latest = wanted.latest();
    Rule rule = unopened(wanted);
    if (latest == null) {
      return rule;
    } else if (wanted.shows(ofAllSamples.latest()) || latest.time() != ofAllSamples.open) {
      return ofAllSamples;
    }
    rule.open = latest.time();
    if (wanted.isStateShown()) {
      rule.aggregate.assume(latest.value());
      return rule;
    }
    rule.aggregate.begin(rule.open, null);
    for (int i = firstCounted(wanted.type(), latest); i < recent.size(); i++) {
      rule.aggregate.add(recent.time(i), recent.value(i));
    }
    return wanted.shows(rule.latest()) && recent.size() < RECENT_MAX ? rule : ofAllSamples;
  }

  /**
   * Estimates which recent sample is the first that a rule has counted, and returns its index. Each
   * candidate is aggregated with all later samples. The candidate whose result is closest to {@code
   * latest} wins, and in a tie the earliest does.
   */
  private int firstCounted(Aggregation type, Sample latest) {
    Aggregate backwards = new Aggregate(type);
    int first = recent.size() - 1;
    double least = Double.POSITIVE_INFINITY;
    for (int i = recent.size() - 1; i >= 0 && recent.time(i) >= latest.time(); i--) {
      backwards.add(recent.time(i), recent.value(i));
      double distance = Math.abs(backwards.result() - latest.value());
      if (distance <= least) {
        least = distance;
        first = i;
      }
    }
    return first;
  }
}
