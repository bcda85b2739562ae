package io.pontoon.common.rdb;

/**
 * Is told what a value holds, piece by piece. Nothing says that elements are different from each
 * other, nor that there are any: who keeps them sees to that.
 */
public interface ValueVisitor {
  /** The source protects the key from eviction (BLESS in Redis 8.12); the value follows. */
  default void noEvictMark() {
    // The value is complete without the mark.
  }

  /** The value is a string. */
  void string(byte[] value);

  /** The next element of a list. */
  void element(byte[] element);

  /** A member of a set. */
  void member(byte[] member);

  /** A field of a hash. */
  void field(byte[] name, byte[] value);

  /** A field that expires, at {@code expireAt} (ms since 1970). */
  void field(byte[] name, byte[] value, long expireAt);

  /** A member of a sorted set; the score is a number. */
  void scored(byte[] member, double score);

  /**
   * The value is an array, whose next insertion goes to this unsigned index. Its elements follow.
   */
  void array(long cursor);

  /** An element of an array, with its unsigned index. */
  void indexed(long index, byte[] value);

  /** The value is a stream, and told to whom this returns. */
  StreamVisitor stream();

  /** The value is of a module type. Fields that this method does not read are skipped. */
  void module(ModuleType type, ModuleInput fields);
}
