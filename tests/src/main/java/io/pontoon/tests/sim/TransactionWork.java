package io.pontoon.tests.sim;

import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.TreeSet;

/**
 * Transactions on few keys of one slot, judged at once: two keys that are only ever written
 * together are always alike, and a counter that is read, watched and set by hand never takes the
 * same step twice.
 */
public final class TransactionWork {
  private static final String PAIR = "{transactions}pair";
  private static final String COUNTER = "{transactions}counter";
  private static final int PAIRS = 2;
  private static final int COUNTERS = 2;

  /** The values to which a transaction has surely set a counter, as key and number. */
  private final TreeSet<String> steps = new TreeSet<>();

  private long values;
  private final Evictions evictions;

  public TransactionWork(Evictions evictions) {
    this.evictions = evictions;
  }

  /** One client's part in it: what it sends next, in one write with what follows. */
  public static final class Part {
    private final ArrayDeque<PendingCommand> next = new ArrayDeque<>();
    private String counter;
    private long seen = -1;
    private int connection;

    public boolean hasNext() {
      return !next.isEmpty();
    }

    public PendingCommand next() {
      return next.poll();
    }
  }

  /** Fills the client's part with the commands of one transaction, or of a watch before one. */
  public void begin(SimClient client, Part part) {
    SimRandom chance = client.chance();
    String pair = PAIR + chance.below(PAIRS);
    boolean watches = part.connection == client.connections();
    if (watches && part.seen >= 0) {
      setCounter(part);
    } else if (watches || chance.chance(0.2)) { // another transaction would end the watch
      part.next.add(new Told(reply -> areAlike(pair, reply), "MGET", pair + "a", pair + "b"));
    } else if (chance.chance(0.5)) {
      watchCounter(client, part, COUNTER + chance.below(COUNTERS));
    } else if (chance.chance(0.6)) {
      String value = "v" + ++values;
      transaction(part, reply -> {}, set(pair + "a", value), set(pair + "b", value));
    } else {
      transaction(part, reply -> areAlike(pair, reply), get(pair + "a"), get(pair + "b"));
    }
    if (chance.chance(0.1) && part.next.size() > 2) {
      part.next.removeLast();
      part.next.add(new Told(reply -> {}, "DISCARD"));
    }
  }

  private void watchCounter(SimClient client, Part part, String counter) {
    part.counter = counter;
    part.seen = -1;
    part.connection = client.connections();
    part.next.add(new Told(reply -> {}, "WATCH", counter));
    // With such clocks a STRONG read may be stale, which would lose an update despite the watch.
    String[] read =
        client.plan().has(FaultKind.CLOCK_BEYOND)
            ? new String[] {"CONSISTENCY", "QUORUM", "GET", counter}
            : new String[] {"GET", counter};
    part.next.add(
        new Told(
            reply -> {
              if (reply.isError()) {
                part.connection = 0;
              } else {
                part.seen = reply.text() == null ? 0 : Long.parseLong(reply.text());
              }
            },
            read));
  }

  private void setCounter(Part part) {
    String counter = part.counter;
    String step = counter + "=" + (part.seen + 1);
    transaction(
        part,
        reply -> {
          if (reply.elements() != null
              && !reply.elements().isEmpty()
              && !steps.add(step)
              && !evictions.has(counter)) {
            throw new SimFailure("a lost update", step + " was set twice though it was watched");
          }
        },
        set(part.counter, Long.toString(part.seen + 1)));
    part.connection = 0;
  }

  private static String[] set(String key, String value) {
    return new String[] {"SET", key, value};
  }

  private static String[] get(String key) {
    return new String[] {"GET", key};
  }

  private static void transaction(Part part, Hearing hearing, String[]... commands) {
    part.next.add(new Told(reply -> {}, "MULTI"));
    for (String[] command : commands) {
      part.next.add(new Told(reply -> {}, command));
    }
    part.next.add(new Told(hearing, "EXEC"));
  }

  private void areAlike(String pair, Reply reply) {
    if (reply.elements() != null
        && !evictions.has(pair + "a")
        && !evictions.has(pair + "b")
        && reply.elements().stream().map(Reply::text).distinct().count() > 1) {
      throw new SimFailure("half a transaction", "a pair is " + reply);
    }
  }

  /** What is done with a reply. */
  private interface Hearing {
    void hear(Reply reply);
  }

  private static final class Told extends PendingCommand {
    private final Hearing hearing;

    Told(Hearing hearing, String... words) {
      super(Arrays.copyOf(words, words.length));
      this.hearing = hearing;
    }

    @Override
    public void sent() {
      // nothing is remembered
    }

    @Override
    public void replied(Reply reply) {
      hearing.hear(reply);
      wasAnswered();
    }

    @Override
    public void lost() {
      // whatever became of it, the pair is alike and the step was taken once
    }
  }
}
