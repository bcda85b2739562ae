package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertNull;

import io.pontoon.tests.sim.link.Outage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("integration")
final class OneOutageTest {
  @ParameterizedTest
  @EnumSource
  void everyRouterThatCouldBeServedIs(Outage outage) {
    assertNull(OneOutage.run(1, outage.name(), 20));
  }
}
