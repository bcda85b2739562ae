package io.pontoon.node.command.key;

import io.pontoon.common.rdb.ModuleType;
import io.pontoon.node.command.array.ArrayType;
import io.pontoon.node.command.bloom.BloomType;
import io.pontoon.node.command.hash.HashType;
import io.pontoon.node.command.json.JsonType;
import io.pontoon.node.command.list.ListType;
import io.pontoon.node.command.series.SeriesType;
import io.pontoon.node.command.set.SetType;
import io.pontoon.node.command.sketch.SketchType;
import io.pontoon.node.command.stream.StreamType;
import io.pontoon.node.command.string.StringType;
import io.pontoon.node.command.suggestion.SuggestionsType;
import io.pontoon.node.command.type.DataType;
import io.pontoon.node.command.type.ModuleDataType;
import io.pontoon.node.command.vector.VectorSetType;
import io.pontoon.node.command.zset.SortedSetType;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.index.ValueType;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The {@link DataType} of each {@link ValueType} that a key can hold. */
@NullMarked
public final class DataTypes {
  private static final Map<ValueType, DataType> ALL = new EnumMap<>(ValueType.class);

  static {
    for (ValueType type : ValueType.values()) {
      if (type.isKey() && type != ValueType.SKETCH) {
        ALL.put(type, create(type));
      }
    }
  }

  private DataTypes() {}

  private static DataType create(ValueType type) {
    return switch (type) {
      case STRING -> new StringType();
      case HASH -> new HashType();
      case LIST -> new ListType();
      case ARRAY -> new ArrayType();
      case SET -> new SetType();
      case SORTED_SET -> new SortedSetType();
      case VECTOR_SET -> new VectorSetType();
      case STREAM -> new StreamType();
      case TIME_SERIES -> new SeriesType();
      case JSON -> new JsonType();
      case SKETCH -> throw new IllegalArgumentException("each kind of sketch has its own type");
      case BLOOM -> new BloomType();
      case SUGGESTIONS -> new SuggestionsType();
      case PAGE, LAZY_FREE -> throw new IllegalArgumentException("no key holds a " + type);
    };
  }

  /** The type of the value of a key's entry. */
  public static DataType of(Keyspace keyspace, long entry) {
    ValueType type = keyspace.type(entry);
    return type == ValueType.SKETCH
        ? SketchType.of(keyspace, entry)
        : Objects.requireNonNull(ALL.get(type));
  }

  public static ModuleDataType of(ModuleType module) {
    return modules().stream().filter(type -> type.module() == module).findFirst().orElseThrow();
  }

  public static List<DataType> all() {
    return Stream.<DataType>concat(ALL.values().stream(), SketchType.ALL.stream()).toList();
  }

  public static List<ModuleDataType> modules() {
    return all().stream()
        .filter(ModuleDataType.class::isInstance)
        .map(ModuleDataType.class::cast)
        .toList();
  }
}
