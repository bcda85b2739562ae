package io.pontoon.router.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Collects JSON text as UTF-8 in chunks. A single growing buffer would need several copies of a
 * long text, and escapes can make that six times as long as its values.
 */
@NullMarked
final class JsonBody implements Appendable {
  private static final int CHUNK_CHARS = 64 << 10;
  private static final long BYTES_MAX = Runtime.getRuntime().maxMemory() / 4;

  private final List<byte[]> chunks = new ArrayList<>(1);
  private final StringBuilder text = new StringBuilder(256);
  private long bytes;

  @Override
  public Appendable append(CharSequence more) {
    return append(more, 0, more.length());
  }

  @Override
  public Appendable append(CharSequence more, int start, int end) {
    for (int at = start; at < end; at += CHUNK_CHARS) {
      text.append(more, at, Math.min(end, at + CHUNK_CHARS));
      endChunkIfFull();
    }
    return this;
  }

  @Override
  public Appendable append(char more) {
    text.append(more);
    endChunkIfFull();
    return this;
  }

  private void endChunkIfFull() {
    if (text.length() >= CHUNK_CHARS
        && !Character.isHighSurrogate(text.charAt(text.length() - 1))) {
      endChunk();
    }
  }

  private void endChunk() {
    chunks.add(text.toString().getBytes(UTF_8));
    text.setLength(0);
    bytes += chunks.getLast().length;
    if (bytes > BYTES_MAX) {
      throw new ApiException(
          413, "the response exceeds a quarter of the router's heap (-Xmx); read fewer keys");
    }
  }

  ByteBuf toBuffer() {
    endChunk();
    return Unpooled.wrappedBuffer(chunks.size(), chunks.toArray(byte[][]::new));
  }
}
