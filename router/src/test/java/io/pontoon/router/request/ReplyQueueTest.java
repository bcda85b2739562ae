package io.pontoon.router.request;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.router.cluster.reply.LargeLimits;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class ReplyQueueTest {
  /**
   * Replies come in any order into room that is used again at once; they leave in the order of the
   * commands, the silent ones left out.
   */
  @Property(tries = 500)
  void releasesInOrderWhateverTheOrderOfAnswers(@ForAll long seed) {
    Random random = new Random(seed);
    ReplyQueue queue = new ReplyQueue(new LargeLimits(LargeLimits.PIECE_BYTES, 64 << 20));
    List<PendingReply> open = new ArrayList<>();
    StringBuilder written = new StringBuilder();
    StringBuilder expected = new StringBuilder();
    byte[] room = new byte[16];
    int next = 0;
    for (int step = 0; step < 300 || !open.isEmpty(); step++) {
      if (step < 300 && random.nextInt(5) < 2) {
        PendingReply pendingReply = new PendingReply();
        pendingReply.command = next++;
        pendingReply.silent = random.nextInt(8) == 0;
        if (!pendingReply.silent) {
          expected.append(text(pendingReply));
        }
        queue.add(pendingReply);
        open.add(pendingReply);
      } else if (!open.isEmpty()) {
        PendingReply pendingReply = open.remove(random.nextInt(open.size()));
        byte[] reply = text(pendingReply).getBytes(StandardCharsets.US_ASCII);
        System.arraycopy(reply, 0, room, 3, reply.length);
        queue.answer(pendingReply, room, 3, reply.length);
        long ready = queue.readyBytes();
        int before = written.length();
        for (PendingReply done = queue.poll(); done != null; done = queue.poll()) {
          if (!done.silent) {
            written.append(
                new String(done.reply, done.offset, done.length, StandardCharsets.US_ASCII));
          }
        }
        assertEquals(ready, written.length() - before);
        java.util.Arrays.fill(room, (byte) 'X');
      }
    }
    assertEquals(expected.toString(), written.toString());
    assertEquals(0, queue.size());
  }

  private static String text(PendingReply pendingReply) {
    return pendingReply.command % 3 == 0 ? "+OK\r\n" : ":" + pendingReply.command + "\r\n";
  }
}
