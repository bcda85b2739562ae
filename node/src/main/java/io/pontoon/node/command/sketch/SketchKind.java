package io.pontoon.node.command.sketch;

import io.pontoon.common.rdb.ModuleType;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.collection.Rejection;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.Pages;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.NativeMemory;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The four kinds of sketches. They share one {@link ValueType}, because its codes are scarce. */
@NullMarked
enum SketchKind {
  CUCKOO(0, ModuleType.CUCKOO, "ERR not found"),
  COUNT_MIN(1, ModuleType.COUNT_MIN, "CMS: key does not exist"),
  TOP_K(2, ModuleType.TOP_K, "TopK: key does not exist"),
  T_DIGEST(3, ModuleType.T_DIGEST, "ERR T-Digest: key does not exist");

  private static final SketchKind[] BY_CODE = values();

  /** The byte that identifies this kind in a stored value, where it follows the page header. */
  final int code;

  final ModuleType module;
  private final String missing;

  SketchKind(int code, ModuleType module, String missing) {
    this.code = code;
    this.module = module;
    this.missing = missing;
  }

  /** The kind of an entry of type {@link ValueType#SKETCH}. */
  static SketchKind of(Keyspace keyspace, long entry) {
    Objects.checkIndex(Pages.HEAD, keyspace.valueLength(entry));
    return BY_CODE[NativeMemory.getByte(keyspace.valueAddress(entry) + Pages.HEAD)];
  }

  /** The sketch of the key in argument {@code i}; null if it is missing or has another type. */
  @Nullable SketchValue findLeniently(Execution x, int i) {
    long entry = x.use(i);
    return isOf(x.keyspace, entry) ? new SketchValue(x.keyspace, entry) : null;
  }

  /** The sketch of the key in argument {@code i}; null if the key is missing. */
  @Nullable SketchValue find(Execution x, int i) {
    long entry = x.use(i);
    if (entry == Keyspace.ABSENT) {
      return null;
    }
    Rejection.unless(isOf(x.keyspace, entry), Errors.WRONG_TYPE);
    return new SketchValue(x.keyspace, entry);
  }

  /** The sketch of the key in argument {@code i}, which must exist. */
  SketchValue open(Execution x, int i) {
    return Checks.present(find(x, i), missing);
  }

  /**
   * Like {@link #open}, but also finds a key that has expired. Use it for a key that a transaction
   * has locked, because the key may have expired after it was locked.
   */
  SketchValue openHeld(Execution x, int i) {
    long entry =
        x.keyspace.find(x.args.array(), x.args.offset(i), x.args.length(i), Long.MIN_VALUE);
    Rejection.unless(isOf(x.keyspace, entry), missing);
    return new SketchValue(x.keyspace, entry);
  }

  private boolean isOf(Keyspace keyspace, long entry) {
    return entry != Keyspace.ABSENT
        && keyspace.type(entry) == ValueType.SKETCH
        && of(keyspace, entry) == this;
  }
}
