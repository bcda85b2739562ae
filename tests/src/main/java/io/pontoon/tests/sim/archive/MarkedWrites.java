package io.pontoon.tests.sim.archive;

import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimProcess;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.Work;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Writes that each leave keys of their own, so that a restored state tells which of them it holds:
 * pipelines, MSET, MULTI with a shared counter or with a document and a filter, scripts, and a key
 * that a flush removes again.
 */
@NullMarked
final class MarkedWrites implements Work {
  static final String PREFIX = "arc";
  static final int FLUSHED_DATABASE = 13;
  static final List<String> TAGS = List.of("{a}", "{b}", "{c}", "{d}", "{e}", "{f}", ":plain");

  private static final String COUNTER = PREFIX + ":count";
  private static final String BEFORE_FLUSH = PREFIX + ":flush";
  private static final String SCRIPT =
      "for _, key in ipairs(KEYS) do redis.call('SET', key, 1) end";

  private final SimWorld world;
  private final List<Write> writes = new ArrayList<>();
  private final List<Write> flushes = new ArrayList<>();
  private int serial;

  /** A command and its outcome. */
  private final class Write extends PendingCommand {
    final List<String> keys;
    long sent = Long.MAX_VALUE;
    long acknowledged = Long.MAX_VALUE;
    boolean refused;
    boolean counts;
    @Nullable Write before;

    Write(List<String> keys, String... words) {
      super(words);
      this.keys = keys;
      writes.add(this);
    }

    @Override
    public void sent() {
      sent = world.now();
    }

    @Override
    public void replied(Reply reply) {
      refused = world.isRefusal(reply);
      acknowledged = reply.isError() ? Long.MAX_VALUE : world.now();
    }

    @Override
    public void lost() {}

    boolean isAcknowledged() {
      return acknowledged != Long.MAX_VALUE;
    }

    @Override
    public String toString() {
      return keys.isEmpty() ? super.toString() : super.toString() + " " + keys;
    }
  }

  MarkedWrites(SimWorld world) {
    this.world = world;
  }

  @Override
  public SimProcess server(SimWorld in, SimRandom chance) {
    return in.router(chance);
  }

  private List<String> keys(SimRandom chance, int count) {
    return Stream.generate(() -> PREFIX + chance.pick(TAGS) + ":" + ++serial).limit(count).toList();
  }

  private Write plain(String... words) {
    return new Write(List.of(), words);
  }

  @Override
  public List<PendingCommand> batch(SimClient client, int count) {
    SimRandom chance = client.chance();
    List<String> keys = keys(chance, 2);
    // Pipelines are delayed while the archiver takes a cut. So every second client sends no
    // pipelines, and keeps writing during cuts.
    int kind = chance.below(client.number() % 2 == 0 ? 100 : 50);
    if (kind < 1) {
      return flush();
    } else if (kind < 10) {
      return List.of(new Write(keys, "MSET", keys.get(0), "1", keys.get(1), "1"));
    } else if (kind < 15) {
      return List.of(new Write(keys, "EVAL", SCRIPT, "2", keys.get(0), keys.get(1)));
    } else if (kind < 20) {
      Write exec = new Write(keys.subList(0, 1), "EXEC");
      exec.counts = true;
      return List.of(plain("MULTI"), plain("SET", keys.get(0), "1"), plain("INCR", COUNTER), exec);
    } else if (kind < 25) {
      return List.of(
          plain("MULTI"),
          plain("JSON.SET", keys.get(0), "$", "{\"a\":1}"),
          plain("BF.INSERT", keys.get(1), "CAPACITY", "4", "ITEMS", "a"),
          new Write(keys, "EXEC"));
    }
    List<PendingCommand> pipeline = new ArrayList<>();
    Write before = null;
    for (String key : keys(chance, kind < 50 ? 1 : 4)) {
      Write set = new Write(List.of(key), "SET", key, "1");
      set.before = before;
      before = set;
      pipeline.add(set);
    }
    return List.copyOf(pipeline);
  }

  /** A write of a key, followed by a flush. The key's value is the number of that flush. */
  private List<PendingCommand> flush() {
    if (!flushes.isEmpty() && !flushes.getLast().isAcknowledged() && !flushes.getLast().refused) {
      return List.of(plain("PING"));
    }
    Write set = plain("SET", BEFORE_FLUSH, Integer.toString(flushes.size()));
    Write flush = plain("FLUSHDB");
    flush.before = set;
    flushes.add(flush);
    return List.of(
        plain("SELECT", Integer.toString(FLUSHED_DATABASE)), set, flush, plain("SELECT", "0"));
  }

  /** Checks that an archive lists the flushes between two of its cuts. */
  void checkListed(int listed, long from, long to) {
    long due =
        flushes.stream().filter(flush -> flush.sent > from && flush.acknowledged < to).count();
    // Allow one missing flush. At the time of the cut, the last acknowledged flush may still be
    // uncommitted in some groups.
    if (listed < due - 1) {
      throw failure("the list of flushes", "it has " + listed + " of " + due);
    }
  }

  /** Checks the state just before one of these clients' flushes. */
  void checkBeforeFlush(Map<String, String> state, String point) {
    String number = state.get(FLUSHED_DATABASE + "/" + BEFORE_FLUSH);
    if (number != null) {
      Write flush = flushes.get(Integer.parseInt(number));
      check(state, point, flush.sent, flush.acknowledged);
    } else if (flushes.stream()
        .allMatch(flush -> Objects.requireNonNull(flush.before).isAcknowledged())) {
      throw failure(point, "it lacks the key that was written just before the flush");
    }
  }

  /** Checks that the state is that of one instant between these two times. */
  void check(Map<String, String> state, String point, long earliest, long latest) {
    Predicate<Write> isThere = write -> state.containsKey(write.keys.getFirst());
    List<Write> marked = writes.stream().filter(write -> !write.keys.isEmpty()).toList();
    List<Write> present = marked.stream().filter(isThere).toList();
    long instant =
        Math.max(earliest, present.stream().mapToLong(write -> write.sent).max().orElse(0));
    for (Write write : marked) {
      if (write.keys.stream().anyMatch(key -> state.containsKey(key) != isThere.test(write))) {
        throw failure(point, "it has half of " + write);
      } else if (!isThere.test(write) && write.acknowledged < instant) {
        throw failure(
            point,
            "it lacks %s, acknowledged at %.6f s, before %.6f s"
                .formatted(write, write.acknowledged / 1e9, instant / 1e9));
      }
    }
    for (Write write : present) {
      if (write.refused || write.sent > latest) {
        throw failure(point, "it has the refused or later write " + write);
      }
      Write before = write.before;
      if (before != null
          && before.isAcknowledged()
          && write.isAcknowledged()
          && !isThere.test(before)
          && !world.disruptions().overlap(before.sent, write.acknowledged)) {
        throw failure(point, "it breaks a pipeline: " + write + " without " + before);
      }
    }
    long counted = present.stream().filter(write -> write.counts).count();
    if (Long.parseLong(state.getOrDefault(COUNTER, "0")) != counted) {
      throw failure(
          point, "its counter is " + state.get(COUNTER) + " after " + counted + " transactions");
    }
  }

  private static SimFailure failure(String point, String what) {
    return new SimFailure("a restore of no instant", point + ": " + what);
  }
}
