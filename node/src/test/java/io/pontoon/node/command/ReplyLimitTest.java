package io.pontoon.node.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.sample.CommandSampler;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A command whose reply outgrows its limit at any point returns the error and nothing else. */
final class ReplyLimitTest {
  private static final int PASSES = 12;

  @ParameterizedTest
  @ValueSource(ints = {34, 40, 48, 64, 100})
  void everyRowRepliesOnce(int replyMax) {
    long seed = Long.getLong("test.seed", 1) + replyMax;
    SplittableRandom random = new SplittableRandom(seed);
    List<CommandSpec> rows =
        CommandSampler.dataRows(Store.TABLE).stream()
            .filter(row -> row.hasKeys() && row.route() != CommandSpec.Route.ROUTER)
            .toList();
    try (Store store = new Store(new Limits(1 << 20, 1 << 20, replyMax))) {
      CommandSampler sampler = new CommandSampler(random, "", () -> store.now);
      for (int i = 0; i < PASSES * rows.size(); i++) {
        store.resp3 = random.nextBoolean();
        assertOneReply(store, sampler.next(rows.get(random.nextInt(rows.size()))));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"HSET, HSCAN", "SADD, SSCAN", "ZADD, ZSCAN"})
  void aScanOfSeveralPagesEndsWithTheError(String add, String scan) {
    for (int replyMax = 1_000; replyMax < 4_000; replyMax += 700) {
      try (Store store = new Store(new Limits(1 << 20, 1 << 20, replyMax))) {
        for (int i = 0; i < 1_000; i++) {
          store.run(add, "k", Integer.toString(i), "element" + i);
        }
        assertEquals('-', assertOneReply(store, List.of(scan, "k", "0", "COUNT", "5000"))[0]);
      }
    }
  }

  static byte[] assertOneReply(Store store, List<String> command) {
    byte[] reply =
        store.runRaw(
            command.stream().map(word -> word.getBytes(ISO_8859_1)).toArray(byte[][]::new));
    assertTrue(Replies.isOne(reply), () -> command + ": " + new String(reply, ISO_8859_1));
    return reply;
  }
}
