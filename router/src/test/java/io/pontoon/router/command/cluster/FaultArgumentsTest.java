package io.pontoon.router.command.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.protocol.LinkFault;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.Bootstrap;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.NodeInfo;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FaultArgumentsTest {
  private static final ClusterMap MAP =
      Bootstrap.map("c", List.of(new NodeInfo(2, "h", 1, "")), 1, 1, 10);

  private static LinkFault parse(String line) {
    String[] words = line.split(" ", -1);
    Args args =
        Args.of(Stream.of(words).map(word -> word.getBytes(StandardCharsets.UTF_8)).toList());
    return FaultArguments.parse(LinkFault.Type.valueOf(words[0]), args, MAP);
  }

  @ParameterizedTest
  @CsvSource({
    "DELAY 100, 0, 100, 0, 0, 60000",
    "DELAY 100 20 for 5, 0, 100, 20, 0, 5000",
    "DROP 50, 0, 0, 0, 500000, 60000",
    "DROP 0.5, 0, 0, 0, 500000, 60000",
    "DROP 0.5% FOR 3600, 0, 0, 0, 5000, 3600000",
    "PARTITION node2, 2, 0, 0, 0, 60000",
    "PARTITION 2 FOR 1, 2, 0, 0, 0, 1000"
  })
  void argumentsBecomeAFault(String line, int node, int delay, int jitter, int drops, int life) {
    LinkFault fault = parse(line);
    assertEquals(new LinkFault(fault.type(), node, delay, jitter, drops, life), fault);
  }

  @ParameterizedTest
  @CsvSource({
    "DELAY -1, 0 to 10000",
    "DELAY 1 10001, 0 to 10000",
    "DELAY 1 2 3, FAULT HELP",
    "DROP NaN, up to 100",
    "DROP 101, up to 100",
    "DROP 1 FOR 0, 1 to 3600",
    "PARTITION node9, NODES",
    "PARTITION -1, NODES"
  })
  void badArgumentsNameTheRemedy(String line, String remedy) {
    String message = assertThrows(IllegalArgumentException.class, () -> parse(line)).getMessage();
    assertTrue(message.contains(remedy), message);
  }
}
