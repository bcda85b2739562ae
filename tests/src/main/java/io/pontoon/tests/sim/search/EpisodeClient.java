package io.pontoon.tests.sim.search;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimProcess;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.Work;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.base.SimRandom;
import io.pontoon.tests.sim.oracle.CommandCounts;
import io.pontoon.tests.sim.search.Episode.Step;
import io.pontoon.tests.sim.search.Episode.Verdict;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Plays one episode after another. It repeats a refused command. It abandons an episode when a
 * write has an unknown outcome, or when the connection ends, because a cursor lives in its router.
 */
@NullMarked
final class EpisodeClient implements Work {
  private static final long MILLI = 1_000_000;
  private static final long RETRY_NANOS = 150 * MILLI;

  private final SimWorld world;
  private final SimClient client;
  private final CommandCounts counts;
  private final Function<SimRandom, Episode> source;
  private final long pauseNanos;
  private @Nullable Episode episode;
  private boolean isCleaningUp;
  private boolean isInterrupted;
  private long delay;

  /** {@code pauseNanos} is the mean time between two episodes. */
  EpisodeClient(
      SimWorld world,
      int number,
      CommandCounts counts,
      long pauseNanos,
      Function<SimRandom, Episode> source) {
    this.world = world;
    this.client = new SimClient(world, number, this, 0, 0);
    this.counts = counts;
    this.pauseNanos = pauseNanos;
    this.source = source;
    client.rest();
  }

  @Override
  public List<PendingCommand> batch(SimClient by, int count) {
    throw new IllegalStateException("it sends its commands itself");
  }

  @Override
  public SimProcess server(SimWorld in, SimRandom random) {
    return in.router(random);
  }

  @Override
  public void disconnected(boolean byServer) {
    isInterrupted = true;
  }

  /** Plays episodes until the faults end. */
  void start() {
    ClusterMap map = world.newestMap();
    if (world.nemesis().isHealed()) {
      return;
    } else if (map == null || map.effectiveVersion() < ClusterVersion.SEARCH_FEATURES) {
      world.after(RETRY_NANOS, this::start);
      return;
    }
    episode = source.apply(client.chance());
    isCleaningUp = false;
    isInterrupted = false;
    proceed(episode);
  }

  /** The running episode, or null between episodes. */
  @Nullable Episode episode() {
    return episode;
  }

  void hangUp() {
    client.hangUp();
  }

  private void proceed(Episode current) {
    if (!isCleaningUp && (isInterrupted || current.steps.isEmpty())) {
      isCleaningUp = true;
      current.cleanUp();
    }
    if (current.steps.isEmpty()) {
      episode = null;
      world.after(client.chance().around(pauseNanos), this::start);
      return;
    }
    delay = RETRY_NANOS;
    client.ask(List.of(new Sent(current)), () -> world.after(delay, () -> proceed(current)));
  }

  private final class Sent extends PendingCommand {
    private final Episode of;

    Sent(Episode of) {
      super(of.steps.getFirst().words().get().toArray(String[]::new));
      this.of = of;
    }

    @Override
    public void sent() {
      // Only the reply matters.
    }

    @Override
    public void replied(Reply reply) {
      if (SearchWork.isTransient(reply)) {
        isInterrupted |= reply.isIndeterminate();
        return;
      }
      Step step = of.steps.getFirst();
      Verdict verdict = step.judge().apply(reply);
      if (verdict == Verdict.WRONG) {
        throw new SimFailure(
            "a wrong reply",
            "at %.6f s %s got %s, not %s"
                .formatted(world.now() / 1e9, this, reply, step.expected()));
      } else if (verdict == Verdict.RIGHT) {
        of.steps.removeFirst();
        delay = 1;
        CommandSpec row = CommandTable.standard().find(words()[0]);
        if (!reply.isError() && CommandCounts.ROUTER_ROWS.contains(row)) {
          counts.succeeded(row);
        }
      }
      isInterrupted |= verdict == Verdict.GIVE_UP;
    }

    @Override
    public void lost() {
      // The end of the connection interrupts the episode.
    }
  }
}
