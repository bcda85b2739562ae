package io.pontoon.tests.sim.archive;

import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimProcess;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.Work;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Changes large values, alone and across groups, so that a mirror forwards single calls. */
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
    return switch (chance.below(12)) {
      case 0 -> List.of(command("EVAL", SCRIPT, "2", list, key(chance, "list"), value));
      case 1 -> List.of(command("SADD", key(chance, "set"), value));
      case 2 -> List.of(chance.chance(0.1) ? command("LPOP", list) : command("LPUSH", list, value));
      case 3, 4, 5, 6 -> rewrittenCalls(chance, list, value);
      default ->
          List.of(
              command("MULTI"),
              command("RPUSH", list, value),
              command("APPEND", key(chance, "text"), value),
              command("EXEC"));
    };
  }

  /** A transaction whose calls a mirror's rules turn into other commands. */
  private List<PendingCommand> rewrittenCalls(SimRandom chance, String list, String value) {
    String hash = key(chance, "hash");
    String ranks = key(chance, "ranks");
    String stream = key(chance, "stream");
    List<PendingCommand> calls = new ArrayList<>(List.of(command("MULTI")));
    switch (chance.below(4)) {
      case 0 -> {
        calls.add(command("HSET", hash, "f" + serial, value));
        calls.add(command("HINCRBYFLOAT", hash, "sum", "0.1"));
        calls.add(command("HPEXPIRE", hash, "500", "FIELDS", "1", "f" + (serial - serial % 3)));
      }
      case 1 -> {
        calls.add(command("ZADD", ranks, "1", "a" + value, "2", "b" + value));
        calls.add(command("BZPOPMIN", ranks, "1"));
        calls.add(command("LMOVE", list, key(chance, "list"), "RIGHT", "LEFT"));
      }
      case 2 -> {
        calls.add(command("XGROUP", "CREATE", stream, "g", "0", "MKSTREAM"));
        calls.add(command("XADD", stream, "MAXLEN", "20", "*", "f", value));
        calls.add(command("XREADGROUP", "GROUP", "g", "c" + serial % 3, "STREAMS", stream, ">"));
      }
      default -> {
        calls.add(command("TS.INCRBY", key(chance, "series"), "1.5"));
        calls.add(command("SPOP", key(chance, "set")));
        calls.add(command("SADD", key(chance, "set"), value));
      }
    }
    calls.add(command("EXEC"));
    return calls;
  }
}
