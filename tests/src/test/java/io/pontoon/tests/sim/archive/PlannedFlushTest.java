package io.pontoon.tests.sim.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.ops.archive.Flush;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A flush can be undone from the archive, even if the router has planned its transaction. */
@Tag("integration")
@NullMarked
final class PlannedFlushTest extends ArchivedScenario {
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void theStateBeforeABlockOrScriptIsRestored(int groups) throws IOException {
    startArchived(groups);
    String source = key(1);
    String target = key(groups);
    List<String> flushing =
        List.of(
            "MULTI; COPY %s %s; RANDOMKEY; FLUSHALL; SET %2$s new; EXEC; DBSIZE",
            "EVAL redis.call('FLUSHALL')redis.call('SET',KEYS[2],'new') 2 %s %s; DBSIZE");
    for (int i = 0; i < flushing.size(); i++) {
      check("DEL " + target + "; SET " + source + " " + i, "+OK");
      check(flushing.get(i).formatted(source, target), ":1");
      store();
      List<Flush> listed = flushes();
      assertEquals(i + 1, listed.size());
      assertEquals(
          Map.of(source, Integer.toString(i)),
          strings(restore().beforeFlush(listed.getLast().id()).orElseThrow()));
    }
  }
}
