package io.pontoon.common.env;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class OwnHostTest {
  @Test
  @EnabledOnOs(OS.LINUX)
  void onlyAWildcardIsReplacedByTheMachinesName() {
    assertEquals("10.0.0.7", OwnHost.of("10.0.0.7"));
    assertNotEquals("0.0.0.0", OwnHost.of("0.0.0.0"));
    assertEquals(OwnHost.of("0.0.0.0"), OwnHost.of("::"));
  }
}
