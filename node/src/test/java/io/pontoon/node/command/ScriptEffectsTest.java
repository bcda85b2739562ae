package io.pontoon.node.command;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.pontoon.common.resp.RespWriter;
import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScriptEffectsTest {
  /**
   * The random seed of all scripts in this test. In a cluster, scripts share a seed if they waited
   * for a lock and resume in the same log entry.
   */
  private static final long SEED = 7;

  private static RespWriter replyOf(int script) {
    RespWriter reply = new RespWriter(16);
    reply.integer(script);
    return reply;
  }

  /**
   * After a restart, a replica has re-executed some scripts from its log. The follower must still
   * match each later script with the effects that the leader recorded for that script.
   */
  @ParameterizedTest
  @CsvSource({"1, 0", "0, 1"})
  void eachScriptGetsItsOwnEffectsAfterARestart(int recoveredByLeader, int recoveredByFollower) {
    ScriptEffects leader = recovered(recoveredByLeader);
    leader.record();
    for (int script = 0; script < 3; script++) {
      assertNull(leader.begin(SEED));
      leader.end(new ScriptEffects.Totals(0, 0, 0, 0), replyOf(script), 0);
    }
    ScriptEffects follower = recovered(recoveredByFollower);
    follower.replay(leader.endEntry());

    for (int script = 0; script < 3; script++) {
      ScriptEffects.Script known = follower.begin(SEED);
      assertArrayEquals(
          replyOf(script).toBytes(),
          Arrays.copyOfRange(known.bytes(), known.replyAt(), known.end()));
    }
  }

  private static ScriptEffects recovered(int scripts) {
    ScriptEffects effects = new ScriptEffects();
    for (int i = 0; i < scripts; i++) {
      assertNull(effects.begin(i));
    }
    return effects;
  }
}
