package io.pontoon.common.rdb;

import org.jspecify.annotations.NullMarked;

/** Skips data that Pontoon has no type for, and names it: module values and arrays. */
@NullMarked
final class UnsupportedValues {
  private UnsupportedValues() {}

  /** Skips a module's value or auxiliary data; returns what kind of value it was. */
  static String skipModule(RdbInput in, long id) {
    String name = ModuleType.nameIn(id);
    skipModuleFields(in);
    return switch (name) {
      case "vectorset" -> "a vector set";
      case "ReJSON-RL" -> "a JSON document (module type ReJSON-RL)";
      default -> "a value of module " + name;
    };
  }

  /** Skips the metadata that modules attach to a key since Redis 8.6. */
  static void skipKeyMetadata(RdbInput in) {
    for (long classes = in.readLength(); classes > 0; classes--) {
      in.skip(4); // the name, version and flags of the class
      skipModuleFields(in);
    }
  }

  private static void skipModuleFields(RdbInput in) {
    new ModuleInput(in, 0).skipRest();
  }

  /** Skips an array of Redis 8.8: its insert cursor, then an index, a tag and a value for each. */
  static String skipArray(RdbInput in) {
    long count = in.readLength();
    if (in.readLength() != 0) {
      in.readNumber();
    }
    for (; count > 0; count--) {
      in.readNumber();
      switch (Math.clamp(in.readLength(), 0, Integer.MAX_VALUE)) {
        case 0, 3 -> in.skipString();
        case 1, 2 -> in.skip(8); // an integer or a double
        default -> throw new RdbException("an array is damaged");
      }
    }
    return "an array";
  }
}
