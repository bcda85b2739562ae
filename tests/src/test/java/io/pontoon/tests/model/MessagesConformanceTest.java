package io.pontoon.tests.model;

import io.pontoon.tests.harness.ForEachGroupCount;
import io.pontoon.tests.harness.RedisServer;
import io.pontoon.tests.harness.Target;
import io.pontoon.tests.harness.TargetExtension;
import io.pontoon.tests.harness.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Subscribers, publishers and clients with caches hear from Pontoon what they hear from
 * redis-server.
 */
@ForEachGroupCount
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
class MessagesConformanceTest {
  private static void compare(String lines, int... ports) {
    try (RedisServer redis = new RedisServer();
        Conversation conversation = new Conversation(redis, ports)) {
      conversation.compare(lines);
    }
  }

  @Test
  void messagesReachTheSubscribersOfRoutersAndOfNodes(TestCluster cluster) {
    String lines =
        """
        a: UNSUBSCRIBE; PUNSUBSCRIBE; SUNSUBSCRIBE; UNSUBSCRIBE never
        a: SUBSCRIBE news sport news; PSUBSCRIBE n[ae]*; SSUBSCRIBE news
        b3: SUBSCRIBE news; PSUBSCRIBE n[ae]*; SSUBSCRIBE news; ECHO allowed
        p: PUBLISH news 1
        p: SPUBLISH news 2
        p: PUBLISH sport 3; PUBLISH name 4; PUBLISH other 5
        p: PUBSUB NUMSUB news sport other; PUBSUB NUMSUB; PUBSUB NUMPAT; PUBSUB CHANNELS s*
        p: PUBSUB SHARDCHANNELS; PUBSUB SHARDNUMSUB news sport
        p: PUBSUB; PUBSUB what; PUBSUB CHANNELS a b; PUBSUB NUMPAT a; PUBLISH a; SUBSCRIBE
        a: GET k; GET; NOSUCH; CLIENT ID; MULTI; PUBLISH a b; PING; PING a; PING a b
        a: UNSUBSCRIBE news; UNSUBSCRIBE; PUNSUBSCRIBE; GET k; SUNSUBSCRIBE; GET k; PING
        a: SELECT 3; SET k 1; SPUBLISH news 5; SPUBLISH news 6
        a: SET k 1; PUBLISH news 7; PUBLISH name 7
        a: MULTI; SET k 2; PUBLISH news 8; INCR other; PUBSUB NUMSUB news; EXEC
        a: MULTI; PUBLISH news never; DISCARD; MULTI; SSUBSCRIBE a; EXEC
        a: MULTI; SUBSCRIBE queued; EXEC
        p: PUBLISH queued 9
        a: RESET; PUBLISH queued 10
        p: COMMAND GETKEYS SPUBLISH a b
        """;
    compare(lines.substring(0, lines.indexOf("a: SELECT 3")), cluster.port());
    // A node's port counts only its own subscribers, unlike a single Redis; see ClientPortsTest.
    compare(
        lines
            .replaceAll("(?m)^p: PUBSUB (NUMSUB|SHARD).*\\n", "")
            .replace(" PUBSUB NUMSUB news;", ""),
        cluster.port(),
        cluster.clientPort("node1"),
        cluster.clientPort(cluster.nodes().getLast()));
  }

  /** One command a line. The keys a, b and c are given other names, in one group or in several. */
  private static final String WRITES =
      """
      SET a 1 | SET a 2 EX 9000 | SET a 3 KEEPTTL | SET a 4 NX | SETEX a 9000 5 | GETSET a 6
      SETNX b 1 | INCR b | DECRBY c 2 | INCRBYFLOAT b 0.5 | APPEND b 1 | SETRANGE b 0 7
      EXPIRE a 9000 | PERSIST a | PERSIST a | GETEX a EX 9000 | GETEX a PERSIST | EXPIRE a -1
      GETDEL b | MSET a 1 b 2 c 3 a 4 | UNLINK c b nothing a | MSETNX c 1 b 2 | MSETNX a 1 b 2
      RENAME b a | RENAME a c | RENAMENX c a | RENAME a a | COPY a b | COPY a b REPLACE
      COPY a c DB 2 | MOVE a 3 | SETBIT a 9 1 | SETBIT a 9 1 | BITFIELD a SET u8 0 7
      BITOP OR c a b | BITOP OR c nothing | DEL a b | PFADD a x | PFADD a x | PFMERGE b a | DEL a b
      RPUSH a 1 2 3 4 5 6 7 8 9 | LPUSHX a 0 | LPUSHX b 0 | LINSERT a BEFORE 3 2 | LSET a 0 1
      LREM a 1 2 | LPOP a | BRPOP b a 0 | LMPOP 2 b a LEFT COUNT 2 | SORT a STORE c
      SORT nothing STORE c | RPOPLPUSH a b | LMOVE b a LEFT RIGHT | BLMOVE a a LEFT LEFT 0
      INCR a | LTRIM a 0 -1 | LTRIM a 1 0
      HSET a f 1 g 2 | HSETNX a f 1 | HMSET a f 2 | HINCRBY a f 1 | HINCRBYFLOAT a f 1 | HDEL a f g
      SADD a x y | SADD a x | SMOVE a b x | SUNIONSTORE c a b | SMOVE a c y | SDIFFSTORE a c b
      SINTERSTORE c a b | SPOP a | SREM b x
      ZADD a 1 p 2 q 3 r 4 s 5 t 6 u 7 v | ZADD a 1 p | ZADD a INCR 1 v | ZINCRBY a 1 v
      ZUNIONSTORE b 1 a | ZINTERSTORE c 2 a b | ZDIFFSTORE c 2 a b | ZRANGESTORE c a 0 0
      ZPOPMIN c | BZPOPMAX c a 0 | ZMPOP 2 c a MIN | ZREM a q | ZREMRANGEBYRANK a 0 0
      ZREMRANGEBYSCORE a 4 4 | ZREMRANGEBYLEX a - + | GEOADD a 13 52 x
      GEORADIUS a 13 52 1 km STORE c | GEOSEARCHSTORE b a FROMMEMBER x BYRADIUS 1 km | DEL c a b
      XGROUP CREATE a g 0 MKSTREAM | XADD a 1 f v | XADD a MAXLEN 1 2 f v | XADD a 3 f v
      XREADGROUP GROUP g x STREAMS a > | XCLAIM a g y 0 2 | XACK a g 2 | XGROUP SETID a g 0
      XGROUP CREATECONSUMER a g z | XGROUP DELCONSUMER a g z | XGROUP DESTROY a g | XDEL a 2
      MULTI; SET b 1; RENAME b c; DEL c; XGROUP CREATE a h 0; EXEC | XPENDING a h
      XTRIM a MAXLEN 0 | XSETID a 9 | DEL a
      MULTI; SET a 1; SET b 2; DEL a; INCR c; LPOP c; INCR b; EXEC
      MULTI; SET a 1; RENAME a b; EXPIRE b 9000; DEL c; EXEC
      EVAL redis.call('incr',KEYS[2])redis.call('del',KEYS[1])redis.call('incr',KEYS[3]) 3 b a c
      EVAL redis.call('rename',KEYS[1],KEYS[2])redis.call('rename',KEYS[2],KEYS[3]) 3 a b c
      SETRANGE a 400000 x | RENAME a b | COPY b a | MULTI; SET a 1; DBSIZE; DEL b c; SET a 2; EXEC
      FLUSHALL
      """;

  @Test
  void everyWriteHasRedisEventsInRedisOrder(Target target) {
    String writes = WRITES.replace(" | ", "\n").replaceAll("(?m)^", "w: ");
    compare(
        "w: CONFIG SET notify-keyspace-events KEAn\ns: PSUBSCRIBE __key*\n"
            + writes.replaceAll("\\b[abc]\\b", "{one}$0")
            + writes.replaceAll("\\b[abc]\\b", "apart:$0"),
        target.port());
  }

  private static void compareWithRedis8(String lines, Target target) {
    try (RedisServer redis = RedisServer.ofRelease("redis-8.8");
        Conversation conversation = new Conversation(redis, target.port())) {
      conversation.compare("w: FLUSHALL\n" + lines);
    }
  }

  @Test
  void overwritesAndHashFieldsHaveTheEventsOfRedis8(Target target) {
    String writes =
        """
        MSET a 1 b 2 a 3 | SET a 4 EX 9000 | APPEND a 5 | SADD c x | SUNIONSTORE a c | RENAME a b
        BITOP OR c a | SET a 1 | COPY a b REPLACE | COPY a b DB 2 | COPY a b DB 2 REPLACE
        SETRANGE a 400000 x | SADD c x | RENAME a c | COPY c b REPLACE | DEL b
        HSET a f 1 g,1:| 2 f 3 | HSETNX a h 1 | HINCRBY a f 1 | HDEL a h none
        HEXPIRE a 9000 FIELDS 2 f none | HPERSIST a FIELDS 1 f | HGETEX a EX 9000 FIELDS 1 f
        HSETEX a EX 9000 FIELDS 2 i 1 j 2 | HSETEX a EXAT 1 FIELDS 2 i 1 k 2 | HGETDEL a FIELDS 1 j
        HSETEX b EXAT 1 FIELDS 1 f 1 | MULTI; HSET a m 1; RENAME a c; HDEL c m; EXEC
        """
            .replace(" | ", "\n")
            .replaceAll("(?m)^", "w: ");
    compareWithRedis8(
        """
        w: CONFIG SET notify-keyspace-events Shaco; CONFIG GET notify-keyspace-events
        s: SUBSCRIBE __subkeyspace@0__:k
        w: HSET k f 1; CONFIG SET notify-keyspace-events ?
        w: CONFIG SET notify-keyspace-events KAnocSTIV
        s: PSUBSCRIBE __*
        """
            + writes.replaceAll("\\b[abc]\\b", "{one}$0")
            + writes.replaceAll("\\b[abc]\\b", "apart:$0"),
        target);
  }

  @Test
  void scriptsTrackOnlyWhatTheyReadAndKeepNoloop(Target target) {
    compareWithRedis8(
        """
        t3: CLIENT TRACKING ON NOLOOP; MGET a b c
        t3: EVAL redis.call('set','a',1) 0
        t3: MSET b 1 c 1
        t3: EVAL redis.call('set',KEYS[1],1) 1 d; EVAL redis.call('get','e') 2 e f
        t3: EVAL redis.call('get',KEYS[1]) 1 g
        w: MSET d 2 f 2
        w: SET e 2
        w: SET g 2
        """,
        target);
  }

  @Test
  void onlyTheClassesThatAreSetArePublished(Target target) {
    compare(
        """
        s: SUBSCRIBE __keyevent@0__:rpush __keyspace@5__:k __keyevent@5__:keymiss
        w: RPUSH k 1; CONFIG SET notify-keyspace-events El; RPUSH k 2; SET k 3
        w: CONFIG SET notify-keyspace-events K$; SELECT 5; SET k 1; DEL k
        w: CONFIG SET notify-keyspace-events A; SET k 1
        w: CONFIG SET notify-keyspace-events Em; GET k; GET nothing
        """,
        target.port());
  }

  @Test
  void clientsAreToldOfTheKeysThatTheyTrack(Target target) {
    compare(
        """
        w: MSET a 1 b 2 c 3
        t3: CLIENT GETREDIR; CLIENT TRACKINGINFO; CLIENT CACHING YES; CLIENT TRACKING maybe
        t3: CLIENT TRACKING ON PREFIX a; CLIENT TRACKING ON OPTIN OPTOUT; CLIENT TRACKING ON what
        t3: CLIENT TRACKING ON BCAST OPTIN; CLIENT TRACKING ON REDIRECT x
        t3: CLIENT TRACKING ON REDIRECT 0; CLIENT TRACKING ON BCAST PREFIX a PREFIX ab
        t3: CLIENT TRACKING ON; CLIENT TRACKING ON BCAST; CLIENT GETREDIR; MGET a b none
        w: SET a 2; SET a 3; SET c 4; SETNX b 5
        w: RENAME c none
        w: SELECT 1; SET b 1; SELECT 0
        t3: MULTI; GET a; INCR b; EXEC
        w: MSET a 1 b 1 c 1
        t3: EVAL_RO return(redis.call('get',KEYS[1])) 1 a
        w: EVAL redis.call('incr','a')redis.call('incr','b')redis.call('incr','c') 0
        w: FLUSHALL
        t3: CLIENT TRACKING ON OPTIN; GET a; CLIENT CACHING YES; CLIENT TRACKINGINFO; GET b; GET c
        w: MSET a 1 b 1 c 1
        t3: CLIENT CACHING YES; MULTI; PTTL none; GET a; EXEC; GET b; CLIENT CACHING NO
        w: MSET a 1 b 1
        t3: CLIENT TRACKING ON OPTOUT; CLIENT TRACKING OFF; CLIENT TRACKING ON OPTOUT NOLOOP
        t3: GET a; CLIENT CACHING NO; GET b; GET own; CLIENT TRACKINGINFO
        t3: SET own 1
        w: MSET a 1 b 1
        t3: CLIENT TRACKING OFF; CLIENT TRACKING ON BCAST PREFIX {u} PREFIX v NOLOOP
        t3: CLIENT TRACKING ON BCAST PREFIX vv; CLIENT TRACKINGINFO; SET v 1
        w: MSET {u}2 1 {u}1 1 x{u} 1
        w: HSET v1 f 1 g 2
        t3: RESET
        s: SUBSCRIBE __redis__:invalidate
        r: CLIENT TRACKING ON REDIRECT @s; GET v
        w: SET v 2
        w: FLUSHDB
        """,
        target.port());
  }

  @Test
  @Tag("long")
  void randomCommandsHaveRedisEvents(Target target) {
    try (RedisServer redis = new RedisServer();
        Conversation conversation = new Conversation(redis, target.port())) {
      conversation.compare("w: CONFIG SET notify-keyspace-events KAn\ns: PSUBSCRIBE __key*");
      CommandStream stream = new CommandStream(17);
      for (int i = 0; i < 20_000; i++) {
        conversation.compareEffect("w", stream.next(), "s");
      }
    }
  }
}
