package io.pontoon.common.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Reads the template hashes of Redis 8.10 as plain hashes. A template is a list of field names. A
 * dump defines each once, and its hashes refer to it by ID; a DUMP payload has the names inline.
 */
@NullMarked
final class HashTemplates {
  private static final int INLINE_LISTPACK = 29;
  private static final int REFERENCE_LISTPACK = 30;
  private static final int INLINE_ARRAY = 31;
  private static final int REFERENCE_ARRAY = 32;

  private static final int NAMES_IN_LISTPACK = 0;
  private static final int NAMES_AS_STRINGS = 1;

  /** The heap limit for the templates' field names in one dump or payload. */
  private static final long BYTES_MAX = 128 << 20;

  private static final int OVERHEAD_PER_NAME = 24;
  private static final int OVERHEAD_PER_TEMPLATE = 104;

  /** Receives the fields of a hash. */
  @FunctionalInterface
  interface Fields {
    void field(byte[] name, byte[] value);
  }

  private final RdbInput in;
  private final Map<Long, List<byte[]>> byId = new TreeMap<>();
  private long bytes;

  HashTemplates(RdbInput in) {
    this.in = in;
  }

  static boolean isHash(int type, int version) {
    return RdbVersion.isRedisFrom(RdbVersion.REDIS_8_10, version)
        && type >= INLINE_LISTPACK
        && type <= REFERENCE_ARRAY;
  }

  /** Reads the definition of a template. */
  void define() {
    long id = in.readLength();
    bytes += OVERHEAD_PER_TEMPLATE;
    if (byId.put(id, readNames()) != null) {
      throw new RdbException("hash template " + id + " is defined twice");
    }
  }

  void readHash(int type, Fields to) {
    long defined = bytes;
    List<byte[]> names = type == INLINE_LISTPACK || type == INLINE_ARRAY ? readInline() : null;
    bytes = defined;
    if (type != INLINE_LISTPACK && type != REFERENCE_LISTPACK) {
      for (byte[] name : names == null ? find(in.readLength()) : names) {
        to.field(name, in.readString());
      }
      return;
    }
    // The listpack begins with the template's ID, even if the field names are inline.
    PackedElements values = PackedElements.listpack(in);
    String id = new String(values.more(), ISO_8859_1);
    if (!id.matches("[0-9]{1,18}")) {
      throw damaged();
    }
    for (byte[] name : names == null ? find(Long.parseLong(id)) : names) {
      to.field(name, values.more());
    }
    if (values.next() != null) {
      throw damaged();
    }
  }

  private List<byte[]> find(long id) {
    List<byte[]> names = byId.get(id);
    if (names == null) {
      throw new RdbException("hash template " + id + " is not defined");
    }
    return names;
  }

  private List<byte[]> readInline() {
    long format = in.readLength();
    if (format == NAMES_AS_STRINGS) {
      return readNames();
    } else if (format != NAMES_IN_LISTPACK) {
      throw damaged();
    }
    List<byte[]> names = new ArrayList<>();
    PackedElements packed = PackedElements.listpack(in);
    for (byte[] name = packed.next(); name != null; name = packed.next()) {
      names.add(counted(name));
    }
    return nonEmpty(names);
  }

  private List<byte[]> readNames() {
    long tooLongBefore = in.tooLong();
    List<byte[]> names = new ArrayList<>();
    for (long left = in.readLength(); left > 0; left--) {
      names.add(counted(in.readString()));
    }
    if (in.tooLong() > tooLongBefore) {
      throw damaged();
    }
    return nonEmpty(names);
  }

  private byte[] counted(byte[] name) {
    bytes += OVERHEAD_PER_NAME + name.length;
    if (bytes > BYTES_MAX) {
      throw new RdbException(
          "its hash templates take more than 128 MiB; import from the server with --scan");
    }
    return name;
  }

  private static List<byte[]> nonEmpty(List<byte[]> names) {
    if (names.isEmpty()) {
      throw damaged();
    }
    return List.copyOf(names);
  }

  private static RdbException damaged() {
    return new RdbException("a hash template is damaged");
  }
}
