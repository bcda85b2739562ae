package io.pontoon.node.command.bloom;

import static io.pontoon.node.store.Keyspace.ABSENT;

import io.pontoon.common.rdb.BloomLayout;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Execution;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * BF.SCANDUMP and BF.LOADCHUNK, which copy a filter in chunks. The header has iterator 1. The other
 * chunks are bytes of one layer, and their iterator is 1 plus the offset of their end within the
 * entire filter.
 */
@NullMarked
final class BloomChunks {
  private static final int CHUNK_BYTES = 4 << 20;
  private static final String BAD_DATA = "ERR received bad data";

  /** A byte position in a layer, and the number of the layer's bytes from there to its end. */
  private record Position(int layer, int start, int remaining) {}

  private BloomChunks() {}

  static void bind(Binder binder) {
    binder.bind("bf.scandump", BloomChunks::scanDump);
    binder.bind("bf.loadchunk", BloomChunks::loadChunk);
  }

  /** Returns null if the offset is outside the filter. */
  private static @Nullable Position locate(BloomLayout layout, long offset) {
    long start = offset;
    for (int layer = 0; start >= 0 && layer < layout.layers(); layer++) {
      if (start < layout.bytes(layer)) {
        return new Position(layer, (int) start, (int) (layout.bytes(layer) - start));
      }
      start -= layout.bytes(layer);
    }
    return null;
  }

  private static void scanDump(Execution x) {
    BloomFilter filter = BloomCommands.existing(x);
    if (filter == null
        || !x.parser.isInteger(1, Long.MIN_VALUE, "Second argument must be numeric")) {
      return;
    }
    long iterator = x.parser.number;
    byte[] header = filter.layout().header();
    Position position = locate(filter.layout(), iterator - 1);
    int count = position == null ? 0 : Math.min(CHUNK_BYTES, position.remaining());
    if (!x.result.fits(iterator == 0 ? header.length : count)) {
      return;
    }
    x.reply.array(2);
    if (position == null) {
      x.reply.integer(iterator == 0 ? 1 : 0);
      x.reply.bulk(header, 0, iterator == 0 ? header.length : 0);
    } else {
      x.reply.integer(iterator + count);
      int at = x.reply.bulkSpace(count);
      filter.read(position.layer(), position.start(), x.reply.array(), at, count);
    }
  }

  private static void loadChunk(Execution x) {
    if (!x.parser.isInteger(1, Long.MIN_VALUE, "ERR Second argument must be numeric")) {
      return;
    }
    long iterator = x.parser.number;
    if (iterator == 1 && x.find(0) == ABSENT) {
      loadHeader(x);
      return;
    }
    BloomFilter filter = BloomCommands.existing(x);
    if (filter == null) {
      return;
    }
    int count = x.args.length(2);
    Position position = locate(filter.layout(), iterator - 1 - count);
    if (iterator <= count) {
      x.reply.error(BAD_DATA);
    } else if (position == null) {
      x.reply.error("ERR invalid offset - no link found");
    } else if (count > position.remaining()) {
      x.reply.error("ERR invalid chunk - Too big for current filter");
    } else {
      filter.write(position.layer(), position.start(), x.args.array(), x.args.offset(2), count);
      x.changes.changed(0);
      x.reply.ok();
    }
  }

  private static void loadHeader(Execution x) {
    BloomLayout layout = new BloomLayout(x.args.bytes(2));
    if (!layout.isValid()) {
      x.reply.error(BAD_DATA);
    } else if (BloomOptions.fits(x, layout)) {
      BloomFilter.create(x, layout);
      x.changes.changed(0);
      x.reply.ok();
    }
  }
}
