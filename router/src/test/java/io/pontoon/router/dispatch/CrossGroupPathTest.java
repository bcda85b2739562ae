package io.pontoon.router.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.topology.Bootstrap;
import io.pontoon.common.topology.ClientPorts;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.scatter.FanOut;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class CrossGroupPathTest {
  private static final CommandTable TABLE = CommandTable.standard();
  private static final NodeInfo NODE =
      new NodeInfo(
          1, "127.0.0.1", 7001, ClientPorts.NONE, "", NodeInfo.UNKNOWN, NodeInfo.State.ACTIVE);
  private static final RouteTable ROUTES =
      new RouteTable(Bootstrap.map("test", List.of(NODE), 2, 1, 150));

  /** The paths are in the order of {@link CrossGroupPath.Origin}; a colon marks an internal row. */
  @ParameterizedTest
  @CsvSource({
    "mset,        TRANSACTION TRANSACTION TRANSACTION TRANSACTION",
    "mget,        SNAPSHOT_READ SPLIT TRANSACTION SPLIT",
    "sinter,      SNAPSHOT_READ SPLIT SPLIT SPLIT",
    "xread,       SNAPSHOT_READ SNAPSHOT_READ TRANSACTION TRANSACTION",
    ":exec_ro,    SNAPSHOT_READ SNAPSHOT_READ TRANSACTION TRANSACTION",
    ":gather,     SPLIT SPLIT TRANSACTION SPLIT",
    ":watch,      BOUNCE BOUNCE BOUNCE BOUNCE",
    ":block,      BOUNCE BOUNCE BOUNCE BOUNCE",
    ":await,      BOUNCE BOUNCE BOUNCE BOUNCE",
    ":run_script, BOUNCE BOUNCE BOUNCE BOUNCE"
  })
  void theRowAndTheOriginChooseThePath(String name, String paths) {
    CommandSpec row = name.startsWith(":") ? TABLE.internal(name.substring(1)) : TABLE.find(name);
    FanOut fanOut = new FanOut(TABLE, () -> 0);
    assertEquals(
        List.of(paths.split(" ")),
        Arrays.stream(CrossGroupPath.Origin.values())
            .map(origin -> CrossGroupPath.of(row, origin, fanOut, ROUTES).name())
            .toList());
  }
}
