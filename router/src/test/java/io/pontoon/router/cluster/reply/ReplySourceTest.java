package io.pontoon.router.cluster.reply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pontoon.common.protocol.ReplyBatch;
import io.pontoon.router.read.SessionIndexes;
import org.junit.jupiter.api.Test;

class ReplySourceTest {
  /** A write that is sent on stands in another group's log than the one it was counted for. */
  @Test
  void whatIsShownIsOfTheGroupThatAnswers() {
    ByteBuf frame = Unpooled.buffer();
    ReplyBatch.write(frame, 7, 1, ReplyBatch.Status.OK, 0, 12, 0, 0, true, 0, new byte[0], 0, 0);
    ReplyBatch answer = new ReplyBatch();
    answer.next(frame);
    ReplySource replySource = new ReplySource();
    SessionIndexes sessionIndexes = new SessionIndexes();
    replySource.showTo(sessionIndexes);
    assertEquals(0, sessionIndexes.size(), "nobody answers");
    replySource.begin(2, answer);
    replySource.showTo(sessionIndexes);
    replySource.end();
    replySource.showTo(sessionIndexes);
    assertEquals(12, sessionIndexes.of(7));
    assertEquals(1, sessionIndexes.size());
  }
}
