package io.pontoon.router.script;

import io.pontoon.common.command.CatalogKey;
import io.pontoon.common.rdb.FunctionPayload;
import io.pontoon.common.script.Script;
import io.pontoon.common.script.ScriptException;
import io.pontoon.common.script.ScriptFunction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The value of the {@link CatalogKey}, with its libraries compiled. Immutable. */
final class Libraries {
  static final Libraries NONE = new Libraries(0, 0, List.of());

  /** Of all sources together: every router loop compiles them. */
  static final int BYTES_MAX = 8 << 20;

  private final long flushes;
  private final long version;
  private final SortedMap<String, Script> byName = new TreeMap<>();
  private final SortedMap<String, Script> byFunction = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  /**
   * @throws ScriptException when names clash, or the libraries are too large
   */
  private Libraries(long flushes, long version, Collection<Script> libraries) {
    this.flushes = flushes;
    this.version = version;
    long bytes = 0;
    for (Script library : libraries) {
      if (byName.put(library.libraryName(), library) != null) {
        throw new ScriptException("Library " + library.libraryName() + " already exists");
      }
      for (ScriptFunction function : library.functions()) {
        if (byFunction.put(function.name(), library) != null) {
          throw new ScriptException("Function " + function.name() + " already exists");
        }
      }
      bytes += library.source().length;
    }
    if (bytes > BYTES_MAX) {
      throw new ScriptException("the libraries are larger than 8 MiB together; delete some");
    }
  }

  /** Those of another value, empty for none. What is here already is not compiled again. */
  Libraries decode(byte[] value) {
    if (value.length == 0) {
      return NONE;
    }
    Map<String, Script> known = new HashMap<>();
    all().forEach(library -> known.put(library.sha1(), library));
    List<Script> libraries = new ArrayList<>();
    for (byte[] source :
        FunctionPayload.sources(
            value, CatalogKey.HEADER, value.length - CatalogKey.HEADER, BYTES_MAX)) {
      libraries.add(known.computeIfAbsent(Script.sha1(source), none -> Script.library(source)));
    }
    ByteBuffer header = ByteBuffer.wrap(value);
    return new Libraries(header.getLong(0), header.getLong(Long.BYTES), libraries);
  }

  byte[] encode() {
    byte[] records = FunctionPayload.records(sources());
    return ByteBuffer.allocate(CatalogKey.HEADER + records.length)
        .putLong(flushes)
        .putLong(version)
        .put(records)
        .array();
  }

  /** Whether a value that begins so, or is empty, is this one. */
  boolean hasHeader(byte[] header) {
    ByteBuffer from = ByteBuffer.wrap(Arrays.copyOf(header, CatalogKey.HEADER));
    return from.getLong(0) == flushes && from.getLong(Long.BYTES) == version;
  }

  boolean hasHeaderOf(Libraries other) {
    return flushes == other.flushes && version == other.version;
  }

  LeaseTerms terms() {
    return LeaseTerms.of(version);
  }

  Libraries with(LeaseTerms terms) {
    return new Libraries(flushes, terms.storeIn(version), all());
  }

  /** How often SCRIPT FLUSH was called. */
  long flushes() {
    return flushes;
  }

  Libraries scriptsFlushed() {
    return new Libraries(flushes + 1, version, all());
  }

  /** The next version: without the libraries whose names are {@code removed}, and with others. */
  Libraries next(Predicate<String> removed, List<Script> added) {
    List<Script> libraries = new ArrayList<>(all());
    libraries.removeIf(library -> removed.test(library.libraryName()));
    libraries.addAll(added);
    return new Libraries(flushes, version + 1, libraries);
  }

  boolean has(String library) {
    return byName.containsKey(library);
  }

  /** The library with this function; null when there is none. */
  Script of(String function) {
    return byFunction.get(function);
  }

  int functions() {
    return byFunction.size();
  }

  /** By name. */
  Collection<Script> all() {
    return byName.values();
  }

  List<byte[]> sources() {
    return all().stream().map(Script::source).toList();
  }
}
