package io.pontoon.router.locality;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.PrefixRules;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** These objects outlive the commands that they observe, whose values may be large. */
@NullMarked
final class KeyObserversTest {
  private static final CommandSpec MSET = CommandTable.standard().find("mset");

  @Test
  void aSlotSetKeepsNoArguments() {
    SlotSet slots = new SlotSet();
    assertCollected(observed(args -> slots.addKeys(MSET, args, PrefixRules.NONE)));
    assertEquals(2, slots.size());
  }

  @Test
  void aCursorKeepsNoArgumentsAfterTheLastKey() {
    KeyCursor cursor = new KeyCursor();
    List<Integer> indexes = new ArrayList<>();
    assertCollected(
        observed(args -> {
          for (cursor.reset(MSET, args); cursor.next(); ) {
            indexes.add(cursor.index());
          }
        }));
    assertEquals(List.of(0, 2), indexes);
    assertFalse(cursor.next());
  }

  @Test
  void aCommonPrefixKeepsNoArguments() {
    CommonPrefix prefix = new CommonPrefix(PrefixRules.NONE);
    assertCollected(observed(args -> prefix.addKeys(MSET, args)));
    assertEquals("job:", prefix.text());
  }

  private static WeakReference<byte[]> observed(Consumer<Args> observer) {
    Args args =
        Args.of(
            Stream.of("job:1", "a", "job:2", "b")
                .map(word -> word.getBytes(StandardCharsets.US_ASCII))
                .toList());
    observer.accept(args);
    return new WeakReference<>(args.array());
  }

  private static void assertCollected(WeakReference<byte[]> array) {
    System.gc();
    assertNull(array.get());
  }
}
