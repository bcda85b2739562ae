package io.pontoon.node.command.bloom;

import io.pontoon.common.rdb.BloomLayout;
import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleOutput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.rdb.RdbException;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.type.DumpOutput;
import io.pontoon.node.command.type.ModuleDataType;
import io.pontoon.node.store.check.StoredValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The data type of Bloom filters. */
@NullMarked
public final class BloomType implements ModuleDataType {
  private static final int PIECE_BYTES = 16 * BloomFilter.PAGE_BYTES;

  @Override
  public ModuleType module() {
    return ModuleType.BLOOM;
  }

  @Override
  public void bind(Binder binder) {
    BloomCommands.bind(binder);
    BloomChunks.bind(binder);
  }

  @Override
  public boolean dump(long entry, DumpOutput to) {
    BloomFilter filter = new BloomFilter(to.keyspace(), entry);
    BloomLayout layout = filter.layout();
    if (!to.limit().test((int) layout.bytes())) {
      return false;
    }
    ModuleOutput out = new ModuleOutput(to.writer(), ModuleType.BLOOM, BloomLayout.ENCODING);
    byte[] piece = new byte[(int) Math.min(PIECE_BYTES, layout.bytes())];
    return layout.write(
        out,
        layer -> {
          for (int at = 0; at < layout.bytes(layer); at += piece.length) {
            int count = (int) Math.min(piece.length, layout.bytes(layer) - at);
            if (!to.fits(count)) {
              return false;
            }
            filter.read(layer, at, piece, 0, count);
            out.append(piece, 0, count);
          }
          return true;
        });
  }

  @Override
  public Runnable restore(Execution x, ModuleInput in) {
    List<byte[]> bits = new ArrayList<>();
    BloomLayout layout = BloomLayout.read(in, bits);
    if (!layout.isValid()) {
      throw new RdbException("a Bloom filter is damaged, or beyond the limits");
    }
    return () -> {
      BloomFilter filter = BloomFilter.create(x, layout);
      for (int layer = 0; layer < bits.size(); layer++) {
        filter.write(layer, 0, bits.get(layer), 0, bits.get(layer).length);
      }
    };
  }

  @Override
  public void check(StoredValue value) {
    BloomFilter.check(value);
  }
}
