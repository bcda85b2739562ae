package io.pontoon.router.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pontoon.common.command.CommandTable;
import io.pontoon.router.request.Handler;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class HandlerTableTest {
  private static final Handler NOTHING = request -> {};
  private final HandlerTable handlers = new HandlerTable(CommandTable.standard());

  private static void assertStops(String message, Runnable start) {
    assertEquals(message, assertThrows(IllegalStateException.class, start::run).getMessage());
  }

  @Test
  void aRowWithoutAHandlerStopsTheStart() {
    handlers.bindRest(row -> !row.name().equals("client|id"), row -> NOTHING);
    assertStops("no handler is bound to 'client|id'", handlers::checkComplete);
    handlers.bind("client|id", NOTHING);
    handlers.checkComplete();
  }

  @Test
  void aSecondHandlerOrAnUnknownRowStopsTheStart() {
    handlers.bind("get", NOTHING);
    assertStops("two handlers are bound to 'get'", () -> handlers.bind("get", NOTHING));
    assertStops("commands.json has no row 'got'", () -> handlers.bind("got", NOTHING));
  }
}
