package io.pontoon.common.socket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class PrivateMembersTest {
  private static final Class<?> ENGINE = ReferenceCountedOpenSslEngine.class;

  @Test
  void aRenamedMemberIsAbsentAndThrowsNothing() {
    assertNull(HalfClosure.using("renamed"));
    assertEquals(Optional.empty(), PrivateMembers.method("io.netty.Gone", "x", int.class, "test"));
    assertEquals(Optional.empty(), PrivateMembers.field(ENGINE, "renamed", boolean.class, "test"));
    assertEquals(
        Optional.empty(), PrivateMembers.field(ENGINE, "receivedShutdown", int.class, "test"));
  }

  /**
   * Without Netty's private members the code uses worse fallbacks, so an update that renames them
   * should be noticed.
   */
  @Test
  void theShippedNettyHasBothMembers() {
    assertNotNull(HalfClosure.using("setFlag"));
    assertTrue(PrivateMembers.field(ENGINE, "receivedShutdown", boolean.class, "test").isPresent());
  }
}
