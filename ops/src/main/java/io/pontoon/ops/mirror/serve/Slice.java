package io.pontoon.ops.mirror.serve;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.DefaultFileRegion;
import io.netty.handler.ssl.SslHandler;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A range of bytes to send.
 *
 * @param file null for a range of an endless sequence of PINGs
 */
@NullMarked
record Slice(@Nullable Path file, long position, long length) {
  private static final byte[] PING = "*1\r\n$4\r\nPING\r\n".getBytes(US_ASCII);

  static Slice pings(long count) {
    return new Slice(null, 0, count * PING.length);
  }

  /** At most {@code most} bytes of this slice, after the first {@code skipped}. */
  Slice part(long skipped, int most) {
    return new Slice(file, position + skipped, Math.min(most, length - skipped));
  }

  /** The message that sends these bytes. Without TLS the kernel copies them from the file. */
  Object message(Channel to) throws IOException {
    if (file == null) {
      byte[] bytes = new byte[(int) length];
      for (int i = 0; i < bytes.length; i++) {
        bytes[i] = PING[(int) ((position + i) % PING.length)];
      }
      return Unpooled.wrappedBuffer(bytes);
    } else if (to.pipeline().get(SslHandler.class) == null) {
      return new DefaultFileRegion(file.toFile(), position, length);
    }
    ByteBuf bytes = to.alloc().directBuffer((int) length);
    try (FileChannel from = FileChannel.open(file)) {
      for (int read = 0; read < length; read = bytes.writerIndex()) {
        if (bytes.writeBytes(from, position + read, (int) length - read) < 0) {
          throw new EOFException(file + " was truncated");
        }
      }
      return bytes;
    } catch (IOException failed) {
      bytes.release();
      throw failed;
    }
  }
}
