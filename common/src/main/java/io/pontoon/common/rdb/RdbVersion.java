package io.pontoon.common.rdb;

import org.jspecify.annotations.NullMarked;

/**
 * The format versions in the header of a dump and the footer of a payload. Redis and Valkey share
 * the versions up to 11. In later versions, the two give different meanings to the same type
 * numbers.
 */
@NullMarked
final class RdbVersion {
  static final int REDIS_7_0 = 10;
  static final int REDIS_7_2 = 11;

  static final int REDIS_7_4 = 12;
  static final int REDIS_8_8 = 14;
  static final int REDIS_8_10 = 15;
  static final int VALKEY_9 = 80;

  private RdbVersion() {}

  static boolean isValkey(int version) {
    return version >= VALKEY_9;
  }

  static boolean isRedisFrom(int first, int version) {
    return version >= first && !isValkey(version);
  }

  /**
   * Whether RESTORE accepts the version. Replicas must agree on this, so the set of versions must
   * not change.
   */
  static boolean isKnown(int version) {
    return version <= REDIS_8_8 || version == VALKEY_9;
  }
}
