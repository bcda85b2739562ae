package io.pontoon.common.search.reducer;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.search.row.Row;
import io.pontoon.common.search.row.Value;
import io.pontoon.common.search.row.ValueCodec;
import io.pontoon.common.search.row.Values;
import java.util.Comparator;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/** RANDOM_SAMPLE: the values of the rows whose ranks have the smallest hashes. */
@NullMarked
final class Sample implements Accumulator {
  private record Drawn(long hash, Value value) {}

  private static final Comparator<Drawn> ORDER =
      Comparator.comparingLong(Drawn::hash).thenComparing(Drawn::value, Values.ORDER);

  private static final int ENTRY_BYTES = 88;

  private final int column;
  private final int size;
  private final TreeSet<Drawn> drawn = new TreeSet<>(ORDER);
  private long bytes = 128;

  Sample(int column, int size) {
    this.column = column;
    this.size = size;
  }

  @Override
  public void add(Row row) {
    Value value = row.get(column);
    if (value != null) {
      keep(new Drawn(Hashes.of(row.rank()), value));
    }
  }

  @Override
  public boolean drain(ByteWriter out) {
    Drawn first = drawn.pollFirst();
    ValueCodec.write(first == null ? null : first.value(), out);
    out.putLong(first == null ? 0 : first.hash());
    return !drawn.isEmpty();
  }

  @Override
  public void merge(ByteReader in) {
    Value value = ValueCodec.read(in);
    long hash = in.nextLong();
    if (value != null) {
      keep(new Drawn(hash, value));
    }
  }

  @Override
  public Value result() {
    return new Value.Array(drawn.stream().map(Drawn::value).toList());
  }

  @Override
  public long bytes() {
    return bytes;
  }

  private void keep(Drawn candidate) {
    if (drawn.add(candidate)) {
      bytes += ENTRY_BYTES + Values.bytes(candidate.value());
    }
    if (drawn.size() > size) {
      bytes -= ENTRY_BYTES + Values.bytes(drawn.removeLast().value());
    }
  }
}
