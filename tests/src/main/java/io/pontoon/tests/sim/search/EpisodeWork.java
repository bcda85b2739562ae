package io.pontoon.tests.sim.search;

import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.base.SimRandom;
import io.pontoon.tests.sim.oracle.CommandCounts;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** The clients that send the data commands which routers execute, in {@link Episode}s. */
@NullMarked
public final class EpisodeWork {
  private static final int FIRST_CLIENT = 7_500;
  private static final long MILLI = 1_000_000;
  private static final long ENDS_WITHIN = 60_000 * MILLI;

  private final SimWorld world;
  private final List<EpisodeClient> clients = new ArrayList<>();

  /**
   * The values of {@code CURSOR_MAX_IDLE} whose {@code FT.CONFIG SET} has had no successful reply.
   * Each of those commands may still take effect at any time.
   */
  private final Set<String> doubtfulValues = new HashSet<>();

  private int episodes;
  private int indexEpisodes;

  /**
   * Adds the clients to a world that has not started.
   *
   * @param counts takes the commands that succeed
   * @param pauseNanos the mean time between two episodes of a client
   */
  public EpisodeWork(SimWorld world, CommandCounts counts, long pauseNanos) {
    this.world = world;
    clients.add(new EpisodeClient(world, FIRST_CLIENT, counts, pauseNanos, this::next));
    // The expiry of a temporary index locks all keys, which may make other commands time out.
    if (!world.plan().isPlacementOnly()) {
      clients.add(
          new EpisodeClient(
              world,
              FIRST_CLIENT + 1,
              counts,
              pauseNanos,
              random -> new TemporaryEpisode(world, named(), random).episode()));
    }
  }

  private Episode named() {
    return new Episode("episode" + ++episodes + "/");
  }

  private Episode next(SimRandom random) {
    return random.chance(0.5)
        ? new IndexEpisode(named(), indexEpisodes++, doubtfulValues, random).episode()
        : new LabelEpisode(named(), random).episode();
  }

  /** Plays episodes until the faults end. */
  public void start() {
    clients.forEach(EpisodeClient::start);
  }

  /** Checks that the running episodes end once the world has healed. */
  public void finish() {
    long deadline = world.time() + ENDS_WITHIN;
    for (EpisodeClient client : clients) {
      for (Episode open = client.episode(); open != null; open = client.episode()) {
        Episode.Step step = open.steps.peek();
        if (step != null && world.time() > deadline) {
          throw new SimFailure(
              "no answer",
              "long after the last fault, " + step.words().get() + " lacks " + step.expected());
        }
        world.until(world.time() + 50 * MILLI);
      }
      client.hangUp();
    }
  }
}
