package io.pontoon.ops.transfer.key;

import io.pontoon.common.rdb.CuckooHeader;
import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleOutput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.ops.client.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;

/** Moves a cuckoo filter in chunks where it is too large for RESTORE or DUMP. */
@NullMarked
final class CuckooTransfer extends ModuleTransfer {
  CuckooTransfer() {
    super(ModuleType.CUCKOO);
  }

  @Override
  Runnable send(ModuleInput fields, byte[] key, ValuePieces.Sink sink) {
    List<byte[]> layers = new ArrayList<>();
    CuckooHeader header = CuckooHeader.read(fields, layers);
    if (header.bytes() <= FilterChunks.CHUNK_BYTES) {
      return () -> sink.whole(payload(header, layers));
    }
    return () -> {
      sink.first(payload(new CuckooHeader(0, 1, 0, 1, 1, 1, 0), List.of(new byte[1])));
      FilterChunks.load("CF.LOADCHUNK", key, header.chunk(), layers, sink);
    };
  }

  @Override
  void summarize(ModuleInput fields, Digest content) {
    List<byte[]> layers = new ArrayList<>();
    add(CuckooHeader.read(fields, layers), layers, content);
  }

  /**
   * Digests a filter that is too large for DUMP. The header comes from CF.INFO, because CF.SCANDUMP
   * returns nothing for an empty filter.
   */
  @Override
  void summarizeLarge(KeyCalls key, Digest content) {
    List<Reply> info = key.ask("CF.INFO").parts();
    long[] n =
        IntStream.range(0, info.size() / 2).mapToLong(i -> info.get(2 * i + 1).number()).toArray();
    CuckooHeader header = new CuckooHeader(n[3], n[1], n[4], n[2], n[5], n[7], n[6]);
    LongStream lengths = IntStream.range(0, (int) header.layers()).mapToLong(header::bytes);
    add(header, FilterChunks.scan(lengths, at -> key.ask("CF.SCANDUMP", at)), content);
  }

  private static void add(CuckooHeader header, List<byte[]> layers, Digest content) {
    content.add(header);
    layers.forEach(layer -> content.add(content.count(), layer));
  }

  private static byte[] payload(CuckooHeader header, List<byte[]> layers) {
    ValueWriter writer = new ValueWriter(256);
    ModuleOutput out = new ModuleOutput(writer, ModuleType.CUCKOO, CuckooHeader.ENCODING);
    header.write(
        out,
        layer -> {
          out.beginString(layers.get(layer).length);
          out.append(layers.get(layer), 0, layers.get(layer).length);
          return true;
        });
    out.end();
    return ValuePieces.finish(writer);
  }
}
