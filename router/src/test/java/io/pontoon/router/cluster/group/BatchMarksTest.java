package io.pontoon.router.cluster.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.protocol.LongReply;
import io.pontoon.common.protocol.ReplyBatch;
import io.pontoon.common.protocol.ReplyBatch.Status;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.GroupReply;
import io.pontoon.router.cluster.reply.MovedCommand;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.ReplyTimes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests what the sinks of reads receive when a leader marks the changed keys of their batch. */
class BatchMarksTest implements Batch.NotDone {
  private static final byte[] OK = {'+', 'O', 'K', '\r', '\n'};

  private final List<String> heard = new ArrayList<>();
  private final List<ReplySink> later = new ArrayList<>();

  private final ReplySink read =
      new ReplySink() {
        @Override
        public void onReply(byte[] from, int offset, int length) {
          heard.add("unmarked");
        }

        @Override
        public void onUnchanged(byte[] from, int offset, int length, long moment) {
          heard.add("unchanged");
        }

        @Override
        public void onError(Failure failure) {
          heard.add(failure.text());
        }

        @Override
        public ReplyConsumer consumer() {
          return ReplyConsumer.IN_PLACE;
        }
      };

  private void answer(ReplySink sink, long since, byte[] reply) {
    Batch batch = new Batch();
    batch.open(1, false, 0, 1, 1);
    Args key = Args.of(List.of(new byte[] {'k'}));
    batch.add(1, 0, key, CommandCodec.sizeBound(key), sink);
    batch.since = since;
    byte[] bytes = new byte[1 + reply.length];
    bytes[0] = (byte) reply.length;
    System.arraycopy(reply, 0, bytes, 1, reply.length);
    batch.deliver(
        new GroupReply(
            1, Status.OK, ReplyBatch.CHANGES_MARKED, since, 0, 1, bytes, 0, bytes.length, 0),
        ReplyTimes.unreported(1, 1, 0, 0),
        this);
  }

  @Test
  void aReadIsUnchangedOnlyByTheIndexOfItsFirstBatch() {
    answer(read, 5, OK);
    answer(read, 5, new Signal.Moved(7).reply());
    answer(later.getFirst(), 900, OK);
    assertEquals(List.of("unchanged", "unmarked"), heard);
  }

  @Test
  void aLongReplyInAMarkedBatchIsStillPassedOnWithoutACopy() {
    answer(read, 5, new Signal.InPieces(1, LongReply.FROM, false, false).reply());
    assertEquals(ReplyConsumer.IN_PLACE, later.getFirst().consumer());
  }

  @Override
  public void moved(int place, MovedCommand command) {
    later.add(command.sink());
  }

  @Override
  public void waits(long id, MovedCommand command) {
    throw new AssertionError("no key is locked");
  }

  @Override
  public void needsOrder(MovedCommand command) {
    throw new AssertionError("no key is locked");
  }

  @Override
  public void isLong(Signal.InPieces reply, ReplySink sink) {
    later.add(sink);
  }
}
