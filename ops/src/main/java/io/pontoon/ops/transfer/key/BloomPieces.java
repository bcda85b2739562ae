package io.pontoon.ops.transfer.key;

import io.pontoon.common.rdb.BloomLayout;
import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleOutput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.ops.client.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.NullMarked;

/** Moves a Bloom filter in chunks where it is too large for RESTORE or DUMP. */
@NullMarked
public final class BloomPieces {
  private static final int CHUNK_BYTES = 1 << 20;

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
    List<byte[]> bits = new ArrayList<>();
    long start = 1;
    for (int layer = 0; layer < layout.layers(); layer++) {
      byte[] all = new byte[(int) layout.bytes(layer)];
      // A filter that is replaced meanwhile returns other chunks, and then compares as different.
      for (int at = 0, count = 1; at < all.length && count > 0; at += count) {
        byte[] chunk = scanDump.apply(start + at).parts().getLast().bytes();
        count = Math.min(chunk.length, all.length - at);
        System.arraycopy(chunk, 0, all, at, count);
      }
      bits.add(all);
      start += all.length;
    }
    return new BloomPieces(layout, bits);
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
    if (layout.bytes() <= CHUNK_BYTES) {
      sink.whole(payload());
      return;
    }
    // BF.LOADCHUNK cannot replace a key, so a RESTORE of a tiny filter first settles who has it.
    BloomLayout tiny = BloomLayout.of(1, 0.25, 0, false);
    sink.first(new BloomPieces(tiny, List.of(new byte[(int) tiny.bytes()])).payload());
    sink.more(Words.of("DEL", key), true);
    sink.more(Words.of("BF.LOADCHUNK", key, 1, layout.header()), false);
    long iterator = 1;
    for (byte[] layer : bits) {
      for (int at = 0; at < layer.length; at += CHUNK_BYTES) {
        byte[] chunk = Arrays.copyOfRange(layer, at, Math.min(layer.length, at + CHUNK_BYTES));
        iterator += chunk.length;
        sink.more(Words.of("BF.LOADCHUNK", key, iterator, chunk), true);
      }
    }
  }
}
