package io.pontoon.node.command.vector;

import io.pontoon.node.command.Execution;
import io.pontoon.node.command.collection.Rejection;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * VADD. In addition to Redis's syntax, it accepts the keyword {@code STORED} followed by an already
 * quantized vector. Imports need this, because quantizing a vector again would change it.
 */
@NullMarked
final class VectorAdd {
  private static final int M_MIN = 4;

  private final Execution x;
  private final VectorArguments in;
  private Quantization quantization = Quantization.Q8;
  private int m = SetFormat.DEFAULT_M;
  private int ef = VectorSet.DEFAULT_EF_CONSTRUCTION;
  private byte[] name = {};
  private byte @Nullable [] attributes;

  VectorAdd(Execution x) {
    this.x = x;
    in = new VectorArguments(x.args);
  }

  void run() {
    if (in.takeOption("STORED")) {
      addStored(in.bytes());
      return;
    }
    int reduced =
        in.takeOption("REDUCE")
            ? (int) in.integer(1, SetFormat.DIMENSION_MAX, VectorArguments.INVALID_VECTOR)
            : 0;
    float[] vector = in.vector();
    Rejection.unless(reduced <= vector.length, VectorArguments.INVALID_VECTOR);
    readRest();
    VectorSet set = VectorSet.open(x);
    SetFormat format =
        set != null
            ? set.elements.format()
            : new SetFormat(
                quantization,
                reduced > 0 ? reduced : vector.length,
                reduced > 0 ? vector.length : 0,
                m);
    check(format, vector.length, reduced);
    x.spend(vector.length);
    add(set, format, quantization.encode(reduced > 0 ? format.project(x, vector) : vector));
  }

  private void addStored(byte[] stored) {
    readRest();
    VectorSet set = VectorSet.open(x);
    if (set == null || stored.length != set.elements.format().storedBytes()) {
      throw new Rejection(VectorArguments.INVALID_VECTOR);
    }
    add(set, set.elements.format(), stored);
  }

  private void readRest() {
    Rejection.unlessArity(x, in.left() > 0);
    name = in.text();
    while (in.left() > 0) {
      if (in.takeOption("EF")) {
        ef = in.ef();
      } else if (in.takeOption("M")) {
        m = (int) in.integer(M_MIN, SetFormat.M_MAX, "ERR invalid M");
      } else if (in.takeOption("SETATTR")) {
        attributes = in.text();
      } else if (!in.takeFlag("CAS")) {
        quantization = takeQuantization();
      }
    }
  }

  private Quantization takeQuantization() {
    for (Quantization each : Quantization.values()) {
      if (in.takeFlag(each.name())) {
        return each;
      }
    }
    throw new Rejection("ERR invalid option after element");
  }

  private void check(SetFormat format, int given, int reduced) {
    Rejection.unless(
        format.quantization() == quantization,
        "ERR asked quantization mismatch with existing vector set");
    Rejection.unless(format.m() == m, "ERR asked M value mismatch with existing vector set");
    boolean projects = format.inputDimension() > 0;
    if (format.dimension() != (projects ? reduced : given)) {
      throw format.mismatch(given);
    }
    Rejection.unless(
        projects || reduced == 0, "ERR cannot add projection to existing set without projection");
    Rejection.unless(
        format.matrixCells() <= SetFormat.MATRIX_CELLS_MAX, SetFormat.MATRIX_TOO_LARGE);
  }

  private void add(@Nullable VectorSet set, SetFormat format, byte[] stored) {
    int number = set == null ? VectorSet.NONE : set.find(name);
    if (attributes == null) {
      attributes =
          set == null || number == VectorSet.NONE ? new byte[0] : set.elements.attributes(number);
    }
    VectorElement element = new VectorElement(name, stored, attributes);
    if (set == null) {
      VectorSet.create(x, format, ef, element);
    } else {
      set.put(x, number, element);
    }
    x.changes.changed(0);
    x.reply.bool(number == VectorSet.NONE);
  }
}
