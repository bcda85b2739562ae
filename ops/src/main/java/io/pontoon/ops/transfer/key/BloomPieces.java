package io.pontoon.ops.transfer.key;

import io.pontoon.common.rdb.BloomLayout;
import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleOutput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.ops.client.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Moves a Bloom filter in chunks where it is too large for RESTORE or DUMP. */
@NullMarked
public final class BloomPieces {

  private final BloomLayout layout;
  private final List<byte[]> bits;

  private BloomPieces(BloomLayout layout, List<byte[]> bits) {
    this.layout = layout;
    this.bits = bits;
  }

  static final class Transfer extends ModuleTransfer {
    Transfer() {
      super(ModuleType.BLOOM);
    }

    @Override
    Runnable send(ModuleInput fields, byte[] key, ValuePieces.Sink sink) {
      List<byte[]> bits = new ArrayList<>();
      BloomPieces filter = new BloomPieces(BloomLayout.read(fields, bits), bits);
      return () -> filter.send(key, sink);
    }

    @Override
    void summarize(ModuleInput fields, Digest content) {
      List<byte[]> bits = new ArrayList<>();
      content.add(BloomLayout.read(fields, bits).comparableHeader());
      bits.forEach(layer -> content.add(content.count(), layer));
    }

    @Override
    void summarizeLarge(KeyCalls key, Digest content) {
      summarizePayload(scan(at -> key.ask("BF.SCANDUMP", at)).payload(), content);
    }
  }

  /**
   * Reads a server's filter.
   *
   * @param scanDump calls BF.SCANDUMP with an iterator
   */
  public static BloomPieces scan(LongFunction<Reply> scanDump) {
    BloomLayout layout = new BloomLayout(scanDump.apply(0).parts().getLast().bytes());
    if (!layout.isValid()) {
      throw new TransferException("BF.SCANDUMP returns a header that Pontoon does not read");
    }
    return new BloomPieces(
        layout,
        FilterChunks.scan(IntStream.range(0, layout.layers()).mapToLong(layout::bytes), scanDump));
  }

  /** The reply that DUMP would give. */
  public byte[] payload() {
    ValueWriter writer =
        new ValueWriter(Math.toIntExact(layout.bytes() + 128L * bits.size() + 128));
    ModuleOutput out = new ModuleOutput(writer, ModuleType.BLOOM, BloomLayout.ENCODING);
    layout.write(
        out,
        layer -> {
          out.append(bits.get(layer), 0, bits.get(layer).length);
          return true;
        });
    return ValuePieces.finish(writer);
  }

  void send(byte[] key, ValuePieces.Sink sink) {
    if (layout.bytes() <= FilterChunks.CHUNK_BYTES) {
      sink.whole(payload());
      return;
    }
    BloomLayout tiny = BloomLayout.of(1, 0.25, 0, false);
    sink.first(new BloomPieces(tiny, List.of(new byte[(int) tiny.bytes()])).payload());
    FilterChunks.load("BF.LOADCHUNK", key, layout.header(), bits, sink);
  }
}
