package io.pontoon.node.command.vector;

import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleOutput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.rdb.RdbException;
import io.pontoon.common.rdb.ValueWriter;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * The header of a vector set in Redis's dump format. It also reads and writes the elements that
 * follow it. Each element ends with numbers: its id, its level, its links, and the tail of its
 * stored vector.
 */
@NullMarked
public record VectorSetDump(SetFormat format, long size, boolean hasAttributes) {
  private static final int HAS_MATRIX = 1;
  private static final int HAS_ATTRIBUTES = 2;

  /**
   * How many numbers end a dumped element that is only on graph level 0, not counting its links.
   */
  private static final int NUMBERS = 5;

  private static final int FIELD_BYTES = 10;

  public static VectorSetDump read(ModuleInput in) {
    long dimension = in.readUnsigned();
    long size = in.readUnsigned();
    int options = (int) in.readUnsigned();
    long flags = in.readUnsigned();
    boolean hasMatrix = (flags & HAS_MATRIX) != 0;
    long input = hasMatrix ? in.readUnsigned() : dimension;
    Quantization quantization = Quantization.ofCode(options & 0xff);
    int m = Math.min((options >>> Byte.SIZE) & 0xffff, SetFormat.M_MAX);
    require(
        size > 0
            && dimension > 0
            && dimension <= input
            && input <= SetFormat.DIMENSION_MAX
            && quantization.code == (options & 0xff));
    SetFormat format =
        new SetFormat(
            quantization,
            (int) dimension,
            hasMatrix ? (int) input : 0,
            m == 0 ? SetFormat.DEFAULT_M : m);
    if (hasMatrix) {
      checkMatrix(format, in.readString());
    }
    return new VectorSetDump(format, size, (flags & HAS_ATTRIBUTES) != 0);
  }

  private static void checkMatrix(SetFormat format, byte[] matrix) {
    require(matrix.length == format.matrixCells() * Float.BYTES);
    for (int row = 0; row < format.dimension(); row++) {
      byte[] expected = matrixRow(format, row);
      int at = row * expected.length;
      require(Arrays.equals(matrix, at, at + expected.length, expected, 0, expected.length));
    }
  }

  private static byte[] matrixRow(SetFormat format, int row) {
    float[] weights = new float[format.inputDimension()];
    format.matrixRow(row, weights);
    byte[] bytes = new byte[weights.length * Float.BYTES];
    ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().put(weights);
    return bytes;
  }

  /**
   * Reads one dumped element, and skips its graph links. The dumped range of the vector's
   * components is used only for Q8, because Redis leaves it undefined for other quantizations.
   */
  public VectorElement readElement(ModuleInput in) {
    byte[] name = in.readString();
    byte[] attributes = hasAttributes ? in.readString() : new byte[0];
    byte[] components = in.readString();
    long numbers = in.readUnsigned();
    require(components.length == format.vectorBytes() && numbers >= NUMBERS);
    long tail = 0;
    for (; numbers > 0; numbers--) {
      tail = in.readUnsigned();
    }
    float range =
        format.quantization() == Quantization.Q8
            ? Float.intBitsToFloat((int) (tail >>> Integer.SIZE))
            : 0;
    return new VectorElement(
        name,
        VectorElement.stored(components, Float.intBitsToFloat((int) tail), range),
        attributes);
  }

  private static void require(boolean holds) {
    if (!holds) {
      throw new RdbException("a vector set is damaged");
    }
  }

  /**
   * Writes the header of the dump. The caller must then write the elements, and end the returned
   * output.
   */
  public ModuleOutput write(ValueWriter writer) {
    ModuleOutput out = new ModuleOutput(writer, ModuleType.VECTOR_SET, 0);
    out.writeUnsigned(format.dimension());
    out.writeUnsigned(size);
    out.writeUnsigned(format.quantization().code | ((long) format.m() << Byte.SIZE));
    out.writeUnsigned(
        (format.inputDimension() > 0 ? HAS_MATRIX : 0) | (hasAttributes ? HAS_ATTRIBUTES : 0));
    if (format.inputDimension() > 0) {
      out.writeUnsigned(format.inputDimension());
      out.beginString(format.matrixCells() * Float.BYTES);
      for (int row = 0; row < format.dimension(); row++) {
        out.append(matrixRow(format, row), 0, format.inputDimension() * Float.BYTES);
      }
    }
    return out;
  }

  /** The maximum overhead of a dumped element, in bytes. */
  static int overhead(int links) {
    return (4 + NUMBERS + links) * FIELD_BYTES;
  }

  /**
   * Writes one element. {@code links} are the numbers of other elements, each of which must link
   * back.
   */
  public void writeElement(ModuleOutput out, int number, VectorElement element, int[] links) {
    writeString(out, element.name(), element.name().length);
    if (hasAttributes) {
      writeString(out, element.attributes(), element.attributes().length);
    }
    writeString(out, element.stored(), format.vectorBytes());
    out.writeUnsigned((long) NUMBERS + links.length);
    out.writeUnsigned(number + 1L);
    out.writeUnsigned(0); // level 0, first format: Redis computes the link distances itself
    out.writeUnsigned(links.length);
    out.writeUnsigned(Math.max(2L * format.m(), links.length));
    for (int link : links) {
      out.writeUnsigned(link + 1L);
    }
    out.writeUnsigned(
        ByteBuffer.wrap(element.stored())
            .order(ByteOrder.LITTLE_ENDIAN)
            .getLong(format.vectorBytes()));
  }

  private static void writeString(ModuleOutput out, byte[] bytes, int length) {
    out.beginString(length);
    out.append(bytes, 0, length);
  }
}
