package io.pontoon.tests.bench.stages;

import io.pontoon.common.script.Script;
import io.pontoon.tests.sim.base.SimRandom;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/**
 * The commands of some workloads of {@code apps.sh}. An operation is a list of requests; a caller
 * sends a request's commands together, and waits for their replies.
 */
@NullMarked
enum Traffic {
  RATE_LIMITER(1, 50),
  REDLOCK(1, 50),
  MIXED(1, 50),
  MULTI_BRPOP(50, 1),
  SET(50, 1),
  SET_16(50, 1),
  GET_16(50, 1),
  ARSET_16(50, 1),
  ARGET_16(50, 1);

  private static final String VALUE = "x".repeat(64);
  private static final int PIPELINE = 16;
  private static final int ARRAYS = 100;
  private static final int ELEMENTS = 2000;
  private static final String ELEMENT = "element-value";
  private static final String COUNT =
      """
      redis.call('SET', KEYS[1], 0, 'EX', ARGV[2], 'NX')
      local count = redis.call('INCRBY', KEYS[1], ARGV[1])
      return {count, redis.call('PTTL', KEYS[1])}
      """;
  private static final String COUNT_SHA1 = Script.sha1(COUNT.getBytes(StandardCharsets.US_ASCII));
  private static final String LOCK =
      """
      if redis.call('EXISTS', KEYS[1]) == 1 then return 0 end
      redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])
      return 1
      """;
  private static final String UNLOCK =
      "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0";
  private static final List<String> LISTS = List.of("list:high", "list:default", "list:low");

  final int connections;
  final int callersOfEach;

  Traffic(int connections, int callersOfEach) {
    this.connections = connections;
    this.callersOfEach = callersOfEach;
  }

  String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static Traffic of(String label) {
    return valueOf(label.toUpperCase(Locale.ROOT).replace('-', '_'));
  }

  /** The depth of its pipelines; the results are for each command of a pipeline. */
  int weight() {
    return name().endsWith("_" + PIPELINE) ? PIPELINE : 1;
  }

  List<Request> operation(SimRandom random) {
    return switch (this) {
      case RATE_LIMITER ->
          List.of(
              new Request()
                  .add("EVALSHA", COUNT_SHA1, "1", "user" + random.below(10_000), "1", "60"));
      case REDLOCK -> lockAndUnlock("lock:" + random.nextLong(), "" + random.nextLong());
      case MIXED -> mixed(random);
      case MULTI_BRPOP -> pushAndPop(random.pick(LISTS));
      case SET, SET_16, GET_16, ARSET_16, ARGET_16 -> List.of(plain(random));
    };
  }

  private Request plain(SimRandom random) {
    Request request = new Request();
    for (int i = 0; i < weight(); i++) {
      switch (this) {
        case GET_16 -> request.add("GET", item(random));
        case ARSET_16 -> request.add("ARSET", "a" + random.below(ARRAYS), index(random), ELEMENT);
        case ARGET_16 -> request.add("ARGET", "a" + random.below(ARRAYS), index(random));
        default -> request.add("SET", item(random), VALUE);
      }
    }
    return request;
  }

  /** The commands that create the keys which the operations expect. */
  List<Request> preparation() {
    List<Request> requests = new ArrayList<>();
    if (this == RATE_LIMITER) {
      requests.add(new Request().add("SCRIPT", "LOAD", COUNT));
    } else if (this == ARSET_16 || this == ARGET_16) {
      for (int key = 0; key < ARRAYS; key++) {
        List<String> words = new ArrayList<>(List.of("ARSET", "a" + key, "0"));
        words.addAll(Collections.nCopies(ELEMENTS, ELEMENT));
        requests.add(new Request().add(words.toArray(String[]::new)));
      }
    }
    return requests;
  }

  private static String index(SimRandom random) {
    return Integer.toString(random.below(ELEMENTS));
  }

  private static String item(SimRandom random) {
    return "item:" + random.below(100_000);
  }

  private static List<Request> lockAndUnlock(String key, String owner) {
    return List.of(
        new Request().add("EVAL", LOCK, "1", key, owner, "10000"),
        new Request().add("EVAL", UNLOCK, "1", key, owner));
  }

  private static List<Request> mixed(SimRandom random) {
    String[] mget = new String[11];
    for (int i = 0; i < mget.length; i++) {
      mget[i] = i == 0 ? "MGET" : item(random);
    }
    return List.of(
        new Request().add("GET", item(random)),
        new Request().add(mget),
        new Request()
            .add("MULTI")
            .add("SET", item(random), VALUE)
            .add("SET", item(random), VALUE)
            .add("EXEC"));
  }

  private static List<Request> pushAndPop(String list) {
    return List.of(
        new Request().add("MULTI").add("SADD", "lists", list).add("LPUSH", list, VALUE).add("EXEC"),
        new Request().add("BRPOP", LISTS.get(0), LISTS.get(1), LISTS.get(2), "2"));
  }

  /** Commands in RESP. */
  static final class Request {
    final StringBuilder text = new StringBuilder();
    int commands;

    Request add(String... words) {
      commands++;
      text.append('*').append(words.length).append("\r\n");
      for (String word : words) {
        text.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
      }
      return this;
    }
  }
}
