package io.pontoon.tests.sim.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.transfer.key.Words;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An import keeps the pending entries that do not fit one RESTORE, also if they are deleted. */
@Tag("integration")
final class ManyPendingEntriesTest {
  private static final int ENTRIES = 200_050;

  @ParameterizedTest
  @ValueSource(
      strings = {"XTRIM s MAXLEN 20", "XTRIM s MAXLEN 0", "XDEL s 200010-1 200011-1 200050-1"})
  void theStreamArrivesWhole(String deletion) throws IOException {
    try (PlainFollower source = new PlainFollower();
        PlainFollower target = new PlainFollower()) {
      for (int i = 1; i <= ENTRIES; i++) {
        source.execute(Words.of("XADD", "s", i + "-1", "f", "v"));
      }
      for (String line :
          List.of("XGROUP CREATE s g 0", "XREADGROUP GROUP g a STREAMS s >", deletion)) {
        source.execute(Words.of((Object[]) line.split(" ")));
      }
      target.load(source.dump());
      List<byte[]> info = Words.of("XINFO", "STREAM", "s");
      assertEquals(source.execute(info), target.execute(info));
      List<byte[]> pending = Words.of("XPENDING", "s", "g", "199990", "+", 100);
      assertEquals(source.execute(pending), target.execute(pending));
      assertTrue(target.execute(Words.of("XPENDING", "s", "g")).contains(":" + ENTRIES));
    }
  }
}
