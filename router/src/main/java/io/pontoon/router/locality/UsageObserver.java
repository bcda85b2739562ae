package io.pontoon.router.locality;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.metrics.SingleWriterCounter;
import io.pontoon.common.protocol.SlotUsage;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.group.RouteTable;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Observes the keys of one loop's commands, and reports the slot sets that repeat to the controller
 * at least once a second. Sets that are in one group are reported too: that renews their pins, and
 * lets the controller see what a move would separate. Used on the loop's thread only.
 */
@NullMarked
public final class UsageObserver {
  private static final long PERIOD_NANOS = 1_000_000_000;

  /**
   * The shorter reporting period that applies while commands span groups. Such commands are slow
   * until their slots are pinned to one group.
   */
  private static final long SHORT_PERIOD_NANOS = 190_000_000;

  /**
   * The most requests to the controller in one period. If the slot sets need more, the least used
   * sets are dropped.
   */
  private static final int REPORTS_MAX = 4;

  /** The most commands over several groups whose common key prefix is counted in one period. */
  private static final int SAMPLES_MAX = 100;

  private final ClusterClient cluster;
  private final RuleSuggestions suggestions;
  private final SingleWriterCounter crossGroup;
  private final UsageCounter counter = new UsageCounter();
  private final SlotSet slots = new SlotSet();
  private final KeyCursor keys = new KeyCursor();
  private long periodStart;
  private long reportedAt;
  private boolean hasSpanned;
  private int unanswered;
  private int samples;

  public UsageObserver(
      ClusterClient cluster,
      SingleWriterCounter crossGroup,
      RuleSuggestions suggestions,
      long now) {
    this.suggestions = suggestions;
    this.cluster = cluster;
    this.crossGroup = crossGroup;
    this.periodStart = now;
    this.reportedAt = now;
  }

  /**
   * Call once for each command or MULTI block that is executed, with its keys as they are stored.
   */
  public void observe(CommandSpec spec, Args args) {
    if (mayHaveSeveralKeys(spec) && read(spec, args)) {
      boolean spansGroups = slots.spansGroups(cluster.table());
      count(slots, spansGroups);
      if (spansGroups && samples < SAMPLES_MAX) {
        sample(new CommonPrefix(cluster.table().rules()).addKeys(spec, args));
      }
    }
  }

  /** Begins to observe the commands of one pipeline as one use of all their keys. */
  public void beginPipeline() {
    slots.clear();
  }

  public void addToPipeline(CommandSpec spec, Args args) {
    slots.addKeys(spec, args, cluster.table().rules());
  }

  public void endPipeline() {
    if (cluster.table().groups().length > 1) {
      hasSpanned |= slots.spansGroups(cluster.table());
      count(slots, false); // no single command of the pipeline spans groups
    }
  }

  /** Begins to observe a script, or a MULTI block with scripts, that the router runs itself. */
  public ScriptUsage beginScript(CommandSpec spec, Args args) {
    return new ScriptUsage(spec, args);
  }

  /**
   * Collects the keys that a script's calls use. The script's declared keys have already been
   * counted by {@link #observe}.
   */
  public final class ScriptUsage {
    private final SlotSet all = new SlotSet();

    /** The slots for which {@link #all} has no room. */
    private final BitSet more = new BitSet(0);

    private int latestSlot;
    private final int declared;
    private final boolean declaredSpanGroups;
    private final boolean isSampled = samples < SAMPLES_MAX;
    private final CommonPrefix prefix = new CommonPrefix(cluster.table().rules());

    private ScriptUsage(CommandSpec spec, Args args) {
      addCall(spec, args);
      declared = all.size();
      declaredSpanGroups = all.spansGroups(cluster.table());
    }

    public void addCall(CommandSpec spec, Args args) {
      all.addKeys(spec, args, cluster.table().rules());
      latestSlot = all.latest();
      if (all.hasOverflowed()) {
        for (keys.reset(spec, args); keys.next(); ) {
          latestSlot = keys.slot(cluster.table().rules());
          more.set(latestSlot);
        }
        keys.forget();
      }
      if (isSampled) {
        prefix.addKeys(spec, args);
      }
    }

    /** The slots that it has used so far. */
    public BitSet slots() {
      BitSet used = (BitSet) more.clone();
      all.toList().forEach(used::set);
      return used;
    }

    /** The slot of its latest key; negative if it has used none. */
    public int latestSlot() {
      return latestSlot;
    }

    /** Call it once, when the script has committed. */
    public void end() {
      if (all.size() > declared) {
        boolean spansGroups = !declaredSpanGroups && all.spansGroups(cluster.table());
        count(all, spansGroups);
        if (spansGroups && isSampled) {
          sample(prefix);
        }
      }
    }
  }

  /**
   * Records that a client blocks on this command's keys. Run the result once when it stops waiting.
   */
  public Runnable observeBlocked(CommandSpec spec, Args args) {
    return read(spec, args) && slots.isPinnable() ? counter.addBlocked(slots) : () -> {};
  }

  private static boolean mayHaveSeveralKeys(CommandSpec spec) {
    return spec.hasKeys()
        && (spec.across() != Across.NONE || spec.route() == CommandSpec.Route.ROUTER);
  }

  /** Fills {@link #slots}; returns false if there is only one group, and so nothing to learn. */
  private boolean read(CommandSpec spec, Args args) {
    RouteTable routes = cluster.table();
    if (routes == null || routes.groups().length < 2) {
      return false;
    }
    slots.clear();
    slots.addKeys(spec, args, routes.rules());
    return true;
  }

  private void sample(CommonPrefix prefix) {
    samples++;
    suggestions.add(prefix.text());
  }

  private void count(SlotSet set, boolean spansGroups) {
    if (spansGroups) {
      crossGroup.increment();
      hasSpanned = true;
    }
    if (set.isPinnable()) {
      counter.add(set, cluster.table().map().ring().pins());
    }
  }

  /** Call it several times a second, with {@code now} in monotonic nanoseconds. */
  public void onTimer(long now) {
    if (now - periodStart >= PERIOD_NANOS) {
      periodStart = now;
      samples = 0;
      suggestions.publish(now);
    }
    if (now - reportedAt < (hasSpanned ? SHORT_PERIOD_NANOS : PERIOD_NANOS)) {
      return;
    }
    reportedAt = now;
    hasSpanned = false;
    List<SlotUsage> usages = counter.endPeriod();
    // Without a controller reports are dropped, not queued: they would be stale.
    if (!usages.isEmpty()
        && unanswered == 0
        && cluster.table().map().version() >= ClusterVersion.PINS) {
      List<List<String>> reports = SlotUsage.toReports(usages);
      for (List<String> words : reports.subList(0, Math.min(REPORTS_MAX, reports.size()))) {
        unanswered++;
        cluster.admin().askForChange(words, false, result -> unanswered--);
      }
    }
  }
}
