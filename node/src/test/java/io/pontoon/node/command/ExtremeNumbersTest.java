package io.pontoon.node.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.testing.RedisProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Ranks, indexes, offsets and counts at the ends of what a number holds, each with each: no sum of
 * them may leave it unseen. An exception would stop every replica of the group alike.
 */
@Tag("integration")
class ExtremeNumbersTest {
  private static final String[] NUMBERS = {
    "-9223372036854775808",
    "-6148914691236517205",
    "-13",
    "0",
    "3",
    "2147483648",
    "9223372036854775806",
    "9223372036854775807",
  };

  /** N is any of the numbers; what the last part says does not depend on chance. */
  private static final String[] SHAPES = {
    "zrange z N N",
    "zrange z N N rev withscores",
    "zrevrange z N N",
    "zrange z -inf +inf byscore limit N N",
    "zrange z +inf -inf byscore rev limit N N",
    "zrangebyscore z N N",
    "zrangebylex z - + limit N N",
    "zrevrangebyscore z inf -inf limit N N",
    "zrangestore to z N N",
    "zrangestore to z -inf +inf byscore limit N N",
    "zremrangebyrank z N N",
    "zremrangebyscore z N N",
    "zpopmin z N",
    "zpopmax z N",
    "zmpop 1 z max count N",
    "zintercard 1 z limit N",
    "lrange l N N",
    "ltrim l N N",
    "lindex l N",
    "lset l N x",
    "lrem l N a",
    "lpop l N",
    "rpop l N",
    "lmpop 1 l right count N",
    "lpos l a count N maxlen N",
    "getrange s N N",
    "sort l by nosort desc limit N N",
    "sort set limit N N",
    "bitcount s N N",
    "bitcount s N N bit",
    "bitpos s 1 N N",
    "bitpos s 0 N N bit",
    "bitfield s overflow sat incrby i64 0 N set i64 0 N",
    "bitfield s overflow fail set u7 3 N incrby i7 3 N",
    "substr s N N",
    "sintercard 1 set limit N",
    "hincrby h n N",
    "incrby n N",
    "decrby n N",
    "geosearch geo fromlonlat 0 0 byradius 9000 km asc count N",
    "lcs s s idx minmatchlen N",
    "cluster getkeysinslot N N",
  };

  /** What Redis does without end, by chance, with longer strings, or in 7.0 alone. */
  private static final String[] UNLIKE = {
    "srandmember set N",
    "hrandfield h N",
    "hrandfield h N withvalues",
    "zrandmember z N",
    "zrandmember z N withscores",
    "spop set N",
    "setrange s N x",
    "scan N count N",
    "hscan h N count N",
    "expire s N",
    "pexpireat s N",
    "set s x px N",
    "blpop none N",
    "getbit s N",
    "sscan set 0 count N",
    "lpos l a rank N maxlen N",
    "lpos l a rank N count N",
    "zincrby z N a",
  };

  private static final String[] FILL = {
    "flushall",
    "zadd z 1 a 2 b 3 c 4 d 5 e",
    "rpush l a b a c a",
    "set s sometext",
    "sadd set x y z",
    "hset h n 1 m 2",
    "set n 7",
    "geoadd geo 1 1 a 2 2 b",
  };

  private final Store store = new Store();

  @AfterEach
  void close() {
    store.close();
  }

  private static List<String[]> commands(String... shapes) {
    List<String[]> commands = new ArrayList<>();
    for (String shape : shapes) {
      for (String one : NUMBERS) {
        String first = shape.replaceFirst("N", one);
        if (first.contains("N")) {
          Arrays.stream(NUMBERS).forEach(n -> commands.add(first.replace("N", n).split(" ")));
        } else {
          commands.add(first.split(" "));
        }
      }
    }
    return commands;
  }

  private byte[] run(String... command) {
    Arrays.stream(FILL).forEach(fill -> store.run(fill.split(" ")));
    return store.runRaw(bytes(command));
  }

  @Test
  void eachIsAnsweredOnce() {
    List<String[]> commands = commands(SHAPES);
    commands.addAll(commands(UNLIKE));
    for (String[] command : commands) {
      byte[] reply = run(command);
      assertTrue(Replies.isOne(reply), () -> String.join(" ", command) + Replies.show(reply));
    }
  }

  @Test
  void eachIsAnsweredAsRedisDoes() throws IOException {
    RedisProcess.reasonToSkip().ifPresent(Assumptions::abort);
    try (RedisProcess redis = new RedisProcess();
        RedisClient client = new RedisClient(redis, false)) {
      for (String[] command : commands(SHAPES)) {
        if (command[0].equals("cluster")) {
          continue;
        }
        for (String fill : FILL) {
          client.send(fill.split(" "));
        }
        client.send(command);
        for (String fill : FILL) {
          client.receive();
        }
        assertEquals(
            Replies.show(client.receive()), Replies.show(run(command)), String.join(" ", command));
      }
    }
  }

  private static byte[][] bytes(String[] words) {
    return Arrays.stream(words)
        .map(word -> word.getBytes(StandardCharsets.ISO_8859_1))
        .toArray(byte[][]::new);
  }
}
