package io.pontoon.router.command.series;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.series.QueryPhase;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how the groups' replies to a label query are merged. */
class LabelPhaseTest {
  private static byte[] reply(String... keys) {
    RespWriter out = new RespWriter(64);
    out.array(3 * keys.length);
    for (String key : keys) {
      out.bulk(key);
      out.bulk("");
      out.bulk("payload");
    }
    return out.toBytes();
  }

  @Test
  void aSeriesThatMovesBetweenTheRepliesOfTwoGroupsIsListedOnce() {
    List<String> keys = new ArrayList<>();
    new LabelPhase(
            (_, then) -> then.accept(new byte[][] {reply("a", "b"), reply("b", "c")}),
            true,
            List.of(),
            QueryPhase.RESULTS,
            error -> fail(new String(error, ISO_8859_1)),
            found -> found.forEach(each -> keys.add(each.key())))
        .start(List.of());
    assertEquals(List.of("a", "b", "c"), keys);
  }
}
