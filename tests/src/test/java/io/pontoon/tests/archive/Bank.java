package io.pontoon.tests.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.client.ServerException;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Writers whose keys show whether a copy is one consistent cut. Transfers keep the sum of all
 * balances, and add to a large list and a counter. A chain writes each round's number to its keys
 * in order. The keys have no hash tags, so they are in several groups.
 */
final class Bank implements AutoCloseable {
  /** A large hash that every transfer changes. */
  private static final String HOT_HASH = "latest";

  private static final List<String> ACCOUNTS = keys("account:", 16);
  private static final List<String> CHAIN = keys("chain:", 8);
  private static final int BALANCE = 1_000;
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final String READ =
      "local all = redis.call('MGET', unpack(KEYS)) all[#all + 1] = redis.call('LLEN', 'ledger')"
          + " return all";

  private final List<CompletableFuture<Void>> writers = new ArrayList<>();
  private final List<CompletableFuture<Void>> auditors = new ArrayList<>();

  /** When each round of the chain was acknowledged, in ns. */
  private final List<Long> acknowledged = new CopyOnWriteArrayList<>();

  private volatile boolean isStopped;
  private volatile boolean isClosed;
  private volatile boolean mayLoseCluster;

  Bank(Target cluster) {
    try (RespConnection client = cluster.connect()) {
      ACCOUNTS.forEach(key -> client.ask("SET", key, Integer.toString(BALANCE)));
      CHAIN.forEach(key -> client.ask("SET", key, "0"));
      client.ask("SET", "transfers", "0");
      client.ask("DEL", "ledger");
      client.ask("HSET", HOT_HASH, "padding", "x".repeat(4_000));
    }
    RespConnection transfers = cluster.connect();
    RespConnection chain = cluster.connect();
    writers.add(write(transfers, number -> transfer(transfers, number)));
    writers.add(write(chain, round -> extendChain(chain, round)));
  }

  private static List<String> keys(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
  }

  private static CompletableFuture<Void> inThread(Runnable work) {
    return CompletableFuture.runAsync(work, Thread.ofPlatform().daemon()::start);
  }

  private CompletableFuture<Void> write(RespConnection client, LongConsumer step) {
    return inThread(() -> {
      try (client) {
        for (long number = 1; !isStopped; number++, Await.elapse(PAUSE)) {
          step.accept(number);
        }
      } catch (ServerException lost) {
        if (!mayLoseCluster) {
          throw lost;
        }
      }
    });
  }

  private static void transfer(RespConnection client, long number) {
    String amount = Long.toString(1 + number % 50);
    client.ask("MULTI");
    client.ask("DECRBY", ACCOUNTS.get((int) (number % ACCOUNTS.size())), amount);
    client.ask("INCRBY", ACCOUNTS.get((int) (number * 7 / 3 % ACCOUNTS.size())), amount);
    client.ask("RPUSH", "ledger", number + " ".repeat(100));
    client.ask("HSET", HOT_HASH, amount, Long.toString(number));
    client.ask("INCR", "transfers");
    client.call("EXEC"); // The rules hold whether or not it succeeds.
  }

  private void extendChain(RespConnection client, long round) {
    for (String key : CHAIN) {
      Await.until(
          key + " is written",
          Await.PATIENCE,
          () -> !client.call("SET", key, "" + round).isError());
    }
    acknowledged.add(System.nanoTime());
  }

  /** Checks one atomic read of all keys, and returns its last whole round; -1 during a load. */
  static long audit(RespConnection copy) {
    List<String> keys =
        Stream.of(CHAIN, ACCOUNTS, List.of("transfers")).flatMap(List::stream).toList();
    Reply reply =
        copy.call(
            Stream.concat(Stream.of("EVAL", READ, "" + keys.size()), keys.stream())
                .toArray(String[]::new));
    if (reply.isError()) {
      assertTrue(reply.text().startsWith("LOADING"), reply::text);
      return -1;
    }
    List<Long> all = reply.parts().stream().map(Reply::number).toList();
    List<Long> chain = all.subList(0, CHAIN.size());
    long sum = all.stream().skip(CHAIN.size()).limit(ACCOUNTS.size()).mapToLong(each -> each).sum();
    assertEquals((long) BALANCE * ACCOUNTS.size(), sum, () -> "half a transfer: " + all);
    assertEquals(all.get(keys.size() - 1), all.getLast(), "the counter and the ledger's length");
    assertEquals(chain.stream().sorted().toList().reversed(), chain, "the order of the chain");
    assertTrue(chain.getFirst() - chain.getLast() <= 1, () -> "the chain lacks a write: " + chain);
    return chain.getLast();
  }

  /** Audits a follower until {@link #close}. It must never go back to an earlier round. */
  void watch(Target follower) {
    auditors.add(
        inThread(() -> {
          try (RespConnection copy = follower.connect()) {
            for (long newest = 0; !isClosed; Await.elapse(PAUSE)) {
              long round = audit(copy);
              assertTrue(round < 0 || round >= newest, round + " after " + newest);
              newest = Math.max(newest, round);
            }
          }
        }));
  }

  /** Waits until a follower has a round that began after this call. */
  void awaitProgress(Target follower, ArchiveTools tools) {
    long goal = acknowledged.size() + 2L;
    try (RespConnection copy = follower.connect()) {
      tools.await(
          "a follower has round " + goal,
          () -> {
            Stream.concat(writers.stream(), auditors.stream()).forEach(each -> each.getNow(null));
            Reply round = copy.call("GET", CHAIN.getLast());
            return !round.isError() && !round.isNil() && round.number() >= goal;
          });
    }
  }

  void expectLossOfCluster() {
    mayLoseCluster = true;
  }

  /** Returns the number of acknowledged rounds. */
  int stopWriters() {
    isStopped = true;
    writers.forEach(CompletableFuture::join);
    return acknowledged.size();
  }

  /** The time over which the rounds after this one were acknowledged. */
  Duration acknowledgedAfter(long round) {
    return round >= acknowledged.size()
        ? Duration.ZERO
        : Duration.ofNanos(acknowledged.getLast() - acknowledged.get((int) round - 1));
  }

  @Override
  public void close() {
    isClosed = true;
    stopWriters();
    auditors.forEach(CompletableFuture::join);
  }
}
