package io.pontoon.tests.verify;

import io.pontoon.common.env.Clock;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.check.History;
import io.pontoon.tests.together.Asker;
import io.pontoon.tests.together.BrokenPromise;
import io.pontoon.tests.together.Request;
import io.pontoon.tests.together.SeveralKeys;
import io.pontoon.tests.together.Spread;
import java.io.ByteArrayOutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * The clients that work on several keys at once, and the last reads after them. One thread starts,
 * stops and judges; each client has a thread of its own.
 */
final class SeveralKeysClients {
  private static final int CLIENTS_OF_A_TASK = 2;
  private static final int TOLD_MAX = 3;
  private static final int CONNECT_MILLIS = 1_000;
  private static final long PAUSE_NANOS = 50_000_000;

  /** Once all groups answer, nothing holds back a key any longer. */
  private static final long UNLOCKED_WITHIN_NANOS = 5_000_000_000L;

  private final Supplier<List<InetSocketAddress>> addresses;
  private final int answerMillis;

  /** Also the lock under which its tasks are used. */
  private final SeveralKeys severalKeys;

  private final List<Thread> threads = new ArrayList<>();
  private final ConcurrentLinkedQueue<BrokenPromise> broken = new ConcurrentLinkedQueue<>();
  private volatile boolean stopped;

  /**
   * @param addresses where clients may connect now; never empty
   * @param answerMillis how long a client waits for an answer
   */
  SeveralKeysClients(Supplier<List<InetSocketAddress>> addresses, int answerMillis, Spread spread) {
    this.addresses = addresses;
    this.answerMillis = answerMillis;
    History clock = History.ofThreads(Clock.system()::monotonicNanos);
    this.severalKeys = new SeveralKeys(spread, clock, spread == Spread.ALL_GROUPS, false);
  }

  void start(SplittableRandom random) {
    for (int i = 0; i < severalKeys.tasks() * CLIENTS_OF_A_TASK; i++) {
      Worker client = new Worker(i, random.split());
      threads.add(Thread.ofPlatform().daemon().name("several-keys-" + i).start(client));
    }
  }

  /** Returns when the last client has its last answer, or has given up waiting for it. */
  void stop() {
    stopped = true;
    for (Thread thread : threads) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  /** How many backups were read back and audited. */
  int backups() {
    return severalKeys.backups();
  }

  /** How many commands were surely carried out. */
  long carriedOut() {
    return severalKeys.carriedOut();
  }

  /**
   * Reads every key once more, and judges. What still happens while they are read may look like a
   * fault: then they are read again. Returns what is wrong; empty when all is well.
   */
  List<String> judge() {
    for (int time = 1; time <= 2 && broken.isEmpty(); time++) {
      SeveralKeys.Ends ends = severalKeys.ends();
      if (!read(ends)) {
        return List.of(ends.left() + " keys that were used together cannot be written");
      }
      try {
        ends.judge();
        return List.of();
      } catch (BrokenPromise promise) {
        if (time == 2) {
          broken.add(promise);
        } else {
          LockSupport.parkNanos(UNLOCKED_WITHIN_NANOS);
        }
      }
    }
    return broken.stream().map(BrokenPromise::getMessage).limit(TOLD_MAX).toList();
  }

  /** False when one of them is held back. */
  private boolean read(SeveralKeys.Ends ends) {
    Worker reader = new Worker(0, new SplittableRandom(1));
    int left = Integer.MAX_VALUE;
    long progress = 0;
    while (ends.left() > 0) {
      long now = Clock.system().monotonicNanos();
      if (ends.left() < left) {
        left = ends.left();
        progress = now;
      } else if (now - progress > UNLOCKED_WITHIN_NANOS) {
        return false;
      }
      reader.connected(connection -> {
        while (ends.left() > 0) {
          int before = ends.left();
          reader.exchange(connection, ends.open());
          if (ends.left() == before) {
            return;
          }
        }
      });
    }
    return true;
  }

  private interface Talk {
    void on(RespConnection connection);
  }

  /** One client: a connection to one of the addresses, and to the next when it breaks. */
  private final class Worker implements Runnable, Asker {
    private final int number;
    private final SplittableRandom random;
    private int connections;

    Worker(int number, SplittableRandom random) {
      this.number = number;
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

    @Override
    public void run() {
      try {
        while (!stopped) {
          connected(this::work);
        }
      } catch (BrokenPromise promise) {
        broken.add(promise);
      }
    }

    private void work(RespConnection connection) {
      while (!stopped) {
        List<Request> requests;
        synchronized (severalKeys) {
          requests = severalKeys.next(this);
        }
        exchange(connection, requests);
        LockSupport.parkNanos(random.nextLong(2 * PAUSE_NANOS));
      }
    }

    private void connected(Talk talk) {
      List<InetSocketAddress> known = addresses.get();
      InetSocketAddress at = known.get((number + connections++) % known.size());
      try (RespConnection connection = RespConnection.open(at, CONNECT_MILLIS)) {
        talk.on(connection.within(answerMillis));
      } catch (UncheckedIOException e) {
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }

    private void exchange(RespConnection connection, List<Request> requests) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      synchronized (severalKeys) {
        for (Request request : requests) {
          request.sent();
          bytes.writeBytes(RespConnection.encode(List.of(request.words())));
        }
      }
      int answered = 0;
      try {
        connection.send(bytes.toByteArray());
        for (; answered < requests.size(); answered++) {
          var reply = connection.read();
          synchronized (severalKeys) {
            requests.get(answered).replied(reply);
          }
        }
      } catch (UncheckedIOException e) {
        synchronized (severalKeys) {
          requests.subList(answered, requests.size()).forEach(Request::lost);
        }
        throw e;
      }
    }
  }
}
