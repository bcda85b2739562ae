package io.pontoon.tests.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.TooLongFrameException;
import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.archive.ArchiveReply;
import io.pontoon.common.protocol.archive.ArchiveRequest;
import io.pontoon.tests.sim.FrameSamples;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.Settings;
import io.pontoon.tests.together.Spread;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whatever a peer sends is decoded, or refused so that its link is closed and nothing else. */
@Tag("integration")
class FrameFuzzTest {
  private static final Map<Byte, Consumer<ByteBuf>> DECODERS = FrameBodies.decoders();

  /** For frames that not every world has. Each is a sample of the kinds that decode it. */
  private static final List<String> BODIES =
      List.of(
          "0a00",
          "0a04 0802 1004",
          "0a0c 0a0161 10b26d 1a04 0802 1002",
          "0a12 0802 1206 0a0161 10b26d 1a06 0a0162 10b26d",
          "0a0c 0a06 0802 1004 1806 1002 1804",
          "0a0c 0a08 0802 1004 1806 2002 1002",
          "00000001 00000002 0a04 0802 1004",
          "00000001 0a04 0802 1004",
          "00000001 0000000000000009 00000000 00100000",
          "00000001 00000002 03 0007 00000001" + "00".repeat(29) + "abcd",
          "00000001".repeat(3) + "0000000000000009".repeat(5) + "00".repeat(8) + "00000002 abcd",
          "00000001 05 00000001 00000002"
              + "0000000000000001".repeat(6)
              + "00000009 00000002 abcd");

  /** Each a kind and a body. */
  private static final List<byte[]> SAMPLES = new ArrayList<>();

  @BeforeAll
  static void listen() {
    Settings world = new Settings(4, 1, 2, 3, 4_000_000_000L, FaultKind.parse("wipe,move,slots"));
    SAMPLES.addAll(FrameSamples.ofWorld(3, world.with(Spread.ALL_GROUPS)));
    add(Frame.ARCHIVE_REQUEST, ArchiveRequest.of(1, ArchiveRequest.Kind.HOLD, 2));
    add(Frame.ARCHIVE_REPLY, ArchiveReply.ofRead(1, ArchiveReply.Status.DONE, new byte[3]));
    for (byte kind : DECODERS.keySet()) {
      for (String body : BODIES) {
        byte[] sample = HexFormat.of().parseHex("%02x%s".formatted(kind, body.replace(" ", "")));
        if (isDecoded(sample)) {
          SAMPLES.add(sample);
        }
      }
    }
  }

  private static void add(byte kind, Record message) {
    byte[] body = MessageCodec.encode(message);
    SAMPLES.add(ByteBuffer.allocate(1 + body.length).put(kind).put(body).array());
  }

  private static boolean isDecoded(byte[] input) {
    if (input.length == 0 || !DECODERS.containsKey(input[0])) {
      return false;
    }
    try {
      DECODERS.get(input[0]).accept(Unpooled.wrappedBuffer(input, 1, input.length - 1));
      return true;
    } catch (IllegalArgumentException damaged) {
      return false;
    }
  }

  @Test
  void eachKindHasADecoderAndASample() throws IllegalAccessException {
    List<String> missing = new ArrayList<>();
    for (Field field : Frame.class.getFields()) {
      if (field.getType() == byte.class) {
        byte kind = field.getByte(null);
        if (SAMPLES.stream().noneMatch(sample -> sample[0] == kind && isDecoded(sample))) {
          missing.add(field.getName());
        }
      }
    }
    assertEquals(List.of(), missing);
  }

  /** As from a peer that computes its checksums: they keep nothing away from the decoders. */
  @Test
  void bodiesBehindAValidChecksum() throws Exception {
    new Fuzzer(SAMPLES, Fuzzer.NUMBERS)
        .run("bodies of frames", (input, random) -> isDecoded(input));
  }

  /** However a stream is cut, the frames that its lengths say come out of it, and no others. */
  @Test
  void streams() throws Exception {
    Constructor<?> decoder =
        Class.forName("io.pontoon.common.net.FrameDecoder").getDeclaredConstructor();
    decoder.setAccessible(true);
    List<byte[]> streams =
        SAMPLES.stream().filter(each -> each.length < 200).map(FrameFuzzTest::twice).toList();
    new Fuzzer(streams, Fuzzer.NUMBERS)
        .run(
            "streams of frames",
            (input, random) -> {
              List<ByteBuffer> frames =
                  decoded((ChannelHandler) decoder.newInstance(), input, random);
              assertEquals(framesOfAStranger(input), frames);
              return !frames.isEmpty()
                  && frames.stream().allMatch(each -> Frame.intact(Unpooled.wrappedBuffer(each)));
            });
  }

  private static byte[] twice(byte[] sample) {
    ByteBuf frame = Frame.begin(UnpooledByteBufAllocator.DEFAULT, sample[0], sample.length);
    byte[] once =
        ByteBufUtil.getBytes(Frame.finish(frame.writeBytes(sample, 1, sample.length - 1)));
    frame.release();
    return ByteBuffer.allocate(2 * once.length).put(once).put(once).array();
  }

  private static List<ByteBuffer> decoded(
      ChannelHandler decoder, byte[] stream, SplittableRandom random) {
    EmbeddedChannel channel = new EmbeddedChannel(decoder);
    List<ByteBuffer> frames = new ArrayList<>();
    try {
      for (int at = 0; at < stream.length; ) {
        int length = 1 + random.nextInt(random.nextBoolean() ? 5 : stream.length);
        length = Math.min(length, stream.length - at);
        channel.writeInbound(Unpooled.wrappedBuffer(stream, at, length));
        at += length;
      }
    } catch (TooLongFrameException refused) {
      channel.close();
    }
    for (ByteBuf frame = channel.readInbound(); frame != null; frame = channel.readInbound()) {
      frames.add(ByteBuffer.wrap(ByteBufUtil.getBytes(frame)));
      frame.release();
    }
    channel.finishAndReleaseAll();
    return frames;
  }

  /** The model: up to the first length that is impossible, or that the stream does not fill. */
  private static List<ByteBuffer> framesOfAStranger(byte[] stream) {
    List<ByteBuffer> frames = new ArrayList<>();
    for (int at = 0; at + 4 <= stream.length; ) {
      int length = ByteBuffer.wrap(stream).getInt(at);
      at += 4;
      if (length <= 0 || length > Math.min(64 << 10, stream.length - at)) {
        break;
      }
      frames.add(ByteBuffer.wrap(Arrays.copyOfRange(stream, at, at + length)));
      at += length;
    }
    return frames;
  }
}
