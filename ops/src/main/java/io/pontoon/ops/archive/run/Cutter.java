package io.pontoon.ops.archive.run;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.protocol.archive.Cut;
import io.pontoon.common.protocol.archive.ReplaySettings;
import io.pontoon.ops.client.Reply;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/**
 * Takes a cut, which is one log index for each group, at each interval. This task never waits for
 * the object store. So cuts continue during an outage of the store, and can be archived later if
 * the nodes still have their logs. This task also reports the store's errors to the nodes.
 */
@NullMarked
final class Cutter implements Task {
  private static final long AFTER_VOID_MILLIS = 250;
  private static final long REPORT_MILLIS = 1_000;

  /**
   * How long cuts must fail before an error is reported. A failover interrupts them for less time.
   */
  private static final long TROUBLE_MILLIS = 5_000;

  private static final String TROUBLE = "cuts";

  private final RunState state;
  private final ClusterPort cluster;
  private ClusterSettings options = ClusterSettings.DEFAULTS;
  private long dueAt;
  private long succeededAt;

  Cutter(RunState state, ClusterPort cluster) {
    this.state = state;
    this.cluster = cluster;
    this.dueAt = state.millis();
    this.succeededAt = dueAt;
  }

  @Override
  public long step() {
    long began = state.millis();
    if (state.millisSinceReport() >= REPORT_MILLIS) {
      state.report(cluster);
    }
    if (began >= dueAt) {
      long interval = state.schedule.interval();
      dueAt = cut() ? began + interval : state.millis() + Math.min(interval, AFTER_VOID_MILLIS);
    }
    return Math.clamp(dueAt - state.millis(), 0, REPORT_MILLIS);
  }

  /** Takes one cut, and returns whether it is consistent. */
  boolean cut() {
    long asked = state.millis();
    List<Reply> reply = cluster.ask("ARCHIVE", "CUT", state.run).parts();
    Cut cut = MessageCodec.decode(Cut.class, reply.get(0).bytes());
    OptionalLong time = state.clock.take(cut.time(), asked);
    state.setError("clock", state.clock.trouble());
    if (time.isEmpty()) {
      return false;
    }
    state.facts =
        new RunState.Facts(
            (int) reply.get(3).number(),
            cut.consistent()
                ? MessageCodec.decode(ReplaySettings.class, reply.get(1).bytes())
                : state.facts.settings());
    if (cut.consistent()) {
      succeededAt = state.millis();
      state.errors.remove(TROUBLE);
    } else {
      onVoid("no cut can be taken: " + reply.get(2).utf8());
    }
    if (reply.size() > 4) { // A router before release 0.7.0 sends no options.
      ClusterSettings sent = MessageCodec.decode(ClusterSettings.class, reply.get(4).bytes());
      options = sent.equals(options) ? options : sent; // Queued cuts share one copy.
    }
    RunState.Taken queued =
        new RunState.Taken(new Cut(time.getAsLong(), cut.consistent(), cut.marks()), options);
    while (!state.cuts.offer(queued)) {
      state.cuts.poll();
    }
    return cut.consistent();
  }

  private void onVoid(String why) {
    state.voidCuts.incrementAndGet();
    state.disturbed.set(true);
    if (state.millis() - succeededAt > TROUBLE_MILLIS && state.errors.put(TROUBLE, why) == null) {
      state.events.accept(why);
    }
  }
}
