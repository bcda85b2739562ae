package io.pontoon.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.StartupException;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FounderSeedsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1 | 1@db-0.db:7001 | 3 | db db-1.db db-2.db
          1 | 1@db-0.db:7001 | 1 | db
          1 | 1@db-0.db:7001 |   | db
          2 | 1@db-0.db:7001 | 3 | db
          1 | 1@db-0.db:7001,2@db-1.db:7001,3@db-2.db:7001 | 5 | db
          """)
  void onlyASoleFounderWaitsForTheOtherPods(String id, String founders, Integer pods, String seeds)
      throws StartupException {
    NodeConfig given =
        NodeConfig.read(
            null,
            Map.of(),
            Map.of(
                "node.id",
                id,
                "node.host",
                "db-0.db",
                "cluster.nodes",
                founders,
                "cluster.seeds",
                "db:7001"));
    NodeConfig completed =
        FounderSeeds.complete(
            given, () -> pods == null ? OptionalInt.empty() : OptionalInt.of(pods));
    assertEquals(
        seeds,
        completed.get(NodeConfig.CLUSTER_SEEDS).stream()
            .map(HostPort::host)
            .collect(Collectors.joining(" ")));
  }
}
