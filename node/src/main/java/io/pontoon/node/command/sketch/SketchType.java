package io.pontoon.node.command.sketch;

import io.pontoon.common.rdb.CuckooHeader;
import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleOutput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.collection.Rejection;
import io.pontoon.node.command.type.DumpOutput;
import io.pontoon.node.command.type.ModuleDataType;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.check.StoredValue;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The data type of one kind of sketch. */
@NullMarked
public final class SketchType implements ModuleDataType {
  public static final List<SketchType> ALL =
      Stream.of(SketchKind.values()).map(SketchType::new).toList();

  private final SketchKind kind;

  private SketchType(SketchKind kind) {
    this.kind = kind;
  }

  public static SketchType of(Keyspace keyspace, long entry) {
    return ALL.get(SketchKind.of(keyspace, entry).code);
  }

  /** The header of a stored cuckoo filter; null for another kind of sketch. */
  public static @Nullable CuckooHeader cuckooHeader(Keyspace keyspace, long entry) {
    return SketchKind.of(keyspace, entry) == SketchKind.CUCKOO
        ? CuckooFilter.header(new SketchValue(keyspace, entry))
        : null;
  }

  @Override
  public ModuleType module() {
    return kind.module;
  }

  @Override
  public void bind(Binder binder) {
    switch (kind) {
      case CUCKOO -> CuckooCommands.bind(binder);
      case COUNT_MIN -> CountMinCommands.bind(binder);
      case TOP_K -> TopKCommands.bind(binder);
      case T_DIGEST -> TDigestCommands.bind(binder);
    }
  }

  @Override
  public boolean dump(long entry, DumpOutput to) {
    SketchValue value = new SketchValue(to.keyspace(), entry);
    ModuleOutput out =
        new ModuleOutput(
            to.writer(), kind.module, kind == SketchKind.CUCKOO ? CuckooHeader.ENCODING : 0);
    boolean isWhole =
        switch (kind) {
          case CUCKOO -> new CuckooFilter(value).dump(out, to);
          case COUNT_MIN -> new CountMin(value).dump(out, to);
          case TOP_K -> new TopK(value).dump(out, to);
          case T_DIGEST -> new StoredDigest(value).load().dump(out, to);
        };
    out.end();
    return isWhole;
  }

  @Override
  public Runnable restore(Execution x, ModuleInput in) {
    try {
      return switch (kind) {
        case CUCKOO -> CuckooFilter.restore(x, in);
        case COUNT_MIN -> CountMin.restore(x, in);
        case TOP_K -> TopK.restore(x, in);
        case T_DIGEST -> {
          TDigest digest = TDigest.read(in, x.keyspace.effort());
          yield () -> StoredDigest.create(x, digest);
        }
      };
    } catch (Rejection refusal) {
      throw new TooLargeException(Objects.requireNonNull(refusal.getMessage()));
    }
  }

  @Override
  public void check(StoredValue value) {
    SketchCheck sketch = new SketchCheck(value);
    sketch.finish(
        switch (kind) {
          case CUCKOO -> CuckooFilter.check(sketch);
          case COUNT_MIN -> CountMin.check(sketch);
          case TOP_K -> TopK.check(sketch);
          case T_DIGEST -> StoredDigest.check(sketch);
        });
  }
}
