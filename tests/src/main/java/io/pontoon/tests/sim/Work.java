package io.pontoon.tests.sim;

import io.pontoon.tests.sim.base.ConnectionState;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.ArrayList;
import java.util.List;

/** Where a client takes its commands from. */
public interface Work {
  /** Whether this client speaks of levels, and then for what it says of them; else null. */
  default ConnectionState standing(int client) {
    return null;
  }

  /** Where a client connects next. */
  default SimProcess server(SimWorld world, SimRandom chance) {
    return world.server(chance);
  }

  /** Takes what is no reply to a command; returns whether it is such. */
  default boolean takesPush(Reply value) {
    return false;
  }

  /** The connection has ended; {@code byServer}: the client has not hung up. */
  default void disconnected(boolean byServer) {}

  /** Closes a connection from the client's side. */
  default void close(ClientSockets.Socket socket) {
    socket.close();
  }

  /** What a client sends in one go: so many commands, or what belongs together. */
  List<PendingCommand> batch(SimClient client, int count);

  /** Work in which any command may follow any other. */
  interface OfSingleCommands extends Work {
    /** What comes before all else, when a client goes to work again. */
    List<PendingCommand> begin(SimClient client);

    PendingCommand next(SimClient client);

    @Override
    default List<PendingCommand> batch(SimClient client, int count) {
      List<PendingCommand> commands = new ArrayList<>(begin(client));
      for (int i = 0; i < count; i++) {
        commands.add(next(client));
      }
      return commands;
    }
  }
}
