package io.pontoon.tests.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.TestCluster;
import io.pontoon.tests.sim.large.SeveralKeyCases;
import io.pontoon.tests.sim.large.SeveralKeyCases.Case;
import io.pontoon.tests.sim.large.SeveralKeyCases.Form;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The cases of {@code SeveralGroupsTest} on real processes, with values and arguments above the 16
 * MiB that one message between a router and a group may have.
 */
@NullMarked
@Tag("integration")
@Tag("long")
final class LargeValuesOverGroupsTest {
  private static final int BYTES = 17 << 20;

  @ParameterizedTest
  @EnumSource(names = {"ALONE", "RELAXED", "MULTI_AFTER_WRITES", "MULTI_AFTER_FLUSH", "SCRIPT"})
  void sixGroupsGiveTheResultsOfOne(Form form) {
    try (TestCluster six = start(6);
        TestCluster one = start(1)) {
      List<String> names = keysOfAllGroups(six);
      SeveralKeyCases spread = new SeveralKeyCases(names, BYTES, connectionTo(six));
      SeveralKeyCases together = new SeveralKeyCases(names, BYTES, connectionTo(one));
      List<String> differences = new ArrayList<>();
      for (Case each : SeveralKeyCases.of(form)) {
        String expected = outcome(together, form, each);
        String actual = outcome(spread, form, each);
        if (!expected.equals(actual)) {
          differences.add("%s%n  one group  %s%n  six groups %s".formatted(each, expected, actual));
        }
      }
      assertEquals("", String.join("\n", differences));
    }
  }

  private static TestCluster start(int groups) {
    TestCluster cluster =
        TestCluster.configured(1, groups, "--set=memory.max=2gb", "--set=placement.pins=manual");
    cluster.restart("node1", command -> LargeRepliesTest.withHeap(512, command));
    cluster.restart(TestCluster.router(), command -> LargeRepliesTest.withHeap(1024, command));
    cluster.awaitWritable();
    try (RespConnection client = cluster.connect()) {
      client.ask("CONFIG", "SET", "auto-shards", "no");
      // The harness's own keys expire at another time in each cluster, which DBSIZE would show.
      client.ask("FLUSHALL");
    }
    return cluster;
  }

  private static String outcome(SeveralKeyCases cases, Form form, Case tested) {
    cases.fill(tested);
    return cases.reply(form, tested) + cases.contents();
  }

  private static List<String> keysOfAllGroups(TestCluster cluster) {
    Map<Long, String> byGroup = new TreeMap<>();
    try (RespConnection client = cluster.connect()) {
      for (int i = 0; byGroup.size() < SeveralKeyCases.KEYS.size(); i++) {
        byGroup.putIfAbsent(LargeReadCases.groupOf(client, "key" + i), "key" + i);
      }
    }
    return List.copyOf(byGroup.values());
  }

  private static Function<List<String[]>, List<Reply>> connectionTo(TestCluster cluster) {
    return pipeline -> {
      try (RespConnection client = cluster.connect()) {
        var sent = CompletableFuture.runAsync(() -> pipeline.forEach(client::send));
        List<Reply> replies = pipeline.stream().map(_ -> client.read()).toList();
        sent.join();
        return replies;
      }
    };
  }
}
