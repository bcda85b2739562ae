package io.pontoon.ops.transfer.key;

import io.pontoon.ops.client.Reply;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;

/** The SCANDUMP and LOADCHUNK protocol, which Bloom and cuckoo filters share. */
@NullMarked
final class FilterChunks {
  static final int CHUNK_BYTES = 1 << 20;

  private FilterChunks() {}

  /**
   * Reads a filter's layers, which have these lengths. {@code scanDump} calls SCANDUMP with an
   * iterator.
   */
  static List<byte[]> scan(LongStream lengths, LongFunction<Reply> scanDump) {
    List<byte[]> layers = lengths.mapToObj(length -> new byte[(int) length]).toList();
    long start = 1;
    for (byte[] layer : layers) {
      // If the filter is replaced during the scan, its chunks may not fit these lengths. That is
      // harmless: the result then compares as different.
      for (int at = 0, count = 1; at < layer.length && count > 0; at += count) {
        Reply reply = scanDump.apply(start + at).parts().getLast();
        byte[] chunk = reply.isNil() ? new byte[0] : reply.bytes();
        count = Math.min(chunk.length, layer.length - at);
        System.arraycopy(chunk, 0, layer, at, count);
      }
      start += layer.length;
    }
    return layers;
  }

  /**
   * Sends a filter in chunks. The caller has already overwritten the key with a tiny placeholder
   * value. LOADCHUNK cannot replace a key, so this method deletes the placeholder first.
   */
  static void load(
      String command, byte[] key, byte[] header, List<byte[]> layers, ValuePieces.Sink sink) {
    sink.more(Words.of("DEL", key), true);
    sink.more(Words.of(command, key, 1, header), false);
    long iterator = 1;
    for (byte[] layer : layers) {
      for (int at = 0; at < layer.length; at += CHUNK_BYTES) {
        byte[] chunk = Arrays.copyOfRange(layer, at, Math.min(layer.length, at + CHUNK_BYTES));
        iterator += chunk.length;
        sink.more(Words.of(command, key, iterator, chunk), true);
      }
    }
  }
}
