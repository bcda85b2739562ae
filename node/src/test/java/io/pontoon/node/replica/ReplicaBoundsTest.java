package io.pontoon.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.protocol.ReplyBatch.Status;
import io.pontoon.node.raft.Entry;
import io.pontoon.node.raft.Ready;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** No entry may outgrow a record of the log, whoever fills it. One replica, leading by itself. */
class ReplicaBoundsTest {

  private final Host host = new Host();
  private final List<Status> answers = new ArrayList<>();
  private LoneLeader leader;

  private static final class Host extends QuietHost {
    int longestEntry;

    @Override
    public void persist(Replica replica, Ready.Persist persist) {
      super.persist(replica, persist);
      for (Entry entry : persist.entries()) {
        longestEntry = Math.max(longestEntry, entry.payload().length);
      }
    }
  }

  @BeforeEach
  void elect() throws IOException {
    leader = new LoneLeader(host);
  }

  @AfterEach
  void free() {
    leader.close();
  }

  private void batch(long seq, String name, String... words) {
    leader.command(seq == 0 ? 0 : 5, seq, reply -> answers.add(reply.status()), name, words);
  }

  @Test
  void readsThatMustGoThroughTheLogDoNotOutgrowAnEntry() {
    batch(1, "set", "k", "v", "PX", "500");
    leader.cycle();
    leader.cycle();
    answers.clear();
    leader.wall(2_000); // only this clock calls the key expired: the reads need the log
    String ballast = "x".repeat(900);
    for (int i = 0; i < 10; i++) {
      batch(0, "mget", "k", ballast);
    }
    leader.cycle();
    leader.cycle();
    assertEquals(10, answers.size());
    assertTrue(answers.contains(Status.OK), "what fits is answered: " + answers);
    assertTrue(answers.contains(Status.BUSY), "what does not is to be asked again: " + answers);
    assertTrue(host.longestEntry <= LoneLeader.WAITING_MAX + 100, "entry of " + host.longestEntry);
  }
}
