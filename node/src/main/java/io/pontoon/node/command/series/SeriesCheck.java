package io.pontoon.node.command.series;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.series.Label;
import io.pontoon.common.series.Links;
import io.pontoon.common.series.Samples;
import io.pontoon.common.series.SeriesOptions;
import io.pontoon.node.store.Pages;
import io.pontoon.node.store.SeriesIndex;
import io.pontoon.node.store.check.StoredValue;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** Checks a {@link SeriesCell}, its {@link Blocks}, and the order and count of all samples. */
@NullMarked
final class SeriesCheck {
  private final StoredValue series;
  private final Samples samples = new Samples(0);
  private long latest = -1;
  private long count;
  private int blocks;

  SeriesCheck(StoredValue series) {
    this.series = series;
  }

  void run() {
    ByteBuffer cell = series.cell();
    byte[] bytes = StoredValue.bytes(cell);
    int bound = cell.getInt(Pages.BOUND);
    int linksAt = SeriesIndex.LABELS + cell.getInt(SeriesIndex.LABELS_LENGTH);
    int fieldsAt = linksAt + cell.getInt(SeriesIndex.LINKS_LENGTH);
    require(linksAt <= fieldsAt && fieldsAt <= bytes.length, "its head is malformed");
    int labels = Label.decode(Arrays.copyOfRange(bytes, SeriesIndex.LABELS, linksAt)).size();
    require(labels == cell.getInt(SeriesIndex.LABEL_COUNT), "its count of labels is wrong");
    Links.decode(Arrays.copyOfRange(bytes, linksAt, fieldsAt));

    cell.order(ByteOrder.BIG_ENDIAN).position(fieldsAt);
    SeriesOptions.read(cell);
    new SampleCodec().readState(cell);
    long expected = cell.getLong();
    long lastTime = cell.getLong();
    cell.position(cell.position() + 2 * Long.BYTES); // skip the last value and the import time
    int tailCount = cell.getInt();
    int firstFree = cell.getInt();
    if (series.isPaged()) {
      blocks();
      freePages(firstFree);
      require(series.claimedPages() == bound, "a page is neither used nor free");
    }
    require(blocks == cell.getInt(), "its count of blocks is wrong");
    decode(cell, Math.max(0, tailCount - 1));
    if (tailCount > 0) {
      add(lastTime);
    }
    require(count == expected, "its count of samples is wrong");
  }

  private ByteBuffer page(int number) {
    ByteBuffer page = series.page(number).order(ByteOrder.BIG_ENDIAN);
    require(page.hasRemaining(), "a page is empty");
    return page;
  }

  private void blocks() {
    for (ByteBuffer root = page(0); root.hasRemaining(); ) {
      long lastOfLeaf = root.getLong();
      for (ByteBuffer leaf = page(root.getInt()); leaf.hasRemaining(); blocks++) {
        long lastOfBlock = leaf.getLong();
        ByteBuffer block = page(leaf.getInt());
        decode(block, block.getShort());
        require(samples.size() > 0 && latest == lastOfBlock, "a block lies under the wrong time");
      }
      require(latest == lastOfLeaf, "a leaf lies under the wrong time");
    }
  }

  private void freePages(int first) {
    for (int number = first; number != 0; ) {
      ByteBuffer free = page(number);
      require(free.limit() == Integer.BYTES, "its list of free pages is wrong");
      number = free.getInt();
    }
  }

  private void decode(ByteBuffer in, int expected) {
    samples.clear();
    SampleCodec.read(new ByteReader(StoredValue.bytes(in), in.position(), in.limit()), samples);
    require(samples.size() == expected, "the count of a block is wrong");
    for (int i = 0; i < expected; i++) {
      add(samples.time(i));
    }
  }

  private void add(long time) {
    require(time > latest, "its samples are out of order");
    latest = time;
    count++;
  }
}
