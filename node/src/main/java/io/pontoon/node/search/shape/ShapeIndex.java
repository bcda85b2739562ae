package io.pontoon.node.search.shape;

import io.pontoon.node.store.memory.CellArena;
import io.pontoon.node.store.memory.NativeMemory;
import io.pontoon.node.store.table.Column;
import io.pontoon.node.store.table.TableMemory;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.locationtech.jts.geom.Envelope;
import org.locationtech.jts.geom.Geometry;
import org.locationtech.jts.io.ParseException;
import org.locationtech.jts.io.WKBReader;
import org.locationtech.jts.io.WKBWriter;

/** The shapes of one field. A cell has a bounding box, a length and the well-known binary. */
@NullMarked
public final class ShapeIndex {
  private static final int LENGTH = 4 * Double.BYTES;
  private static final int HEADER = LENGTH + Integer.BYTES;

  private final CellArena cells;
  private final Column shapes;
  private long bytes;

  public ShapeIndex(TableMemory memory) {
    cells = memory.cells();
    shapes = memory.cellColumn();
  }

  public void fit(int end) {
    shapes.fit(end);
  }

  public long bytes() {
    return bytes;
  }

  public void set(int document, @Nullable Geometry shape) {
    long before = cells.usedBytes();
    if (shapes.get(document) != 0) {
      cells.free(shapes.get(document));
    }
    shapes.set(document, shape == null || shape.isEmpty() ? 0 : store(shape));
    bytes += cells.usedBytes() - before;
  }

  /** Reads a document's bounding box; returns false if it has no shape. */
  public boolean readBox(int document, Envelope box) {
    long cell = shapes.get(document);
    if (cell != 0) {
      long at = cells.address(cell);
      box.init(side(at, 0), side(at, 1), side(at, 2), side(at, 3));
    }
    return cell != 0;
  }

  /** The shape of a document that has one. */
  public Geometry get(int document) {
    long at = cells.address(shapes.get(document));
    byte[] binary = new byte[NativeMemory.getInt(at + LENGTH)];
    NativeMemory.copyOut(at + HEADER, binary, 0, binary.length);
    try {
      return new WKBReader().read(binary);
    } catch (ParseException e) {
      throw new IllegalStateException("an indexed shape is damaged", e);
    }
  }

  private static double side(long at, int which) {
    return Double.longBitsToDouble(NativeMemory.getLong(at + (long) Double.BYTES * which));
  }

  private long store(Geometry shape) {
    byte[] binary = new WKBWriter().write(shape);
    long cell = cells.allocate((long) HEADER + binary.length);
    long at = cells.address(cell);
    Envelope box = shape.getEnvelopeInternal();
    double[] sides = {box.getMinX(), box.getMaxX(), box.getMinY(), box.getMaxY()};
    for (int i = 0; i < sides.length; i++) {
      NativeMemory.putLong(at + (long) Double.BYTES * i, Double.doubleToLongBits(sides[i]));
    }
    NativeMemory.putInt(at + LENGTH, binary.length);
    NativeMemory.copyIn(binary, 0, at + HEADER, binary.length);
    return cell;
  }
}
