package io.pontoon.node.replica.batch;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.protocol.LongReply;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.node.store.memory.NativeBytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class InlineRepliesTest {
  private final LongReplies held = new LongReplies();
  private final Replies replies = new Replies();

  @AfterEach
  void free() {
    held.clear();
  }

  private static BatchOrigin withRoom(int room) {
    BatchReply.Sink sink =
        new BatchReply.Sink() {
          @Override
          public void reply(BatchReply reply) {}

          @Override
          public int inlineRoom() {
            return room;
          }
        };
    return new BatchOrigin(sink, null, 1, 1, 1, false, -1);
  }

  private static RespWriter string(int length) {
    RespWriter reply = new RespWriter(16);
    reply.bulk("v".repeat(length));
    return reply;
  }

  @Test
  void repliesWithinTheLimitAreSentAsTheyAre() {
    replies.add(string(5000));
    assertSame(replies, InlineReplies.of(replies, withRoom(6000), held));
  }

  @Test
  void longRepliesBeyondTheLimitAreHeldAndKeepTheirMarks() {
    replies.add(string(5000));
    replies.add(string(5001));
    replies.addRead(string(5002), true, 0);
    replies.add(string(10));
    replies.addChanged(string(5003));
    replies.appendTimes(new byte[] {7, 8}, 0, 2);

    Replies sent = InlineReplies.of(replies, withRoom(6000), held);
    ByteReader from = new ByteReader(sent.array(), 0, sent.length());
    assertArrayEquals(string(5000).toBytes(), from.nextSized());
    assertHeld(5001, true, from.nextSized());
    assertHeld(5002, false, from.nextSized());
    assertArrayEquals(string(10).toBytes(), from.nextSized());
    byte[] changed = from.nextSized();
    assertInstanceOf(Signal.Changed.class, Signal.of(changed));
    assertHeld(5003, false, Arrays.copyOfRange(changed, Signal.Changed.BYTES, changed.length));
    assertEquals(5, sent.count());
    assertEquals(List.of(7, 8), List.of(from.nextByte(), from.nextByte()));
  }

  @Test
  void aNodeWithoutRoomSendsNoLongReplyUnasked() {
    // The pages of this memory are never touched, so they take no room in the machine.
    for (long id = -1; LongReplies.hasRoom(100_000); id--) {
      held.put(id, new LongReplies.Held(new byte[0], new NativeBytes(8 << 20)));
    }
    replies.add(string(100_000));
    replies.addRead(string(100_001), true, 0);
    replies.addRead(string(5000), true, 0);

    Replies sent = InlineReplies.of(replies, withRoom(0), held);
    ByteReader from = new ByteReader(sent.array(), 0, sent.length());
    assertHeld(100_000, true, from.nextSized());
    assertEquals(
        "-" + LongReply.NO_ROOM + "\r\n", new String(from.nextSized(), StandardCharsets.US_ASCII));
    assertHeld(5000, false, from.nextSized());
  }

  private void assertHeld(int length, boolean ofWrite, byte[] reply) {
    Signal.InPieces signal = assertInstanceOf(Signal.InPieces.class, Signal.of(reply));
    assertEquals(ofWrite, signal.ofWrite());
    ByteBuffer fetched = ByteBuffer.allocate(signal.length());
    held.find(signal.id()).writeTo(0, signal.length(), fetched::put);
    assertArrayEquals(string(length).toBytes(), fetched.array());
  }
}
