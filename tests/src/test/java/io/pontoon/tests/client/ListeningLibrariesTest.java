package io.pontoon.tests.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lettuce.core.RedisClient;
import io.lettuce.core.TrackingArgs;
import io.lettuce.core.support.caching.CacheAccessor;
import io.lettuce.core.support.caching.ClientSideCaching;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.ForEachGroupCount;
import io.pontoon.tests.harness.Target;
import io.pontoon.tests.harness.TargetExtension;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.RedisTemplate;
import org.springframework.data.redis.listener.ChannelTopic;
import org.springframework.data.redis.listener.PatternTopic;
import org.springframework.data.redis.listener.RedisMessageListenerContainer;
import org.springframework.data.redis.serializer.RedisSerializer;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.data.redis.RedisIndexedSessionRepository;
import org.springframework.session.data.redis.config.ConfigureNotifyKeyspaceEventsAction;
import org.springframework.session.events.AbstractSessionEvent;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.csc.CacheConfig;
import redis.clients.jedis.csc.CacheFactory;

/** Libraries that rest on invalidations and keyspace events, as their manuals use them. */
@ForEachGroupCount
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
@Tag("long")
@SuppressWarnings("deprecation") // Existing applications use the older interfaces of the clients.
class ListeningLibrariesTest {
  @Test
  void jedisReadsFromItsCacheUntilAKeyChanges(Target target) {
    try (RespConnection other = target.connect();
        UnifiedJedis jedis =
            redis.clients.jedis.RedisClient.builder()
                .hostAndPort(new HostAndPort("127.0.0.1", target.port()))
                .clientConfig(
                    DefaultJedisClientConfig.builder()
                        .resp3()
                        .timeoutMillis(RespConnection.ANSWER_WITHIN_MILLIS)
                        .build())
                .cache(CacheFactory.getCache(CacheConfig.builder().maxSize(1000).build()))
                .build()) {
      for (int i = 0; i < 100; i++) {
        String value = Integer.toString(i);
        jedis.set("own", value);
        assertEquals(value, jedis.get("own"));
        jedis.mset("a", value, "b", value, "c", value);
        assertEquals(List.of(value, value, value), jedis.mget("a", "b", "c"));
      }
      long hits = jedis.getCache().getStats().getHitCount();
      jedis.get("own");
      assertEquals(hits + 1, jedis.getCache().getStats().getHitCount());
      other.call("SET", "own", "another's");
      Await.until("it is read anew", Await.PATIENCE, () -> jedis.get("own").equals("another's"));
    }
  }

  @Test
  void lettuceEvictsWhatHasChanged(Target target) {
    Map<String, String> cache = new ConcurrentHashMap<>();
    try (RespConnection other = target.connect();
        RedisClient client = RedisClient.create("redis://127.0.0.1:" + target.port());
        var frontend =
            ClientSideCaching.enable(
                CacheAccessor.forMap(cache), client.connect(), TrackingArgs.Builder.enabled())) {
      other.call("SET", "k", "1");
      assertEquals("1", frontend.get("k"));
      other.call("SET", "k", "2");
      Await.until("it is evicted", Await.PATIENCE, cache::isEmpty);
      assertEquals("2", frontend.get("k"));
    }
  }

  /** Wired as {@code @EnableRedisIndexedHttpSession} does, which needs a servlet container. */
  @Test
  void springSessionHearsOfSessionsThatBeginEndAndExpire(Target target) throws Exception {
    LettuceConnectionFactory connections = new LettuceConnectionFactory("127.0.0.1", target.port());
    connections.start();
    RedisMessageListenerContainer listeners = new RedisMessageListenerContainer();
    try (var connection = connections.getConnection()) {
      new ConfigureNotifyKeyspaceEventsAction().configure(connection);
      RedisTemplate<String, Object> template = new RedisTemplate<>();
      template.setKeySerializer(RedisSerializer.string());
      template.setHashKeySerializer(RedisSerializer.string());
      template.setConnectionFactory(connections);
      template.afterPropertiesSet();
      RedisIndexedSessionRepository sessions = new RedisIndexedSessionRepository(template);
      Set<String> heard = ConcurrentHashMap.newKeySet();
      sessions.setApplicationEventPublisher(event ->
          heard.add(
              event.getClass().getSimpleName() + ((AbstractSessionEvent) event).getSessionId()));
      listeners.setConnectionFactory(connections);
      listeners.setMaxSubscriptionRegistrationWaitingTime(Await.PATIENCE.toMillis());
      listeners.addMessageListener(
          sessions,
          List.of(
              new ChannelTopic(sessions.getSessionDeletedChannel()),
              new ChannelTopic(sessions.getSessionExpiredChannel()),
              new PatternTopic(sessions.getSessionCreatedChannelPrefix() + "*")));
      listeners.afterPropertiesSet();
      listeners.start();
      live(sessions, heard);
    } finally {
      listeners.destroy();
      connections.destroy();
      try (RespConnection client = target.connect()) {
        client.call("CONFIG", "SET", "notify-keyspace-events", "");
      }
    }
  }

  private static <S extends Session> void live(
      FindByIndexNameSessionRepository<S> sessions, Set<String> heard) {
    for (String end : List.of("SessionDeletedEvent", "SessionExpiredEvent")) {
      S session = sessions.createSession();
      session.setAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "ada");
      sessions.save(session);
      Await.until(
          "it has begun",
          Await.PATIENCE,
          () -> heard.contains("SessionCreatedEvent" + session.getId()));
      String id = session.changeSessionId();
      sessions.save(session);
      assertEquals(Set.of(id), sessions.findByPrincipalName("ada").keySet());
      if (end.contains("Deleted")) {
        sessions.deleteById(id);
      } else {
        session.setMaxInactiveInterval(Duration.ofSeconds(1));
        sessions.save(session);
      }
      Await.until(end, Await.PATIENCE, () -> heard.contains(end + id));
      assertEquals(Map.of(), sessions.findByPrincipalName("ada"));
    }
    assertEquals(4, heard.size(), heard::toString);
  }
}
