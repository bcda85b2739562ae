package io.pontoon.tests.sim.link;

import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimRouter;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.Work;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.Reply;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A client that keeps writing to one group through one router, and measures its pauses. */
@NullMarked
public final class SteadyWriter {
  private static final long INTERVAL_NANOS = 100_000_000;
  private static final Work NO_WORK = (_, _) -> List.of();

  private final SimWorld world;
  private final SimRouter router;
  private final int group;
  private final String value;
  private final SimClient client;
  private long succeededAt;
  private long longestPause;
  private boolean stopped;

  /** Starts writing. With {@code SET ... GET}, command and reply both have the given length. */
  public SteadyWriter(SimWorld world, int number, SimRouter router, int group, int bytes) {
    this.world = world;
    this.router = router;
    this.group = group;
    this.value = "v".repeat(bytes);
    this.client = new SimClient(world, number, NO_WORK, 0, INTERVAL_NANOS);
    this.succeededAt = world.now();
    client.rest();
    write();
  }

  public SimRouter router() {
    return router;
  }

  public int group() {
    return group;
  }

  private void write() {
    if (stopped) {
      client.hangUp();
      return;
    }
    String key = "{" + world.keyOf(group) + "}" + client.number();
    client.askAt(router, List.of(new Write(key)), () -> world.after(INTERVAL_NANOS, this::write));
  }

  /** The time since the last write succeeded. */
  public long pause() {
    return world.now() - succeededAt;
  }

  /** The longest time without a successful write, including the present one. */
  public long longestPause() {
    return Math.max(longestPause, pause());
  }

  public void stop() {
    stopped = true;
  }

  private final class Write extends PendingCommand {
    Write(String key) {
      super("SET", key, value, "GET");
    }

    @Override
    public void sent() {}

    @Override
    public void replied(Reply reply) {
      if (!reply.isError()) {
        longestPause = longestPause();
        succeededAt = world.now();
      }
    }

    @Override
    public void lost() {}

    @Override
    public String toString() {
      return "SET " + words()[1] + " (" + value.length() + " bytes) GET";
    }
  }
}
