package io.pontoon.tests.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.TestCluster;
import io.pontoon.tests.harness.TestSeed;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.RedisOperations;
import org.springframework.data.redis.core.RedisTemplate;
import org.springframework.data.redis.core.SessionCallback;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.serializer.RedisSerializer;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;
import org.springframework.session.data.redis.RedisSessionRepository;

/**
 * Spring Data's transactions and Spring Session's sessions go through one router while slots move
 * and a node is killed. Neither sees an exception, and nothing is lost or done twice.
 */
@Tag("integration")
@Tag("long")
class SpringFailoverTest {
  private static final Logger LOG = LoggerFactory.getLogger(SpringFailoverTest.class);
  private static final List<String> ACCOUNTS =
      IntStream.range(0, 20).mapToObj(i -> "account:" + i).toList();

  /** What the accounts hold, by the transactions that were acknowledged. */
  private final AtomicLongArray balances = new AtomicLongArray(ACCOUNTS.size());

  private final AtomicInteger transfers = new AtomicInteger();
  private final AtomicInteger requests = new AtomicInteger();
  private final List<CompletableFuture<Void>> clients = new ArrayList<>();
  private volatile boolean stopped;

  @Test
  void transactionsAndSessionsNoticeNothing() {
    try (TestCluster cluster =
        TestCluster.start(
            3, 4, "--set", "rebalance.slots-per-second=300", "--set", "router.deadline=60s")) {
      var connections = new LettuceConnectionFactory("127.0.0.1", cluster.port());
      connections.start();
      try {
        StringRedisTemplate redis = new StringRedisTemplate(connections);
        ACCOUNTS.forEach(account -> redis.opsForValue().set(account, "0"));
        for (int i = 0; i < 2; i++) {
          Random random = new Random(TestSeed.VALUE + i);
          start(() -> transfer(redis, random));
          start(() -> browse(sessions(connections)));
        }
        disturb(cluster);
        stopped = true;
        clients.forEach(CompletableFuture::join);
        assertEquals(balances.toString(), redis.opsForValue().multiGet(ACCOUNTS).toString());
        assertEquals(transfers.get(), redis.opsForList().size("ledger"));
        LOG.info("{} transfers, {} requests with a session", transfers, requests);
      } finally {
        stopped = true;
        connections.destroy();
      }
    }
  }

  private void start(Runnable client) {
    clients.add(CompletableFuture.runAsync(client, Thread.ofPlatform()::start));
  }

  private void disturb(TestCluster cluster) {
    try (RespConnection admin = cluster.connect()) {
      awaitProgress();
      assertEquals("OK", admin.call("SHARDS", "ADD", "1").text());
      Await.until("slots move", Await.PATIENCE, () -> !isBalanced(admin));
      awaitProgress();
      cluster.kill("node1");
      awaitProgress();
      cluster.restart("node1");
      Await.until("all slots have arrived", Await.PATIENCE, () -> isBalanced(admin));
      awaitProgress();
    }
  }

  private static boolean isBalanced(RespConnection admin) {
    return admin.call("MIGRATE", "STATUS").toString().contains("balanced");
  }

  private void awaitProgress() {
    int transferred = transfers.get();
    int requested = requests.get();
    Await.until(
        "the clients go on",
        Await.PATIENCE,
        () -> {
          clients.forEach(client -> client.getNow(null)); // throws what has ended a client
          return transfers.get() > transferred + 20 && requests.get() > requested + 20;
        });
  }

  private void transfer(StringRedisTemplate redis, Random random) {
    while (!stopped) {
      int from = random.nextInt(ACCOUNTS.size());
      int to = (from + random.nextInt(1, ACCOUNTS.size())) % ACCOUNTS.size();
      if (redis.execute(new Transfer(redis, ACCOUNTS.get(from), ACCOUNTS.get(to)))) {
        balances.decrementAndGet(from);
        balances.incrementAndGet(to);
        transfers.incrementAndGet();
      }
    }
  }

  /** Reads two balances and writes them back: without WATCH another's update would be lost. */
  private record Transfer(StringRedisTemplate redis, String from, String to)
      implements SessionCallback<Boolean> {
    @Override
    public <K, V> Boolean execute(RedisOperations<K, V> sameTemplate) {
      redis.watch(List.of(from, to));
      List<String> before = redis.opsForValue().multiGet(List.of(from, to));
      redis.multi();
      redis.opsForValue().set(from, Long.toString(Long.parseLong(before.getFirst()) - 1));
      redis.opsForValue().set(to, Long.toString(Long.parseLong(before.getLast()) + 1));
      redis.opsForList().rightPush("ledger", from + " " + to);
      return !redis.exec().isEmpty();
    }
  }

  private static SessionRepository<? extends Session> sessions(
      LettuceConnectionFactory connections) {
    RedisTemplate<String, Object> template = new RedisTemplate<>();
    template.setConnectionFactory(connections);
    template.setKeySerializer(RedisSerializer.string());
    template.setHashKeySerializer(RedisSerializer.string());
    template.afterPropertiesSet();
    return new RedisSessionRepository(template);
  }

  /** Each request gives the session a new id, as a login does: a RENAME, mostly between groups. */
  private <S extends Session> void browse(SessionRepository<S> sessions) {
    S session = sessions.createSession();
    sessions.save(session);
    for (int page = 0; !stopped; page++) {
      String oldId = session.getId();
      session.setAttribute("page", page);
      String newId = session.changeSessionId();
      sessions.save(session);
      assertNull(sessions.findById(oldId));
      session = sessions.findById(newId);
      assertEquals(page, session.<Integer>getAttribute("page"));
      requests.incrementAndGet();
    }
    sessions.deleteById(session.getId());
    assertNull(sessions.findById(session.getId()));
  }
}
