package io.pontoon.node.store.index;

/**
 * What an entry is. The code stands in cells, in snapshots and with keys that change their group.
 */
public enum ValueType {
  STRING(0),
  HASH(1),
  LIST(2),
  SET(3),
  SORTED_SET(4),
  STREAM(5),
  JSON(6),
  BLOOM(7),
  SUGGESTIONS(8),
  TIME_SERIES(9),
  ARRAY(10),
  VECTOR_SET(11),

  /** A cuckoo filter, a count-min or top-k sketch, or a t-digest; the value says which. */
  SKETCH(12),
  /** A part of a large value, which its key's entry names. No key finds it. */
  PAGE(14),

  /** Says that the pages of a value are to be freed, since its key is gone. No key finds it. */
  LAZY_FREE(15);

  private static final ValueType[] BY_CODE = new ValueType[16];

  static {
    for (ValueType type : values()) {
      BY_CODE[type.code] = type;
    }
  }

  public final int code;

  ValueType(int code) {
    this.code = code;
  }

  /**
   * @throws IllegalArgumentException when there is no such type
   */
  public static ValueType of(int code) {
    ValueType type = code < 0 || code >= BY_CODE.length ? null : BY_CODE[code];
    if (type == null) {
      throw new IllegalArgumentException("a value of type " + code);
    }
    return type;
  }

  public int code() {
    return code;
  }

  /** Whether entries of this type are found by their key. */
  public boolean isKey() {
    return code < PAGE.code;
  }
}
