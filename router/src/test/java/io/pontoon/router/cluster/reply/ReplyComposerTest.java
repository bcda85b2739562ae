package io.pontoon.router.cluster.reply;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.pontoon.common.resp.RespWriter;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ReplyComposerTest {
  @Test
  void aReplyHasTheSameBytesWhetherOrNotItIsSliced() {
    Random random = new Random(1);
    byte[][] parts = {new byte[1 << 20], new byte[1 << 20]};
    Arrays.stream(parts).forEach(random::nextBytes);
    RespWriter scratch = new RespWriter(16);
    for (int round = 0; round < 200; round++) {
      ReplyComposer composer = new ReplyComposer(scratch);
      RespWriter expected = new RespWriter(16);
      int[] at = new int[parts.length];
      for (int i = random.nextInt(12); i >= 0; i--) {
        int part = random.nextInt(parts.length);
        int length = random.nextInt(random.nextInt(3) == 0 ? 100 : 80_000);
        composer.add(parts[part], at[part], length);
        expected.raw(parts[part], at[part], length);
        at[part] += length;
        if (random.nextInt(4) == 0) {
          composer.writer().array(i);
          expected.array(i);
        }
      }
      Client client = new Client(round % 2 == 0, random);
      composer.sendTo(client);
      assertArrayEquals(expected.toBytes(), client.received);
    }
  }

  private static final class Client implements ReplySink, ReplyConsumer {
    private final boolean takesSlices;
    private final Random random;
    private ReplySlices rest = ReplySlices.of(new byte[0]);
    private byte[] received;

    Client(boolean takesSlices, Random random) {
      this.takesSlices = takesSlices;
      this.random = random;
    }

    @Override
    public ReplyConsumer consumer() {
      return this;
    }

    @Override
    public boolean takesSlices() {
      return takesSlices;
    }

    @Override
    public void continueWith(ReplySlices slices) {
      rest = slices;
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      ByteBuf all = Unpooled.buffer().writeBytes(from, offset, length);
      while (rest.remaining() > 0) {
        rest.read(all, Math.min(rest.remaining(), 1 + random.nextInt(50_000)));
      }
      received = ByteBufUtil.getBytes(all);
      all.release();
    }

    @Override
    public void onError(Failure failure) {
      fail(failure.text());
    }
  }
}
