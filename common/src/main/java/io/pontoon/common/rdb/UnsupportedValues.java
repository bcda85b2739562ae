package io.pontoon.common.rdb;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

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

  /**
   * Names a type that was added after Redis 8.8 or Valkey 9.1, and that Pontoon does not read;
   * returns null for any other type. Values of such types are not skipped in a dump, because no
   * real sample has confirmed their layouts.
   */
  static @Nullable String newerType(int type, int version) {
    boolean isValkey = RdbVersion.isValkey(version);
    int last = isValkey ? ValueForm.VALKEY_HASH_EXPIRING : ValueForm.ARRAY;
    if (RdbVersion.isKnown(version) || type <= last || HashTemplates.isHash(type, version)) {
      return null;
    }
    String unknown = "a value of type " + type + " in format version " + version;
    if (isValkey) {
      return switch (type) {
        case 23 -> "a path hash";
        case 24 -> "a set with expiring members";
        default -> unknown;
      };
    }
    return switch (type) {
      case 33 -> version == RdbVersion.REDIS_8_10 ? "a rate limiter (GCRA)" : "a Roaring bitmap";
      case 34, 35 -> "a set with expiring members";
      case 36 -> "a rate limiter (GCRA)";
      default -> unknown;
    };
  }

  /** Skips the metadata that modules attach to a key since Redis 8.6. */
  static void skipKeyMetadata(RdbInput in) {
    for (long classes = in.readLength(); classes > 0; classes--) {
      in.skip(4); // the metadata class's name, version and flags
      skipModuleFields(in);
    }
  }

  private static void skipModuleFields(RdbInput in) {
    new ModuleInput(in, 0).skipRest();
  }

  /**
   * Skips an array of Redis 8.8: its insert cursor, then an index, a tag and a value for each
   * element.
   */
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
