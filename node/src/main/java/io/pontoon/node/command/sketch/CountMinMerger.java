package io.pontoon.node.command.sketch;

import io.pontoon.node.command.Execution;
import io.pontoon.node.command.collection.Rejection;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * Merges count-min sketches. Their order does not affect the result, so each group sends only the
 * sum of its source sketches.
 */
@NullMarked
final class CountMinMerger implements Merger {
  private static final int FIELDS = 3;

  private final Execution x;

  /**
   * The width of the first merged sketch; 0 until one has been opened. All other sketches must have
   * the same width and depth.
   */
  private long width;

  private long depth;
  private long total;
  private long[] sums = {};

  CountMinMerger(Execution x) {
    this.x = x;
  }

  @Override
  public Size inspect(SketchValue source, long weight) {
    CountMin sketch = new CountMin(source);
    long counters = (long) sketch.width * sketch.depth;
    return new Size(counters, counters * Long.BYTES, 0);
  }

  @Override
  public void begin(int key, long compression, long highest, boolean keepsOwn) {
    open(SketchKind.COUNT_MIN.open(x, key));
  }

  private CountMin open(SketchValue value) {
    CountMin sketch = new CountMin(value);
    fit(sketch.width, sketch.depth);
    return sketch;
  }

  private void fit(long itsWidth, long itsDepth) {
    Rejection.unless(
        width == 0 || (width == itsWidth && depth == itsDepth), CountMinCommands.UNEQUAL);
    double counters = (double) itsWidth * (double) itsDepth;
    Checks.size(counters * Long.BYTES, x.limits.transientMax(), "CMS: too large for a long merge");
    Checks.affordable(x, counters, 0);
    sums = width == 0 ? new long[(int) counters] : sums;
    width = itsWidth;
    depth = itsDepth;
  }

  @Override
  public void resume(ByteBuffer state) {
    add(state);
  }

  @Override
  public void add(SketchValue source, long weight) {
    CountMin sketch = open(source);
    total = Math.addExact(total, Math.multiplyExact(sketch.total(), weight));
    sketch.addTo(sums, weight);
  }

  @Override
  public void add(ByteBuffer state) {
    long itsWidth = state.getLong();
    long itsDepth = state.getLong();
    int counters = state.remaining() / Long.BYTES - 1;
    Checks.intact(itsWidth > 0 && itsWidth <= counters && itsDepth == counters / itsWidth);
    fit(itsWidth, itsDepth);
    total = Math.addExact(total, state.getLong());
    for (int i = 0; i < sums.length; i++) {
      sums[i] = Math.addExact(sums[i], state.getLong());
    }
  }

  @Override
  public byte[] export(SketchValue source, long weight, boolean isLast) {
    add(source, weight);
    return isLast ? state() : new byte[0];
  }

  @Override
  @SuppressWarnings("ByteBufferBackingArray") // The buffer is a whole array of its own.
  public byte[] state() {
    ByteBuffer out = Merger.allocate(FIELDS + sums.length);
    out.putLong(width).putLong(depth).putLong(total).asLongBuffer().put(sums);
    return out.array();
  }

  @Override
  public void store() {
    CountMin destination = open(SketchKind.COUNT_MIN.open(x, 0));
    destination.assign(sums, total);
    destination.value.save();
  }
}
