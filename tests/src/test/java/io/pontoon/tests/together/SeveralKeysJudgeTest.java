package io.pontoon.tests.together;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.Reply;
import io.pontoon.tests.check.History;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The tasks find nothing at a server that is right, though connections are lost and what was sent
 * on them is carried out later or never; and they find out servers that are wrong.
 */
class SeveralKeysJudgeTest {
  private static final int CLIENTS = 16;
  private static final int STEPS = 13_000;

  private static final Set<String> READS =
      Set.of("GET", "MGET", "LRANGE", "SMEMBERS", "MULTI", "WATCH", "SELECT", "DBSIZE");

  private enum Wrong {
    NOTHING,
    /** Others are served in the middle of a transaction. */
    HALVES,
    /** The same for commands with several keys. */
    HALF_COMMANDS,
    /** Transactions do not care for watched keys. */
    BLIND,
    /** Some writes are answered, and forgotten. */
    FORGETS,
    /** Some writes are carried out twice. */
    REPEATS
  }

  private final OneServer server = new OneServer();

  /** The others, by number. */
  private final Map<Integer, OneServer> databases = new TreeMap<>();

  private final SeveralKeys severalKeys = new SeveralKeys(Spread.ALL_GROUPS, new History());

  /** By name: which connection has the session, and its replies by number. */
  private final Map<String, Connection> owners = new TreeMap<>();

  private final Map<String, Map<Long, Reply>> kept = new TreeMap<>();

  /** One client's connection, and what is on its way there. */
  private final class Connection implements Asker {
    private final int number;
    private final Wrong wrong;
    private final Random random;
    private final ArrayDeque<Request> open = new ArrayDeque<>();
    private final Map<String, Integer> watched = new TreeMap<>();
    private final List<String[]> queued = new ArrayList<>();
    private final List<Reply> replies = new ArrayList<>();
    private boolean inTransaction;
    private boolean heard = true;
    private int connections;
    private int selected;
    private String session;
    private long write;

    Connection(int number, Wrong wrong, Random random) {
      this.number = number;
      this.wrong = wrong;
      this.random = random;
    }

    @Override
    public int number() {
      return number;
    }

    @Override
    public int connections() {
      return connections;
    }

    @Override
    public int below(int bound) {
      return random.nextInt(bound);
    }

    /** What is left is carried out without anybody who hears of it. */
    Connection lost() {
      Connection next = new Connection(number, wrong, random);
      next.connections = connections + 1;
      open.forEach(Request::lost);
      heard = false;
      return next;
    }

    void step() {
      if (open.isEmpty() && heard) {
        open.addAll(severalKeys.next(this));
        open.forEach(Request::sent);
      }
      if (open.isEmpty()) {
        return;
      }
      Reply reply = answer(open.peek().words());
      if (reply != null) {
        Request request = open.poll();
        if (heard) {
          request.replied(reply);
        }
      }
    }

    /** Null when it takes another step. */
    private Reply answer(String... words) {
      if (words[0].equals("CLIENT")) {
        session = words[2];
        write = Long.parseLong(words[4]);
        owners.put(session, this);
        kept.computeIfAbsent(session, none -> new TreeMap<>());
        return new Reply(':', "0", null);
      }
      boolean numbered = words[0].equals("EXEC") || isWrite(words[0]) && !inTransaction;
      if (session == null || !numbered) {
        return carryOut(words);
      }
      boolean mine = owners.get(session) == this;
      Reply reply = mine ? kept.get(session).get(write) : new Reply('-', "NOSESSION", null);
      if (reply != null) {
        queued.clear();
        inTransaction = false;
      } else {
        reply = carryOut(words);
      }
      if (reply != null && mine) {
        kept.get(session).putIfAbsent(write, reply);
      }
      write += reply == null ? 0 : 1;
      return reply;
    }

    private static boolean isWrite(String command) {
      return !READS.contains(command);
    }

    private Reply carryOut(String... words) {
      switch (words[0]) {
        case "MULTI" -> {
          inTransaction = true;
          return new Reply('+', "OK", null);
        }
        case "WATCH" -> {
          for (int i = 1; i < words.length; i++) {
            watched.put(words[i], server.changesOf(words[i]));
          }
          return new Reply('+', "OK", null);
        }
        case "EXEC" -> {
          return execute();
        }
        default -> {
          if (inTransaction) {
            queued.add(words);
            return new Reply('+', "QUEUED", null);
          }
          return words[0].equals("MSET") && wrong == Wrong.HALF_COMMANDS
              ? setOneByOne(words)
              : one(words);
        }
      }
    }

    private Reply execute() {
      boolean changed =
          replies.isEmpty()
              && watched.entrySet().stream()
                  .anyMatch(key -> server.changesOf(key.getKey()) != key.getValue());
      while (!queued.isEmpty() && (!changed || wrong == Wrong.BLIND)) {
        replies.add(one(queued.removeFirst()));
        if (wrong == Wrong.HALVES && !queued.isEmpty()) {
          return null;
        }
      }
      List<Reply> all = queued.isEmpty() ? List.copyOf(replies) : null;
      queued.clear();
      replies.clear();
      watched.clear();
      inTransaction = false;
      return new Reply('*', null, all);
    }

    private Reply setOneByOne(String... words) {
      int at = 1 + 2 * replies.size();
      replies.add(one("SET", words[at], words[at + 1]));
      if (at + 2 < words.length) {
        return null;
      }
      replies.clear();
      return new Reply('+', "OK", null);
    }

    private Reply one(String... words) {
      boolean strikes = isWrite(words[0]) && random.nextInt(40) == 0;
      if (strikes && wrong == Wrong.FORGETS && words[0].equals("INCRBY")) {
        return new Reply(':', "1", null);
      }
      if (strikes && wrong == Wrong.REPEATS) {
        atDatabase(words);
      }
      return atDatabase(words);
    }

    private Reply atDatabase(String... words) {
      OneServer own =
          selected == 0 ? server : databases.computeIfAbsent(selected, none -> new OneServer());
      switch (words[0]) {
        case "SELECT" -> selected = Integer.parseInt(words[1]);
        case "FLUSHDB" -> databases.remove(selected);
        case "SWAPDB" -> {
          int one = Integer.parseInt(words[1]);
          int other = Integer.parseInt(words[2]);
          OneServer first = databases.getOrDefault(one, new OneServer());
          databases.put(one, databases.getOrDefault(other, new OneServer()));
          databases.put(other, first);
        }
        case "DBSIZE" -> {
          return new Reply(':', Integer.toString(own.size()), null);
        }
        default -> {
          return own.carryOut(words);
        }
      }
      return new Reply('+', "OK", null);
    }
  }

  /** What is found; null when nothing is. */
  private String run(Wrong wrong, long seed) {
    Random random = new Random(seed);
    List<Connection> connections = new ArrayList<>();
    List<Connection> unheard = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      connections.add(new Connection(i, wrong, random));
    }
    try {
      for (int i = 0; i < STEPS; i++) {
        int one = random.nextInt(CLIENTS);
        connections.get(one).step();
        if (random.nextInt(300) == 0) {
          Connection before = connections.get(one);
          connections.set(one, before.lost());
          if (random.nextBoolean()) {
            unheard.add(before);
          }
        }
        if (!unheard.isEmpty() && random.nextInt(20) == 0) {
          unheard.get(random.nextInt(unheard.size())).step();
        }
      }
      connections.forEach(connection -> connection.lost());
      SeveralKeys.Ends ends = severalKeys.ends();
      while (ends.left() > 0) {
        ends.open().forEach(request -> request.replied(server.carryOut(request.words())));
      }
      ends.judge();
      return null;
    } catch (BrokenPromise broken) {
      return broken.kind();
    }
  }

  @Test
  void aRightServerIsRight() {
    for (int seed = 1; seed <= 20; seed++) {
      assertEquals(null, new SeveralKeysJudgeTest().run(Wrong.NOTHING, seed), "seed " + seed);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "HALVES, 'a write not once,a wrong sum,an item twice,a lost item,a later write without an"
        + " earlier one,half a database,a lost update'",
    "HALF_COMMANDS, a later write without an earlier one",
    "BLIND, 'a lost update,a wrong sum'",
    "FORGETS, 'a wrong sum,a write not once,half a database'",
    "REPEATS, 'a wrong sum,an item twice,a lost item,a write not once,half a database'"
  })
  void aWrongServerIsFoundOut(String wrong, String kinds) {
    Set<String> seen = new TreeSet<>();
    for (int seed = 1; seed <= 5; seed++) {
      seen.add(String.valueOf(new SeveralKeysJudgeTest().run(Wrong.valueOf(wrong), seed)));
    }
    assertTrue(Set.of(kinds.split(",")).containsAll(seen), seen::toString);
  }
}
