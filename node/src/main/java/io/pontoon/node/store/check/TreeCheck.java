package io.pontoon.node.store.check;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.node.store.OrderedRecords;
import io.pontoon.node.store.ScoreTree;
import io.pontoon.node.store.encoding.PackedBuffer;
import io.pontoon.node.store.encoding.Scores;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** Checks the order and the counts of scored members, in a cell or in a {@link ScoreTree}. */
@NullMarked
public final class TreeCheck {
  /**
   * Receives the members in their order. It may also claim the value's pages that do not belong to
   * the tree.
   */
  public interface Visitor {
    void visit(double score, byte[] bytes, int from, int length);
  }

  private final StoredValue value;
  private final Visitor visitor;
  private int pages;

  // These fields describe the previous item, which is a member or a bound from an inner tree page.
  // The next member must be greater than a previous member, but may equal a previous bound.
  private boolean mayEqual = true;
  private double score = Double.NEGATIVE_INFINITY;
  private byte[] bytes = {};
  private int from;
  private int to;

  private TreeCheck(StoredValue value, Visitor visitor) {
    this.value = value;
    this.visitor = visitor;
  }

  /** Checks the members or the tree from the buffer's position on, and returns their number. */
  static long run(StoredValue value, ByteBuffer in, Visitor visitor) {
    TreeCheck check = new TreeCheck(value, visitor);
    if (!value.isPaged()) {
      return check.members(in);
    }
    int head = in.position();
    int height = in.get(head + ScoreTree.HEIGHT);
    require(height > 0 && height <= ScoreTree.HEIGHT_MAX, "its tree has an impossible height");
    long count = check.node(in.position(head + ScoreTree.ROOT), height);
    require(check.pages == in.getInt(head + ScoreTree.PAGES), "its count of pages is wrong");
    return count;
  }

  /** Checks a value of {@link OrderedRecords}, apart from its even pages. Returns its size. */
  public static long records(StoredValue value, Visitor visitor) {
    ByteBuffer cell = value.cell();
    require(value.isPaged() || cell.get(0) == 0, "its encoding is unknown");
    double[] last = {0};
    long size =
        run(
            value,
            cell.position(OrderedRecords.HEAD),
            (number, bytes, from, length) -> {
              require(number >= 0 && number == Math.rint(number), "a record has no valid number");
              last[0] = number;
              visitor.visit(number, bytes, from, length);
            });
    require(size > 0 && size == cell.getLong(OrderedRecords.SIZE), "its count is wrong");
    require((long) last[0] == cell.getLong(OrderedRecords.LAST), "its last number is wrong");
    return size;
  }

  private long node(ByteBuffer node, int height) {
    long count = 0;
    while (node.hasRemaining()) {
      int number = node.getInt();
      long expected = node.getLong();
      double bound = Scores.read(node);
      int length = PackedBuffer.skipString(node);
      if (count > 0) {
        advance(bound, node, length, true);
      }
      ByteBuffer child = value.page(Math.multiplyExact(2, number) + 1);
      pages++;
      long below = height == 1 ? members(child) : node(child, height - 1);
      require(below > 0 && below == expected, "a count in its tree is wrong");
      count += below;
    }
    return count;
  }

  private long members(ByteBuffer in) {
    long count = 0;
    for (; in.hasRemaining(); count++) {
      advance(Scores.read(in), in, PackedBuffer.skipString(in), false);
      visitor.visit(score, bytes, from, to - from);
    }
    return count;
  }

  /**
   * Checks that the member or tree bound that was just read sorts after the previous one. It is the
   * {@code length} bytes before the buffer's position.
   */
  private void advance(double nextScore, ByteBuffer in, int length, boolean isBound) {
    byte[] next = StoredValue.bytes(in);
    int end = in.position();
    boolean ascends =
        nextScore == score
            ? Arrays.compareUnsigned(bytes, from, to, next, end - length, end) < (mayEqual ? 1 : 0)
            : nextScore > score;
    require(ascends, "its members are out of order");
    mayEqual = isBound;
    score = nextScore;
    bytes = next;
    from = end - length;
    to = end;
  }
}
