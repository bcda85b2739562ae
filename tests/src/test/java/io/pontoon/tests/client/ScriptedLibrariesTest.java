package io.pontoon.tests.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.redis.lettuce.Bucket4jLettuce;
import io.lettuce.core.RedisClient;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.ForEachGroupCount;
import io.pontoon.tests.harness.Target;
import io.pontoon.tests.harness.TargetExtension;
import io.pontoon.tests.harness.TestCluster;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.redisson.Redisson;
import org.redisson.api.RBlockingQueue;
import org.redisson.api.RLock;
import org.redisson.api.RMapCache;
import org.redisson.api.RRateLimiter;
import org.redisson.api.RateType;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/**
 * Redisson's locks, delayed queue, rate limiter and cache, and Bucket4j: all are made of scripts.
 */
@ForEachGroupCount
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
class ScriptedLibrariesTest {
  private static final int PERMITS = 2;

  /** A round of one application, and how many of them it has done. */
  private record Application(CompletableFuture<Void> thread, AtomicInteger rounds) {}

  private final List<Application> applications = new ArrayList<>();
  private volatile boolean stopped;

  @Test
  void theyWorkAsTheyAre(Target target) {
    work(target, () -> awaitRounds(3));
  }

  @Test
  @Tag("long")
  void theyNoticeNeitherMovingSlotsNorAKilledNode() {
    try (TestCluster cluster = TestCluster.start(3, 6, "--set", "rebalance.slots-per-second=300");
        RespConnection admin = cluster.connect()) {
      work(
          cluster,
          () -> {
            awaitRounds(20);
            assertEquals("OK", admin.call("SHARDS", "ADD", "2").text());
            awaitRounds(20);
            cluster.kill("node1");
            awaitRounds(100);
          });
    }
  }

  private void work(Target target, Runnable meanwhile) {
    String address = "redis://127.0.0.1:" + target.port();
    Config config = new Config();
    int patience = (int) Await.PATIENCE.toMillis();
    config
        .useSingleServer()
        .setAddress(address)
        .setTimeout(patience)
        .setConnectTimeout(patience)
        .setSubscriptionTimeout(patience);
    RedissonClient redisson = Redisson.create(config);
    try (RedisClient lettuce = RedisClient.create(address)) {
      exclude(redisson.getLock("lock"), redisson);
      exclude(redisson.getFairLock("fair lock"), redisson);
      delay(redisson);
      start(round -> limit(redisson.getRateLimiter("limiter:" + round)));
      RMapCache<String, Integer> cache = redisson.getMapCache("cache");
      start(round ->
          assertEquals(
              round == 0 ? null : round - 1, cache.put("round", round, 1, TimeUnit.HOURS)));
      var buckets = Bucket4jLettuce.casBasedBuilder(lettuce).build();
      BucketConfiguration daily =
          BucketConfiguration.builder()
              .addLimit(limit -> limit.capacity(PERMITS).refillIntervally(1, Duration.ofDays(1)))
              .build();
      start(round -> {
        Bucket bucket =
            buckets.getProxy(("bucket:" + round).getBytes(StandardCharsets.UTF_8), () -> daily);
        assertLimited(() -> bucket.tryConsume(1));
      });
      meanwhile.run();
      stopped = true;
      applications.forEach(each -> each.thread().join());
    } finally {
      stopped = true;
      redisson.shutdown();
    }
  }

  /** Two threads count under the lock, by reading and writing back. */
  private void exclude(RLock lock, RedissonClient redisson) {
    AtomicInteger turns = new AtomicInteger();
    var counter = redisson.getAtomicLong("counted under " + lock.getName());
    for (int i = 0; i < 2; i++) {
      start(round -> {
        lock.lock();
        try {
          assertEquals(turns.getAndIncrement(), counter.get());
          counter.set(turns.get());
        } finally {
          lock.unlock();
        }
      });
    }
  }

  @SuppressWarnings("deprecation") // its successor is in the commercial edition only
  private void delay(RedissonClient redisson) {
    RBlockingQueue<Integer> queue = redisson.getBlockingQueue("jobs");
    var delayed = redisson.getDelayedQueue(queue);
    start(round -> {
      delayed.offer(round, 20, TimeUnit.MILLISECONDS);
      assertEquals(round, queue.takeAsync().toCompletableFuture().join());
    });
  }

  private static void limit(RRateLimiter limiter) {
    limiter.trySetRate(RateType.OVERALL, PERMITS, Duration.ofDays(1));
    assertLimited(limiter::tryAcquire);
  }

  private static void assertLimited(BooleanSupplier request) {
    for (int i = 0; i <= PERMITS; i++) {
      assertEquals(i < PERMITS, request.getAsBoolean());
    }
  }

  private void start(IntConsumer round) {
    AtomicInteger rounds = new AtomicInteger();
    Runnable loop =
        () -> {
          while (!stopped) {
            round.accept(rounds.get());
            rounds.incrementAndGet();
          }
        };
    applications.add(
        new Application(CompletableFuture.runAsync(loop, Thread.ofPlatform()::start), rounds));
  }

  private void awaitRounds(int more) {
    int[] before = applications.stream().mapToInt(each -> each.rounds().get()).toArray();
    Await.until(
        "all applications go on",
        Await.PATIENCE,
        () -> {
          applications.forEach(each -> each.thread().getNow(null)); // throws what has ended one
          return IntStream.range(0, before.length)
              .allMatch(i -> applications.get(i).rounds().get() >= before[i] + more);
        });
  }
}
