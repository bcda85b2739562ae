package io.pontoon.node.command.vector;

import io.pontoon.node.command.Execution;
import io.pontoon.node.command.collection.Rejection;
import io.pontoon.node.command.collection.StepBudget;
import org.jspecify.annotations.NullMarked;

/**
 * The properties of a vector set that its first element determines.
 *
 * @param dimension the dimension of the stored vectors
 * @param inputDimension the dimension before REDUCE; 0 without REDUCE
 * @param m the number of links of a node in the graph
 */
@NullMarked
public record SetFormat(Quantization quantization, int dimension, int inputDimension, int m) {
  static final int DIMENSION_MAX = 1 << 16;
  static final int DEFAULT_M = 16;
  static final int M_MAX = 4096;

  /**
   * The maximum size of a projection matrix, which bounds the time of a projection and the size of
   * a dump.
   */
  static final int MATRIX_CELLS_MAX = 1 << 24;

  static final String MATRIX_TOO_LARGE =
      "ERR the product of the dimensions before and after REDUCE exceeds "
          + MATRIX_CELLS_MAX
          + "; reduce the vectors in the client";

  boolean isValid() {
    return dimension > 0
        && dimension <= DIMENSION_MAX
        && inputDimension >= 0
        && matrixCells() <= MATRIX_CELLS_MAX
        && m > 0
        && m <= M_MAX;
  }

  /** The bytes of a vector's quantized components. */
  public int vectorBytes() {
    return quantization.bytes(dimension);
  }

  int storedBytes() {
    return vectorBytes() + Quantization.TAIL;
  }

  long matrixCells() {
    return (long) dimension * inputDimension;
  }

  /**
   * Computes a row of the projection matrix. Redis uses the first rows of a Hadamard matrix, so it
   * need not be stored.
   */
  void matrixRow(int row, float[] into) {
    int scale = Float.floatToIntBits((float) (1 / Math.sqrt(inputDimension)));
    for (int column = 0; column < inputDimension; column++) {
      into[column] = Float.intBitsToFloat(scale | (Integer.bitCount(row & column) << 31));
    }
  }

  float[] project(Execution x, float[] input) {
    if (input.length != inputDimension) {
      throw new Rejection(
          "ERR Input dimension mismatch for projection - got "
              + input.length
              + " but projection expects "
              + inputDimension);
    }
    new StepBudget(x).accept(matrixCells() / 2);
    float[] output = new float[dimension];
    float[] weights = new float[inputDimension];
    for (int row = 0; row < dimension; row++) {
      matrixRow(row, weights);
      float sum = 0;
      for (int column = 0; column < weights.length; column++) {
        sum += weights[column] * input[column];
      }
      output[row] = sum;
    }
    return output;
  }

  Rejection mismatch(int given) {
    return new Rejection(
        "ERR Vector dimension mismatch - got " + given + " but set has " + dimension);
  }
}
