package io.pontoon.node.command.vector;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.node.store.check.StoredValue;
import io.pontoon.node.store.check.TreeCheck;
import io.pontoon.node.store.encoding.OrderedBytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** Checks that the names of a {@link VectorSet} and its {@link ElementPages} match one to one. */
@NullMarked
final class VectorSetCheck {
  private final StoredValue set;
  private final ElementPages header;
  private final OrderedBytes record = new OrderedBytes();
  private int withAttributes;
  private long digest;

  VectorSetCheck(StoredValue set) {
    this.set = set;
    ElementPages parsed = ElementPages.parse(set.keyspace(), 0, 0, StoredValue.bytes(set.page(0)));
    if (parsed == null) {
      throw ElementPages.noHeader();
    }
    header = parsed;
  }

  void run() {
    long size = TreeCheck.records(set, this::element);
    require(size == header.size(), "its count of elements is wrong");
    require(withAttributes == header.withAttributes(), "its count of attributes is wrong");
    require(digest == header.digest(), "its vectors disagree with their checksum");
  }

  private void element(double score, byte[] bytes, int from, int length) {
    byte[] name = record.take(bytes, from, length).nextName();
    int number = Math.toIntExact(record.nextNumber());
    require(
        score == 0 && number >= 0 && number < header.size() && !record.hasNext(),
        "a name has an impossible number");
    ByteBuffer page = set.page(2 * number + 2).position(header.format().storedBytes());
    require(
        page.getInt() == name.length
            && page.slice(page.position(), name.length).equals(ByteBuffer.wrap(name)),
        "an element has another name than its index");
    withAttributes += page.remaining() > name.length ? 1 : 0;
    byte[] components = Arrays.copyOf(StoredValue.bytes(page), header.format().vectorBytes());
    digest += ElementPages.hash(number, components);
  }
}
