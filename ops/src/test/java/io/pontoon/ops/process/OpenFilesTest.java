package io.pontoon.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.config.RouterConfig;
import org.junit.jupiter.api.Test;

class OpenFilesTest {
  private static int clients(long filesMax) {
    RouterConfig config = RouterConfig.defaults().with(RouterConfig.MAX_CLIENTS, 10_000);
    return OpenFiles.fit(config, filesMax).get(RouterConfig.MAX_CLIENTS);
  }

  @Test
  void noMoreClientsAreTakenThanThereMayBeFiles() {
    assertEquals(10_000, clients(1_048_576));
    assertEquals(10_000, clients(-1));
    assertEquals(768, clients(1_024));
    assertEquals(50, clients(100));
  }
}
