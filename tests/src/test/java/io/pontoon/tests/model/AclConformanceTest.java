package io.pontoon.tests.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.DevServer;
import io.pontoon.tests.harness.GroupCounts;
import io.pontoon.tests.harness.RedisServer;
import io.pontoon.tests.harness.TestSeed;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Users with random rules, here and on a redis-server: the same commands are denied, by each way
 * in. With a Redis 7.2 the words of errors and the descriptions of users are compared as well; 7.0
 * has others. {@code -Dacl.users=N} tries more.
 */
@Tag("integration")
class AclConformanceTest {
  private static final int USERS = Integer.getInteger("acl.users", 20);

  private static final List<String> RULES =
      List.of(
          """
          allkeys; resetkeys; ~{t}a*; ~{t}b?; %R~{t}a*; %W~{t}b*; %W~{t}a*; %RW~{t}z; %r~*; %X~a
          &*; &ch*; &x; resetchannels; allchannels
          +@all; allcommands; -@all; +@read; +@write; -@write; +@fast; -@slow; +@slow; -@admin
          +@pubsub; -@dangerous; +@string; -@hash; +@keyspace; +@nope
          +get; -get; +set; -set; +object; -object|encoding; +config|get; +select|0; +nope; +replconf
          (+get ~{t}z); (+@write %W~*); (+@read %R~{t}b* &x +publish); (on); clearselectors; junk\
          """
              .split("\n|; "));

  /** The keys have one slot, so that a node's port takes them, too. */
  private static final List<String> COMMANDS =
      List.of(
          """
          get {t}a1; get {t}z; set {t}a1 v; set {t}b1 v; set {t}b1 v GET; mset {t}a1 1 {t}b1 2
          strlen {t}b1; copy {t}a1 {t}b1; rename {t}a1 {t}b1; del {t}b1 {t}z; expire {t}b1 100
          lpop {t}b2; rpush {t}b2 x; hget {t}a3 f; hset {t}a3 f v; object encoding {t}a1
          bitfield {t}a4 get u8 0; bitfield {t}b4 set u8 0 1; zunionstore {t}b5 2 {t}a5 {t}z
          sort {t}a6 store {t}b6; sort {t}a6 store {t}b6 store {t}z; sort {t}a6 by {t}*
          georadius {t}a7 0 0 1 m store {t}b7; xread streams {t}a8 {t}z 0 0; lmpop 2 {t}b2 {t}z left
          publish ch1 m; publish x m; select 0; dbsize; time\
          """
              .split("\n|; "));

  /** So that every way in is open to each user. */
  private static final String WAYS = "(+multi +exec +eval)";

  private SplittableRandom random;
  private final TreeMap<String, Integer> denials = new TreeMap<>();
  private boolean sameWords;

  @ParameterizedTest(name = "groups: {0}")
  @MethodSource(GroupCounts.SOURCE)
  void theSameIsDeniedByEveryWayIn(int groups) {
    random = new SplittableRandom(TestSeed.VALUE + groups);
    RedisServer.reasonToSkip(RedisServer.INSTALLED, "7.0", "7.2").ifPresent(Assumptions::abort);
    try (RedisServer server = RedisServer.installed();
        DevServer ours = new DevServer(groups, "signup=off");
        RespConnection redis = server.connect();
        RespConnection admin = ours.connect()) {
      sameWords = redis.call("INFO", "server").text().contains("redis_version:7.2");
      for (int i = 0; i < USERS; i++) {
        String user = "u" + i;
        change(redis, admin, "ACL", "SETUSER", user, "on", "nopass", "+@write");
        for (int more = random.nextInt(8); more >= 0; more--) {
          change(redis, admin, "ACL", "SETUSER", user, pick(RULES));
        }
        change(redis, admin, "ACL", "SETUSER", user, WAYS, "(+eval ~{t}e)");
        if (sameWords) {
          change(redis, admin, "ACL", "GETUSER", user);
        }
        compare(user, server, ours, admin.call("ACL", "GETUSER", user));
      }
    }
    assertEquals(5, denials.size(), "a way in by which nothing was denied: " + denials);
  }

  private String pick(List<String> all) {
    return all.get(random.nextInt(all.size()));
  }

  private void change(RespConnection redis, RespConnection ours, String... command) {
    Reply theirs = redis.call(command);
    Reply mine = ours.call(command);
    assertEquals(theirs.isError(), mine.isError(), List.of(command) + ": " + mine);
    assertTrue(!sameWords || theirs.equals(mine), List.of(command) + ": " + theirs + ", " + mine);
  }

  private void compare(String user, RedisServer server, DevServer ours, Reply rules) {
    try (RespConnection redis = logIn(server.port(), user);
        RespConnection router = logIn(ours.port(), user);
        RespConnection node = logIn(ours.clientPort(), user)) {
      for (String line : COMMANDS) {
        Trial trial = new Trial(redis, line.split(" "), line + " for " + rules);
        trial.by("router", router, RespConnection::call);
        trial.by("node", node, RespConnection::call);
        trial.by("multi", router, AclConformanceTest::inMulti);
        trial.by("script in a router", router, (to, words) -> inScript(to, words, "0"));
        trial.by("script in a group", router, (to, words) -> inScript(to, words, "1", "{t}e"));
      }
    }
  }

  /** Until the user is known there: a node's port learns of it a moment after the router. */
  private static RespConnection logIn(int port, String user) {
    RespConnection connection = RespConnection.open(port);
    Await.until(
        "the user is known",
        Await.PATIENCE,
        () ->
            !connection.call("AUTH", user, "any").isError()
                && !inScript(connection, new String[0], "1", "{t}e").text().startsWith("NOPERM"));
    return connection;
  }

  /** One command of one user. */
  private final class Trial {
    private final RespConnection redis;
    private final String[] command;
    private final String what;

    Trial(RespConnection redis, String[] command, String what) {
      this.redis = redis;
      this.command = command;
      this.what = what;
    }

    void by(String way, RespConnection ours, BiFunction<RespConnection, String[], Reply> send) {
      Reply theirs = send.apply(redis, command);
      Reply mine = send.apply(ours, command);
      String both = way + ": " + what + ": " + theirs + " and " + mine;
      assertEquals(isDenial(theirs), isDenial(mine), both);
      if (isDenial(mine)) {
        assertTrue(!sameWords || theirs.equals(mine), both);
        denials.merge(way, 1, Integer::sum);
      }
    }
  }

  private static boolean isDenial(Reply reply) {
    return reply.isError()
        && reply.text().matches("NOPERM.*|.*(ACL failure|executing the script|ACL permissions).*");
  }

  /** The error with which the command was not queued, or else its result. */
  private static Reply inMulti(RespConnection to, String[] command) {
    to.call("MULTI");
    Reply queued = to.call(command);
    Reply results = to.call("EXEC");
    assertEquals(queued.isError(), results.isError(), results.toString());
    return queued.isError() ? queued : results.parts().getFirst();
  }

  private static Reply inScript(RespConnection to, String[] command, String... keys) {
    List<String> words = new ArrayList<>(List.of("EVAL", "return redis.pcall(unpack(ARGV))"));
    Stream.of(keys, command).flatMap(Stream::of).forEach(words::add);
    return to.call(words.toArray(String[]::new));
  }
}
