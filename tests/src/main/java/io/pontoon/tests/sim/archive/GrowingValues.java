package io.pontoon.tests.sim.archive;

import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimProcess;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.Work;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Appends to large values, alone and across groups, so that a mirror forwards single calls. */
@NullMarked
final class GrowingValues implements Work {
  private static final String SCRIPT =
      "for _, key in ipairs(KEYS) do redis.call('RPUSH', key, ARGV[1]) end";
  private static final String PADDING = "-".repeat(200);

  private int serial;

  private static PendingCommand command(String... words) {
    return new PendingCommand(words) {
      @Override
      public void sent() {}

      @Override
      public void replied(Reply reply) {}

      @Override
      public void lost() {}
    };
  }

  private static String key(SimRandom chance, String kind) {
    return MarkedWrites.PREFIX + chance.pick(MarkedWrites.TAGS) + ":" + kind;
  }

  @Override
  public SimProcess server(SimWorld world, SimRandom chance) {
    return world.router(chance);
  }

  @Override
  public List<PendingCommand> batch(SimClient client, int count) {
    SimRandom chance = client.chance();
    String value = ++serial + PADDING;
    String list = key(chance, "list");
    return switch (chance.below(8)) {
      case 0 -> List.of(command("EVAL", SCRIPT, "2", list, key(chance, "list"), value));
      case 1 -> List.of(command("SADD", key(chance, "set"), value));
      case 2 -> List.of(chance.chance(0.1) ? command("LPOP", list) : command("LPUSH", list, value));
      default ->
          List.of(
              command("MULTI"),
              command("RPUSH", list, value),
              command("APPEND", key(chance, "text"), value),
              command("EXEC"));
    };
  }
}
