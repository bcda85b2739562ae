package io.pontoon.common.topology;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ZoneRiskTest {
  /** Each letter is a node's zone. The groups 0 and 1 begin at the first and the second node. */
  @ParameterizedTest
  @CsvSource({
    "abc,     3, ''",
    "aabbcc,  3, 0a 1b",
    "aabc,    3, 0a",
    "aab,     3, ''",
    "aabb,    3, ''",
    "aaabc,   5, ''",
    "aaabbc,  5, 0a",
    "abc,     1, ''",
    "aabc,    2, ''"
  })
  void onlyAvoidableRisksAreReported(String zones, int replicas, String expected) {
    List<NodeInfo> nodes =
        IntStream.range(0, zones.length())
            .mapToObj(i -> new NodeInfo(i + 1, "host", 7001 + i, zones.substring(i, i + 1)))
            .toList();

    String risks =
        ZoneRisk.of(Bootstrap.map("test", nodes, 1, replicas, 10)).stream()
            .map(risk -> risk.group() + risk.zone())
            .collect(Collectors.joining(" "));
    assertEquals(expected, risks);
  }
}
