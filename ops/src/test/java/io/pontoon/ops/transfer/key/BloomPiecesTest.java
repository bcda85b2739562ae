package io.pontoon.ops.transfer.key;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.rdb.BloomLayout;
import io.pontoon.ops.client.Reply;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class BloomPiecesTest implements ValuePieces.Sink {
  private final List<String> sent = new ArrayList<>();
  private final ByteArrayOutputStream loaded = new ByteArrayOutputStream();

  /** The payload of a filter, as read from a server that returns short chunks. */
  private static byte[] scanned(BloomLayout layout, byte[] bits) {
    return BloomPieces.scan(
            at -> {
              byte[] data =
                  at == 0
                      ? layout.header()
                      : Arrays.copyOfRange(bits, (int) at - 1, (int) at + 99_999);
              return new Reply('*', null, List.of(Reply.of('$', data)));
            })
        .payload();
  }

  private void importValue(byte[] payload) {
    ValuePieces pieces = new ValuePieces(new byte[] {'k'}, this, Path.of(""));
    ValueSummary.read(Reply.of('$', payload), pieces);
    pieces.end();
    assertEquals("MBbloom--", pieces.type());
  }

  @Test
  void aSmallFilterIsOnePayload() {
    BloomLayout layout = BloomLayout.of(100, 0.01, 2, true).grown();
    byte[] bits = new byte[(int) layout.bytes()];
    byte[] payload = scanned(layout, bits);
    importValue(payload);
    assertEquals(List.of("whole"), sent);
    assertArrayEquals(payload, loaded.toByteArray());

    ValueSummary summary = ValueSummary.of(Reply.of('$', payload), 0);
    assertTrue(summary.isAlike(ValueSummary.of(Reply.of('$', scanned(layout, bits)), 0)));
    bits[bits.length - 1] = 1;
    assertFalse(summary.isAlike(ValueSummary.of(Reply.of('$', scanned(layout, bits)), 0)));
  }

  @Test
  void aLargeFilterIsLoadedInChunks() {
    BloomLayout layout = BloomLayout.of(400_000, 0.01, 2, true).grown();
    byte[] bits = new byte[(int) layout.bytes()];
    new SplittableRandom(1).nextBytes(bits);
    importValue(scanned(layout, bits));

    long second = 1 + layout.bytes(0);
    assertEquals(
        List.of(
            "first",
            "DEL k",
            "BF.LOADCHUNK k 1",
            "BF.LOADCHUNK k " + second,
            "BF.LOADCHUNK k " + (second + (1 << 20)),
            "BF.LOADCHUNK k " + (1 + bits.length)),
        sent);
    byte[] all = loaded.toByteArray();
    int header = layout.header().length;
    assertArrayEquals(layout.header(), Arrays.copyOf(all, header));
    assertArrayEquals(bits, Arrays.copyOfRange(all, header, all.length));
  }

  @Override
  public void whole(byte[] payload) {
    sent.add("whole");
    loaded.writeBytes(payload);
  }

  @Override
  public void first(byte[] payload) {
    sent.add("first");
  }

  @Override
  public void more(List<byte[]> command, boolean isIdempotent) {
    sent.add(String.join(" ", command.stream().limit(3).map(Words::shown).toList()));
    command.stream().skip(3).forEach(loaded::writeBytes);
  }

  @Override
  public void moreUnawaited(List<byte[]> command) {
    throw new AssertionError("chunks are awaited");
  }
}
