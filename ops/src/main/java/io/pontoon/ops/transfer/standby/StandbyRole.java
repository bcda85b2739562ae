package io.pontoon.ops.transfer.standby;

import io.pontoon.common.command.option.Standby;
import io.pontoon.common.env.Randomness;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.source.SourceServer;
import io.pontoon.ops.source.Timer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/** Reads and changes a cluster's {@link Standby} state. One thread calls the server at a time. */
@NullMarked
public final class StandbyRole implements AutoCloseable {
  private static final int RETRY_MILLIS = 100;

  /** How long a router may take to get the newest map. */
  private static final int STALE_MILLIS = 10_000;

  /** The low bits of a run are random, so that two tools that start together differ. */
  private static final int RANDOM_BITS = 19;

  private final SourceServer server;
  private final Timer sinceReply = new Timer();
  private volatile Standby known = Standby.NONE;
  private long routerTime;

  public StandbyRole(Endpoint cluster) {
    this.server = new SourceServer(cluster);
  }

  /** Returns the state as the router knows it. An older one than the last is ignored. */
  private Standby call(String... command) {
    Reply reply = server.call(command);
    if (reply.isError()) {
      throw new ServerException(server.endpoint().place() + " answers STANDBY with", reply.utf8());
    }
    Standby state = Standby.parse(reply.parts().getFirst().utf8());
    known = state.serial() >= known.serial() ? state : known;
    routerTime = reply.parts().get(1).number();
    sinceReply.reset();
    return known;
  }

  /** Whether the cluster or the user lacks {@code STANDBY}, as opposed to a passing failure. */
  public static boolean isUnsupported(ServerException failed) {
    return failed.error().matches("(?s)(ERR|NOPERM) .*");
  }

  /**
   * Applies a change to the newest state, and returns the result.
   *
   * @param change returns its argument to change nothing. It may be called again, also with a state
   *     that already contains its change
   * @param patienceMillis how long to retry while the cluster is unavailable
   */
  public Standby change(long patienceMillis, UnaryOperator<Standby> change) {
    for (Timer timer = new Timer(); ; Timer.pause(RETRY_MILLIS)) {
      try {
        Standby current = call("STANDBY", "GET");
        Standby next = change.apply(current);
        if (next.equals(current) || call("STANDBY", "SET", next.text()).equals(next)) {
          return next;
        } else if (timer.millis() > patienceMillis + STALE_MILLIS) {
          throw new ServerException(
              server.endpoint().place() + " answers STANDBY with",
              "TRYAGAIN its map is out of date");
        }
      } catch (ServerException failed) {
        if (timer.millis() >= patienceMillis
            || failed.error().matches("(?s)(ERR|NOPERM|WRONGPASS) .*")) {
          throw failed;
        }
      }
    }
  }

  public Standby known() {
    return known;
  }

  /** A run that is greater than all that the known state has had. */
  public long newRun() {
    return ((known.serial() + 1) << RANDOM_BITS)
        | (Randomness.system().nextLong() >>> (Long.SIZE - RANDOM_BITS));
  }

  /** The router's Unix time, on which all tools of a standby agree. */
  public long now() {
    return routerTime + sinceReply.millis();
  }

  @Override
  public void close() {
    server.close();
  }
}
