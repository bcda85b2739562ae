package io.pontoon.common.search.aggregate;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.search.row.MemoryAccount;
import io.pontoon.common.search.row.Row;
import java.util.Comparator;
import java.util.PriorityQueue;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Merges the groups' sorted runs, which stay encoded until their rows are needed. */
@NullMarked
final class RunMerge implements RowSource {
  private record Head(Row row, long bytes, ByteReader rest) {}

  private final PriorityQueue<Head> heads;
  private final MemoryAccount memory;

  RunMerge(RowOrder order, MemoryAccount memory) {
    this.heads = new PriorityQueue<>(Comparator.comparing(Head::row, order));
    this.memory = memory;
  }

  void add(ByteReader run) {
    if (run.hasMore()) {
      Row row = Row.read(run);
      Head head = new Head(row, row.bytes(), run);
      memory.add(head.bytes());
      heads.add(head);
    }
  }

  @Override
  public @Nullable Row poll() {
    Head head = heads.poll();
    if (head == null) {
      return null;
    }
    memory.add(-head.bytes());
    add(head.rest());
    return head.row();
  }
}
